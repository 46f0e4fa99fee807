import { machineFiles } from "@quorate/demo";
import type { Cluster } from "@quorate/harness";
import { withTimeout, eventually, hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { describe, expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import { type RawNode, connectRawNode } from "./support/raw.ts";

const NODES = ["n1", "n2", "n3"];
const CLIENTS_OF_NODE = 16;
const FLAGS = [...longTimeoutFlags, ...machineFiles.flatMap((file) => ["--machines", file])];

/** The outcomes of the increments of one node's clients. */
interface Tally {
  acknowledged: number;
  unknown: number;
  readonly failures: string[];
}

/** Clients of one node that increment one counter sequentially, without retries. */
class Load {
  readonly tally: Tally = { acknowledged: 0, unknown: 0, failures: [] };
  readonly #raw: RawNode;
  readonly #loops: readonly Promise<void>[];
  #isOver = false;

  constructor(cluster: Cluster, name: string) {
    this.#raw = connectRawNode(cluster.node(name).info.grpcUrl);
    this.#loops = Array.from({ length: CLIENTS_OF_NODE }, (_, index) => this.#increment(`${name}-${index}`));
  }

  async stop(): Promise<Tally> {
    this.#isOver = true;
    await withTimeout("the clients to end", hangMs, Promise.all(this.#loops));
    this.#raw.close();
    return this.tally;
  }

  async #increment(client: string): Promise<void> {
    for (let sequence = 1; !this.#isOver; sequence++) {
      const request = {
        machine: "counter",
        id: "hot",
        transition: "increment",
        inputJson: JSON.stringify({ client, sequence }),
      };
      const response = await this.#raw.call(services.Machine.Execute, request);
      if (response.kind === "answered") {
        this.tally.acknowledged++;
        continue;
      }
      if (response.kind !== "unsent" && !(response.kind === "refused" && response.outcome === "not-applied")) {
        this.tally.unknown++;
      }
      this.tally.failures.push(JSON.stringify(response));
      // The node is down or rejects requests. Continuing would only count the same failure again.
      return;
    }
  }
}

describe("a key that clients of all nodes contend for", () => {
  it("is forwarded to one owner, so that proposers rarely conflict", async () => {
    await withCluster({ names: NODES, flags: FLAGS }, async (cluster) => {
      const loads = NODES.map((name) => new Load(cluster, name));
      const countIncrements = () => loads.reduce((sum, { tally }) => sum + tally.acknowledged, 0);
      await eventually("enough increments", () => (countIncrements() >= 6_000 ? true : undefined));
      const tallies = await Promise.all(loads.map((load) => load.stop()));
      expect(tallies.flatMap(({ failures }) => failures)).toEqual([]);
      await checkCount(cluster, "n1", tallies);
      const conflicts = await sumMetric(cluster, "quorate_proposer_conflicts_total");
      const forwarded = await sumMetric(cluster, 'quorate_proposer_forwarded_total{end="chosen"}');
      console.log(`${countIncrements()} increments, ${forwarded} of them forwarded, ${conflicts} conflicts`);
      // Other nodes run their own rounds if the owner dies or is slow, which is rare even on a busy machine.
      expect(conflicts).toBeLessThan(countIncrements() / 20);
      expect(forwarded).toBeGreaterThan(countIncrements() / 4);
    });
  });

  it.each(["killed", "paused"] as const)(
    "fails no client of the other nodes and applies each increment once when its owner is %s",
    async (fault) => {
      await withCluster({ names: NODES, flags: FLAGS }, async (cluster) => {
        const owner = new Load(cluster, "n3");
        await eventually("a promise of n3", () => (owner.tally.acknowledged >= 200 ? true : undefined));
        const others = ["n1", "n2"].map((name) => new Load(cluster, name));
        const countForwarded = () => sumMetric(cluster, 'quorate_proposer_forwarded_total{end="chosen"}');
        await eventually("operations forwarded to n3", async () => ((await countForwarded()) > 500 ? true : undefined));
        const before = others.map(({ tally }) => tally.acknowledged);
        const node = cluster.node("n3");
        if (fault === "killed") await node.kill();
        else node.pause();
        const hasProgressed = (): boolean =>
          others.every(({ tally }, index) => tally.acknowledged > (before[index] ?? 0) + 500);
        // Stop waiting if a client has failed. The assertions below report the failure.
        const hasFailed = (): boolean => others.some(({ tally }) => tally.failures.length > 0);
        await eventually("increments without n3", () => (hasProgressed() || hasFailed() ? true : undefined));
        node.resume();
        const tallies = await Promise.all([owner, ...others].map((load) => load.stop()));
        expect(tallies.slice(1).flatMap(({ failures }) => failures)).toEqual([]);
        await checkCount(cluster, "n1", tallies);
      });
    },
  );
});

/** Checks that every acknowledged increment was applied once, and that any others had an unknown outcome. */
async function checkCount(cluster: Cluster, name: string, tallies: readonly Tally[]): Promise<void> {
  const raw = connectRawNode(cluster.node(name).info.grpcUrl);
  const response = await raw.call(services.Machine.Get, { machine: "counter", id: "hot" });
  raw.close();
  if (response.kind !== "answered") throw new Error(`the counter cannot be read: ${JSON.stringify(response)}`);
  const { value, doubled } = JSON.parse(response.response.stateJson) as {
    readonly value: number;
    readonly doubled: number;
  };
  const acknowledged = tallies.reduce((sum, tally) => sum + tally.acknowledged, 0);
  const unknown = tallies.reduce((sum, tally) => sum + tally.unknown, 0);
  console.log(`${acknowledged} acknowledged, ${unknown} unknown, the counter holds ${value}`);
  expect(doubled).toBe(0);
  expect(value).toBeGreaterThanOrEqual(acknowledged);
  expect(value).toBeLessThanOrEqual(acknowledged + unknown);
}

/** Returns the sum of a metric over the running nodes. */
async function sumMetric(cluster: Cluster, metric: string): Promise<number> {
  const texts = await Promise.all(
    cluster.runningNodes().map(async ({ info }) => (await fetch(`${info.httpUrl}/metrics`)).text()),
  );
  return texts
    .flatMap((text) => text.split("\n"))
    .filter((line) => line.startsWith(metric))
    .reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}
