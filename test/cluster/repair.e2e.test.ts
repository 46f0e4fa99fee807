import { type Client, connect } from "@quorate/client";
import type { Cluster, ReadyNode } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { quorate } from "./support/cli.ts";

// Tests repair (R29) with real processes, disks and sockets.

const KEYS = 3_000;
const MISSED = 1_000;
const WIDTH = 256;

describe.concurrent("a member that rejoins after downtime", () => {
  it("catches up on all missed writes without being read, and then reports healthy", async () => {
    await withMembers(async (cluster, start) => {
      await writeKeys(cluster, keysOf(0, KEYS), "before");
      await cluster.node("n3").kill();
      await writeKeys(cluster, keysOf(KEYS - MISSED / 2, KEYS + MISSED / 2), "while n3 was away");
      const { info } = await start("n3");
      await eventually("a whole n3", async () => {
        const { code } = await quorate(["endpoint", "health", "--endpoints", info.grpcUrl]);
        return code === 0 ? true : undefined;
      });
      const [there, here] = await Promise.all([
        readAcceptedBallots(cluster.node("n1")),
        readAcceptedBallots(cluster.node("n3")),
      ]);
      expect(there.size).toBe(KEYS + MISSED / 2);
      expect(here).toEqual(there);
      const metrics = await (await fetch(new URL("/metrics", info.httpUrl))).text();
      expect(metrics).toContain('quorate_repair_behind{member="n3"} 0');
      expect(metrics).toContain('quorate_repair_missing{member="n3"} 0');
    });
  });

  it("reports that it is catching up until it has compared its data with a majority", async () => {
    await withMembers(async (cluster, start, urlOf) => {
      await writeKeys(cluster, keysOf(0, 10), "value");
      await cluster.node("n3").kill();
      for (const name of ["n1", "n2"]) cluster.node(name).pause();
      const returned = start("n3");
      const at = ["--endpoints", urlOf("n3")];
      await eventually("n3 to say that it is catching up", async () => {
        const { stdout } = await quorate(["member", "list", ...at]);
        return stdout.includes("n3, catching up, ") ? true : undefined;
      });
      expect((await quorate(["endpoint", "status", ...at])).stdout).toMatch(/, n3:0, \d+\n$/);
      for (const name of ["n1", "n2"]) cluster.node(name).resume();
      await returned;
      await eventually("n3 to have caught up", async () => {
        const { stdout } = await quorate(["member", "list", ...at]);
        return stdout.includes("n3, member, ") ? true : undefined;
      });
      const isHealthy = async () => (await quorate(["endpoint", "health", ...at])).code === 0 || undefined;
      await eventually("the next health check", isHealthy);
    });
  });
});

type Start = (name: string) => Promise<ReadyNode>;

/** Runs a test on three members that can be restarted on their old ports. */
async function withMembers(
  body: (cluster: Cluster, start: Start, urlOf: (name: string) => string) => Promise<void>,
): Promise<void> {
  const ports = new Map<string, number>();
  for (const name of ["n1", "n2", "n3"]) ports.set(name, await freePort());
  const urlOf = (name: string) => `http://127.0.0.1:${ports.get(name)}`;
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const flagsOf = (name: string) => ["--listen-url", urlOf(name)];
    await cluster.form(...[...ports.keys()].map((name) => ({ name, flags: flagsOf(name) })));
    await body(cluster, (name) => cluster.start(name, flagsOf(name)), urlOf);
  });
}

function keysOf(from: number, to: number): readonly string[] {
  return Array.from({ length: to - from }, (_, index) => `orders/${from + index}`);
}

async function writeKeys(cluster: Cluster, keys: readonly string[], value: string): Promise<void> {
  const client: Client = connect({ endpoints: cluster.endpoints("n1") });
  try {
    await mapConcurrently(keys, WIDTH, async (key) => void (await client.put(key, value)));
  } finally {
    client.close();
  }
}

interface Page {
  readonly registers: readonly { readonly key: string; readonly accepted: unknown }[];
  readonly next: string | null;
}

/** Returns the accepted ballot of each register in a node's own store, without contacting other nodes. */
async function readAcceptedBallots({ info }: ReadyNode): Promise<ReadonlyMap<string, unknown>> {
  const found = new Map<string, unknown>();
  for (let after: string | null = ""; after !== null; ) {
    const url = new URL(`/v1/registers?limit=1000&after=${encodeURIComponent(after)}`, info.httpUrl);
    const { registers, next } = (await (await fetch(url)).json()) as Page;
    for (const { key, accepted } of registers) if (key.startsWith("kv/orders/")) found.set(key, accepted);
    after = next;
  }
  return found;
}
