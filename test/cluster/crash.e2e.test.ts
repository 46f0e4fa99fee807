import { type Client, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import {
  createClientWriter,
  Ledger,
  createGrpcReader,
  readBack,
  startWriter,
  type Writer,
  type WriterReport,
} from "./support/load.ts";
import { connectRawNode } from "./support/raw.ts";

const ROUNDS = 3;
const WRITERS_OF_NODE = 4;
/** The number of writes per writer before and after each fault. */
const WRITES = 30;
/** A client must first detect that its node is down, which can be slow on a busy machine. */
const PAUSE_MAX_MS = 5_000;

describe("a cluster whose nodes crash or pause", () => {
  it("loses no acknowledged write when all nodes are killed simultaneously under load, three times", async () => {
    await withRestartableCluster(["n1", "n2", "n3"], async (cluster, restart) => {
      const ledger = new Ledger();
      for (let round = 1; round <= ROUNDS; round++) {
        const { clients, writers } = startLoad(cluster, ledger, round);
        await waitForWrites(writers, WRITES);
        await Promise.all(cluster.runningNodes().map((node) => node.kill()));
        // The writers keep trying until the nodes are back. A write in flight during the crash may or may not be
        // applied, but an acknowledged one must not be lost.
        await Promise.all(["n1", "n2", "n3"].map(restart));
        await waitForWrites(writers, WRITES);
        const reports = await stopAll(writers, clients);
        console.log(`round ${round}: ${formatReports(reports)}`);
        await checkThroughEachNode(cluster, ledger);
      }
      expect(ledger.size).toBeGreaterThan(ROUNDS * 3 * WRITERS_OF_NODE);
    });
  });

  it("keeps serving the clients of other nodes when one of five is paused or two of five are killed", async () => {
    await withRestartableCluster(["n1", "n2", "n3", "n4", "n5"], async (cluster) => {
      const ledger = new Ledger();
      const others = ["n1", "n2", "n3"];
      const { clients, writers } = startLoad(cluster, ledger, 1, others);
      await waitForWrites(writers, WRITES);
      cluster.node("n5").pause();
      await waitForWrites(writers, WRITES);
      cluster.node("n5").resume();
      await waitForWrites(writers, WRITES);
      await Promise.all(["n4", "n5"].map((name) => cluster.node(name).kill()));
      await waitForWrites(writers, WRITES);
      const reports = await stopAll(writers, clients);
      console.log(formatReports(reports));
      for (const { longestPauseMs, notApplied, unknown } of reports) {
        expect(longestPauseMs).toBeLessThan(PAUSE_MAX_MS);
        expect([...notApplied, ...unknown]).toEqual([]);
      }
      await checkThroughEachNode(cluster, ledger);
    });
  });
});

/** Runs a test on a cluster whose nodes can be restarted on their old ports. */
async function withRestartableCluster(
  names: readonly string[],
  body: (cluster: Cluster, restart: (name: string) => Promise<unknown>) => Promise<void>,
): Promise<void> {
  const ports = new Map<string, number>();
  for (const name of names) ports.set(name, await freePort());
  const listenFlags = (name: string) => ["--listen-url", `http://127.0.0.1:${ports.get(name)}`];
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    await cluster.form(...names.map((name) => ({ name, flags: listenFlags(name) })));
    await body(cluster, (name) => cluster.start(name, listenFlags(name)));
  });
}

interface Load {
  readonly clients: readonly Client[];
  readonly writers: readonly Writer[];
}

/** Starts writers on each node. Half of their writes create a key. */
function startLoad(cluster: Cluster, ledger: Ledger, round: number, names?: readonly string[]): Load {
  const chosen = names ?? cluster.runningNodes().map(({ name }) => name);
  const clients = chosen.map((name) => connect({ endpoints: cluster.endpoints(name) }));
  const writers = clients.flatMap((client, at) =>
    Array.from({ length: WRITERS_OF_NODE }, (_, index) => {
      const own = `${round}/${chosen[at]}/${index}`;
      return startWriter(
        own,
        (turn) => `${own}/${turn % 2 === 0 ? turn % 20 : turn}`,
        ledger,
        createClientWriter(client),
      );
    }),
  );
  return { clients, writers };
}

async function waitForWrites(writers: readonly Writer[], count: number): Promise<void> {
  const enough = writers.map((writer) => writer.acknowledged() + count);
  const haveEnoughWrites = () => writers.every((writer, index) => writer.acknowledged() >= (enough[index] ?? 0));
  await eventually("the next writes", () => haveEnoughWrites() || undefined);
}

async function stopAll(writers: readonly Writer[], clients: readonly Client[]): Promise<readonly WriterReport[]> {
  const reports = await Promise.all(writers.map((writer) => writer.stop()));
  for (const client of clients) client.close();
  return reports;
}

function formatReports(reports: readonly WriterReport[]): string {
  const sum = (count: (report: WriterReport) => number) => reports.reduce((total, one) => total + count(one), 0);
  const longest = Math.round(Math.max(...reports.map(({ longestPauseMs }) => longestPauseMs)));
  const written = `${sum(({ acknowledged }) => acknowledged)} writes by ${reports.length} writers`;
  const failed = `${sum(({ notApplied }) => notApplied.length)} not applied, ${sum(({ unknown }) => unknown.length)} unknown`;
  return `${written}, ${failed}, longest pause ${longest} ms`;
}

/**
 * Reads back every key through each running node. It uses plain gRPC, so that no request fails over to another node.
 */
async function checkThroughEachNode(cluster: Cluster, ledger: Ledger): Promise<void> {
  for (const { info } of cluster.runningNodes()) {
    const node = connectRawNode(info.grpcUrl);
    try {
      expect(await readBack(createGrpcReader(node), ledger, ledger.keys())).toEqual([]);
    } finally {
      node.close();
    }
  }
}
