import { rm } from "node:fs/promises";
import { connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { withTimeout, hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import {
  type KeyChooser,
  createClientReader,
  createClientWriter,
  roundRobin,
  Ledger,
  createGrpcWriter,
  readBack,
  startWriter,
  type Write,
  type Writer,
  type WriterReport,
  waitForWrites,
} from "./support/load.ts";
import { connectRawNode } from "./support/raw.ts";

const KEYS = 10_000;
const SEEDERS = 255;
/** The number of keys that each writer rewrites in rotation. */
const KEYS_OF_WRITER = 40;

it("no acknowledged write is lost while the cluster goes from 3 to 5 to 3 members and all are replaced under load", async () => {
  await withCluster({ names: ["n1", "n2", "n3"], flags: longTimeoutFlags }, async (cluster) => {
    const startedAt = performance.now();
    const ledger = new Ledger();
    await seedKeys(cluster, ledger);
    const load = new Load(cluster, ledger);
    for (const name of ["n1", "n2", "n3"]) load.addNode(name);

    const added = await Promise.all(["n4", "n5"].map((name) => cluster.start(name, ["--standby"])));
    await load.expectProgressDuring("3 → 5", () => reconfigure(cluster, ["n1", "n2", "n3", "n4", "n5"]));
    load.addNode("n4");
    load.addNode("n5");

    await load.expectProgressDuring("5 → 3", () => reconfigure(cluster, ["n1", "n2", "n3"]));
    for (const { exited } of added) expect((await withTimeout("a removed node to end", hangMs, exited)).code).toBe(0);

    await Promise.all(["n6", "n7", "n8"].map((name) => cluster.start(name, ["--standby"])));
    await load.expectProgressDuring("replacement", () => reconfigure(cluster, ["n6", "n7", "n8"]));
    for (const name of ["n6", "n7", "n8"]) load.addNode(name);
    const old = ["n1", "n2", "n3"].map((name) => cluster.node(name));
    const exits = await Promise.all(old.map((node) => withTimeout("an old node to end", hangMs, node.exited)));
    expect(exits.map(({ code }) => code)).toEqual([0, 0, 0]);
    for (const name of ["n1", "n2", "n3", "n4", "n5"]) await rm(cluster.node(name).directory, { recursive: true });

    await load.finish();
    console.log(`load ended after ${formatElapsed(startedAt)}`);
    expect(ledger.size).toBeGreaterThan(KEYS);
    await checkAllKeys(cluster, ledger);
  });
});

/** Writes every key once, spreading the writes over all nodes. */
async function seedKeys(cluster: Cluster, ledger: Ledger): Promise<void> {
  const startedAt = performance.now();
  const nodes = cluster.runningNodes();
  const indices = Array.from({ length: KEYS }, (_, index) => index);
  await Promise.all(
    nodes.map(async ({ name }, share) => {
      const client = connect({ endpoints: cluster.endpoints(name), timeoutMs: hangMs });
      const own = indices.filter((index) => index % nodes.length === share);
      await mapConcurrently(own, SEEDERS / nodes.length, async (index) => {
        await client.put(keyAt(index), `seed ${index}`);
        ledger.acknowledge(keyAt(index), `seed ${index}`);
      });
      client.close();
    }),
  );
  console.log(`${KEYS} keys in ${formatElapsed(startedAt)}`);
}

/**
 * Two writers per node. One uses the client library, prefers that node and also creates keys. The other uses plain gRPC
 * to that node only.
 */
class Load {
  readonly #cluster: Cluster;
  readonly #ledger: Ledger;
  readonly #clientWriters: Writer[] = [];
  readonly #rawWriters: Writer[] = [];
  readonly #closers: (() => void)[] = [];
  #writers = 0;

  constructor(cluster: Cluster, ledger: Ledger) {
    this.#cluster = cluster;
    this.#ledger = ledger;
  }

  addNode(name: string): void {
    const client = connect({ endpoints: this.#cluster.endpoints(name), timeoutMs: hangMs });
    const raw = connectRawNode(this.#cluster.node(name).info.grpcUrl);
    this.#closers.push(
      () => client.close(),
      () => raw.close(),
    );
    const start = (kind: string, keyOf: KeyChooser, write: Write) =>
      startWriter(`${kind} ${name}`, keyOf, this.#ledger, write);
    const old = roundRobin(this.#ownKeys());
    const chooseKey = (turn: number) => (turn % 2 === 0 ? old(turn) : `new/${name}/${turn}`);
    this.#clientWriters.push(start("client via", chooseKey, createClientWriter(client)));
    this.#rawWriters.push(start("raw to", roundRobin(this.#ownKeys()), createGrpcWriter(raw)));
  }

  /** Runs a membership change, and expects every client to make progress during it. */
  async expectProgressDuring(what: string, change: () => Promise<void>): Promise<void> {
    const startedAt = performance.now();
    const before = this.#clientWriters.map((writer) => writer.acknowledged());
    await change();
    const written = this.#clientWriters.map((writer, index) => writer.acknowledged() - (before[index] ?? 0));
    console.log(`${what} in ${formatElapsed(startedAt)}; writes through each client meanwhile: ${written.join(" ")}`);
    for (const count of written) expect(count).toBeGreaterThan(0);
  }

  async finish(): Promise<void> {
    await waitForWrites(this.#clientWriters);
    const clients = await Promise.all(this.#clientWriters.map((writer) => writer.stop()));
    const raw = await Promise.all(this.#rawWriters.map((writer) => writer.stop()));
    for (const close of this.#closers) close();
    console.log([...clients, ...raw].map(formatReport).join("\n"));
    expect(clients.flatMap(({ notApplied, unknown }) => [...notApplied, ...unknown])).toEqual([]);
    expect(raw.flatMap(({ writer, unknown }) => unknown.map((why) => `${writer}: ${why}`))).toEqual([]);
    for (const { acknowledged } of [...clients, ...raw]) expect(acknowledged).toBeGreaterThan(0);
  }

  #ownKeys(): readonly string[] {
    const first = this.#writers++ * KEYS_OF_WRITER;
    return Array.from({ length: KEYS_OF_WRITER }, (_, index) => keyAt(first + index));
  }
}

/** Replaces the member set with the running nodes of these names. */
async function reconfigure(cluster: Cluster, names: readonly string[]): Promise<void> {
  const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
  try {
    await client.reconfigure(
      names.map((name) => ({ name, peerUrl: cluster.node(name).info.grpcUrl })),
      { timeoutMs: hangMs },
    );
  } finally {
    client.close();
  }
}

/** Reads back a third of the keys through each remaining node. */
async function checkAllKeys(cluster: Cluster, ledger: Ledger): Promise<void> {
  const startedAt = performance.now();
  const nodes = cluster.runningNodes();
  expect(nodes.map(({ name }) => name).toSorted()).toEqual(["n6", "n7", "n8"]);
  const problems = await Promise.all(
    nodes.map(async ({ name }, share) => {
      const client = connect({ endpoints: cluster.endpoints(name), timeoutMs: hangMs });
      const keys = ledger.keys().filter((_, index) => index % nodes.length === share);
      try {
        return await readBack(createClientReader(client), ledger, keys);
      } finally {
        client.close();
      }
    }),
  );
  console.log(`read back in ${formatElapsed(startedAt)}`);
  expect(problems.flat()).toEqual([]);
}

function keyAt(index: number): string {
  return `key/${String(index).padStart(5, "0")}`;
}

function formatReport({ writer, acknowledged, longestPauseMs, notApplied }: WriterReport): string {
  const refused = notApplied.length === 0 ? "" : `, not applied: ${formatCounts(notApplied)}`;
  return `${writer}: ${acknowledged} writes, longest pause ${Math.round(longestPauseMs)} ms${refused}`;
}

function formatCounts(reasons: readonly string[]): string {
  const all = Map.groupBy(reasons, (reason) => reason);
  return [...all].map(([reason, { length }]) => `${reason} ${length}x`).join(", ");
}

function formatElapsed(startedAt: number): string {
  return `${((performance.now() - startedAt) / 1_000).toFixed(1)} s`;
}
