import { withPrefix } from "@quorate/replica/internal";
import { describe, expect, it } from "vitest";
import { type StoreEnvironment, runStoreWithFaults } from "../../testing/store-nodes.test-support.ts";
import { grantLease } from "../leases/lease.ts";
import { acquireLock, releaseLock } from "./lock.ts";

const firstSeed = Number(process.env["STORM_FROM"] ?? 1);
const seeds = Array.from({ length: Number(process.env["STORM_SEEDS"] ?? 3) }, (_, index) => firstSeed + index);

/** Repeats a call until a node responds. */
async function retryUntilResponse<Result>(
  { requestAnyNode }: StoreEnvironment,
  act: Parameters<typeof requestAnyNode<Result>>[0],
): Promise<Result> {
  for (;;) {
    const result = await requestAnyNode(act);
    if (result !== undefined) return result;
  }
}

async function listLockRegisters(environment: StoreEnvironment): Promise<readonly string[]> {
  const query = { ...withPrefix("time/lock"), entriesMax: 1_000, bytesMax: 1_000_000, keysOnly: true };
  return (await retryUntilResponse(environment, (node, until) => node.replica().list(query, until))).entries.map(
    ({ key }) => key,
  );
}

describe("R73: locks under node crashes, pauses and partitions", () => {
  it.each(seeds)("a long queue keeps every waiter in its position (seed %i)", async (seed) => {
    const joined = new Map<number, number>();
    const served: number[] = [];
    let pages = 0;
    const waiterAt = (index: number) => ({ name: "queue", lease: "lease", by: String(index), value: "" });
    const violation = await runStoreWithFaults(seed, async (environment) => {
      await retryUntilResponse(environment, (node, until) =>
        grantLease(node, { id: "lease", ttlMs: 3_600_000 }, until),
      );
      const join = (index: number) => retryUntilResponse(environment, (node) => acquireLock(node, waiterAt(index), 0));
      const joinFrom = async (first: number): Promise<void> => {
        for (let index = first; index < 110; index += 10) joined.set(index, (await join(index)).fence);
      };
      await Promise.all(Array.from({ length: 10 }, (_, first) => joinFrom(first)));
      while (pages === 0) pages = (await listLockRegisters(environment)).length - 1;
      for (const [index] of [...joined].toSorted(([, a], [, b]) => a - b)) {
        const { fence, ahead } = await join(index);
        if (ahead === 0) served.push(fence);
        await retryUntilResponse(environment, (node) => releaseLock(node, { ...waiterAt(index), fence }));
      }
    });
    expect(violation).toBeUndefined();
    expect(served).toEqual([...joined.values()].toSorted((a, b) => a - b));
  });

  it.each(seeds)("fencing tokens increase while locks are deleted and created again (seed %i)", async (seed) => {
    const fences = new Map(["a", "b", "c"].map((name) => [name, [] as number[]]));
    const violation = await runStoreWithFaults(seed, async (environment) => {
      const { sleep, stream, isCalm, requestAnyNode } = environment;
      const acquireRepeatedly = async (name: string, issued: number[]): Promise<void> => {
        for (let turn = 0; !isCalm() || issued.length < 3; turn++) {
          const party = { name, lease: `${name}-${turn}`, by: "", value: "" };
          await retryUntilResponse(environment, (node, until) =>
            grantLease(node, { id: party.lease, ttlMs: 2_000 }, until),
          );
          const position = await requestAnyNode((node) => acquireLock(node, party, 0)).catch(() => undefined);
          if (position?.ahead === 0) issued.push(position.fence);
          if (stream.chance(0.7)) await requestAnyNode((node) => releaseLock(node, party));
          // The next request arrives around the time of the deletion, or after the garbage collection.
          await sleep(stream.chance(0.7) ? stream.between(4_900, 5_600) : 12_000);
        }
      };
      await Promise.all([...fences].map(([name, issued]) => acquireRepeatedly(name, issued)));
      while ((await listLockRegisters(environment)).length > 0) await sleep(1_000);
    });
    expect(violation).toBeUndefined();
    for (const issued of fences.values()) expect(issued).toEqual([...new Set(issued)].toSorted((a, b) => a - b));
  });
});
