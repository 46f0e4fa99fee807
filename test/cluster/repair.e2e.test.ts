import { type Client, connect } from "@quorate/client";
import { type Cluster, quorate, type ReadyNode } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it } from "vitest";
import { sameUrlFlags, withCluster } from "./support/cluster-fixture.ts";

// Tests repair (R29) with real processes, disks and sockets. @quorate/replica tests more cases in virtual time.

const KEYS = 3_000;
const MISSED = 1_000;
const WIDTH = 256;

it("a restarted member reports that it is catching up until it reaches a majority, and copies all missed writes without being read", async () => {
  await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, async (cluster) => {
    await writeKeys(cluster, keysOf(0, KEYS), "before");
    await cluster.node("n3").kill();
    await writeKeys(cluster, keysOf(KEYS - MISSED / 2, KEYS + MISSED / 2), "while n3 was away");
    for (const name of ["n1", "n2"]) cluster.node(name).pause();
    const n3 = cluster.spawn("n3", sameUrlFlags(cluster, "n3"));
    const cli = (...args: string[]) => quorate([...args, "--endpoints", cluster.node("n3").info.grpcUrl]);
    await eventually(async () => expect((await cli("member", "list")).stdout).toContain("n3, catching up, "));
    expect((await cli("endpoint", "status")).stdout).toMatch(/, n3:0, \d+\n$/);

    for (const name of ["n1", "n2"]) cluster.node(name).resume();
    const info = await n3.ready;
    await eventually("n3 to be healthy", async () => (await cli("endpoint", "health")).code === 0);
    const [there, here] = await Promise.all([readAcceptedBallots(cluster.node("n1").info), readAcceptedBallots(info)]);
    expect(there.size).toBe(KEYS + MISSED / 2);
    expect(here).toEqual(there);
    const metrics = await (await fetch(new URL("/metrics", info.httpUrl))).text();
    expect(metrics).toContain('quorate_repair_behind{member="n3"} 0');
    expect(metrics).toContain('quorate_repair_missing{member="n3"} 0');
    await eventually(async () => expect((await cli("member", "list")).stdout).toContain("n3, member, "));
  });
});

function keysOf(from: number, to: number): readonly string[] {
  return Array.from({ length: to - from }, (_, index) => `orders/${from + index}`);
}

async function writeKeys(cluster: Cluster, keys: readonly string[], value: string): Promise<void> {
  const client: Client = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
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
async function readAcceptedBallots(info: ReadyNode["info"]): Promise<ReadonlyMap<string, unknown>> {
  const found = new Map<string, unknown>();
  for (let after: string | null = ""; after !== null;) {
    const url = new URL(`/v1/registers?limit=1000&after=${encodeURIComponent(after)}`, info.httpUrl);
    const { registers, next } = (await (await fetch(url)).json()) as Page;
    for (const { key, accepted } of registers) if (key.startsWith("kv/orders/")) found.set(key, accepted);
    after = next;
  }
  return found;
}
