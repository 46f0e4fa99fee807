// The full-size run:
//   WITNESS_FAULTS=20 WITNESS_KEYS=1000000 WITNESS_PAUSE_MS=2000 npx vitest run test/cluster/witness/failover
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, QuorateError } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it, onTestFailed, onTestFinished } from "vitest";
import { SecureCluster, withinMs } from "./secure-cluster.ts";
import { startWorkload } from "./workload.ts";

const faults = Number(process.env["WITNESS_FAULTS"] ?? 6);
const keys = Number(process.env["WITNESS_KEYS"] ?? 1_000);
/**
 * The longest allowed gap between acknowledged writes. The gap depends on the machine's load, so by default it is only
 * reported.
 */
const pauseMsMax = Number(process.env["WITNESS_PAUSE_MS"] ?? withinMs);

const roles = { n1: "voter", n2: "voter", w1: "witness" };
const names = Object.keys(roles);
const marker = "user-data-marker";

/** Swallows the errors that a client gets during a fault. */
function ignoreClientError<Result>(call: Promise<Result>): Promise<Result | undefined> {
  return call.catch((error: unknown) => {
    if (error instanceof QuorateError) return undefined;
    throw error;
  });
}

/** Creates numbered keys through one node, and reads the last acknowledged one through all nodes. */
class Probe {
  readonly staleReads: string[] = [];
  /** The longest time between two acknowledged writes. */
  pauseMs = 0;
  writes = 0;
  readonly #key: string;
  readonly #running: Promise<unknown>;
  #isStopped = false;

  constructor(key: string, writer: Client, readers: ReadonlyMap<string, Client>) {
    this.#key = key;
    this.#running = Promise.all([
      this.#write(writer),
      ...[...readers].map(([name, reader]) => this.#poll(name, reader)),
    ]);
  }

  /** Resolves once more writes are acknowledged, at least one of which began after this call. */
  async waitForWrites(): Promise<void> {
    const wanted = this.writes + 2;
    await eventually("a write", () => this.writes >= wanted);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async #write(client: Client): Promise<void> {
    for (let lastAt = performance.now(); !this.#isStopped; await sleep(10)) {
      if ((await ignoreClientError(client.put(`${this.#key}/${this.writes + 1}`, ""))) === undefined) continue;
      this.writes++;
      if (this.writes > 1) this.pauseMs = Math.max(this.pauseMs, performance.now() - lastAt);
      lastAt = performance.now();
    }
  }

  async #poll(name: string, client: Client): Promise<void> {
    for (let turn = 0; !this.#isStopped; turn++, await sleep(25)) {
      if (this.writes === 0) continue;
      const key = `${this.#key}/${this.writes}`;
      const get = async () => (await client.get(key)) !== undefined;
      const list = async () => (await Array.fromAsync(client.listKeys({ prefix: key }))).includes(key);
      if ((await ignoreClientError(turn % 2 === 0 ? get() : list())) === false)
        this.staleReads.push(`${name} lacked ${key}`);
    }
  }
}

it(`two voters and a witness with ${keys} keys survive ${faults} kills and isolations of each node in turn`, {
  timeout: (faults + 4) * withinMs,
}, async () => {
  const fixture = await SecureCluster.create({ proxies: true });
  onTestFinished(() => fixture.close());
  onTestFailed(() => console.error(fixture.cluster.logs()));
  await fixture.start("n1", "--form");
  await fixture.start("n2", "--join", fixture.url("n1"));
  await fixture.start("w1", "--join", fixture.url("n1"), "--role", "witness");
  await fixture.enableAuthentication("n1");
  const filler = fixture.client(["n1", "n2"]);
  await mapConcurrently(
    Array(keys).keys(),
    512,
    async (index) => void (await filler.put(`${marker}/${index}`, marker)),
  );
  const workload = startWorkload(fixture, () => names, false);
  onTestFinished(() => workload.stop());
  const readers = new Map(names.map((name) => [name, fixture.client([name], { timeoutMs: 1_000 })]));
  const pauses: { fault: string; ms: number }[] = [];

  for (let round = 0; round < faults; round++) {
    const victim = names.at(round % names.length)!;
    const isKill = round % 2 === 0;
    const survivor = victim === "n1" ? "n2" : "n1";
    await fixture.waitForRoles(roles);
    const probe = new Probe(`probe/${round}`, fixture.client([survivor], { timeoutMs: 5_000 }), readers);
    onTestFinished(() => probe.stop());
    await probe.waitForWrites();
    if (isKill) await fixture.process(victim).kill();
    else fixture.isolate(victim);
    if (victim !== "w1") await fixture.waitForRoles({ ...roles, [victim]: "suspended" }, [survivor]);
    await eventually(
      "the loss of fault tolerance",
      async () => (await readers.get(survivor)!.members()).failuresTolerated === 0 || undefined,
    );
    await probe.waitForWrites();
    pauses.push({ fault: `${isKill ? "kill" : "isolate"} ${victim}`, ms: Math.round(probe.pauseMs) });
    // The isolated node has a copy of this key, but cannot know that the copy is current.
    if (!isKill)
      await expect(readers.get(victim)!.get(`${marker}/0`)).rejects.toMatchObject({ outcome: "not-applied" });
    if (isKill) await fixture.start(victim);
    else fixture.heal();
    await fixture.waitForRoles(roles);
    await probe.waitForWrites();
    await probe.stop();
    expect(probe.staleReads).toEqual([]);
  }

  console.log(`write pauses with ${keys} keys: ${pauses.map(({ fault, ms }) => `${fault} ${ms} ms`).join(", ")}`);
  await workload.waitUntilApplied(["put", "get", "add", "transfer"]);
  expect(await workload.check()).toEqual([]);
  expect(pauses.filter(({ ms }) => ms > pauseMsMax)).toEqual([]);
  let found = 0;
  for await (const _ of fixture.client(["w1"]).listKeys({ prefix: marker })) found++;
  expect(found).toBe(keys);
  // The witness stores only the configuration register.
  expect(await filler.status(fixture.url("w1"))).toMatchObject({ role: "witness", registers: 1 });
  await Promise.all(names.map((name) => fixture.process(name).kill()));
  for (const text of [marker, "probe/", "bank/"]) {
    expect({ text, n1: await fixture.hasOnDisk("n1", text), w1: await fixture.hasOnDisk("w1", text) }).toEqual({
      text,
      n1: true,
      w1: false,
    });
  }
});
