import { withPrefix } from "@quorate/replica";
import { describe, expect, it } from "vitest";
import { type Clients, runInStorm } from "./faults.test-support.ts";
import { grantLease } from "./lease.ts";
import { acquireLock, releaseLock } from "./lock.ts";

const firstSeed = Number(process.env["STORM_FROM"] ?? 1);
const seeds = Array.from({ length: Number(process.env["STORM_SEEDS"] ?? 3) }, (_, index) => firstSeed + index);

/** Repeats a call until a node responds. */
async function insist<Result>({ askSome }: Clients, act: Parameters<typeof askSome<Result>>[0]): Promise<Result> {
  for (;;) {
    const result = await askSome(act);
    if (result !== undefined) return result;
  }
}

async function lockRegisters(around: Clients): Promise<readonly string[]> {
  const query = { ...withPrefix("time/lock"), entriesMax: 1_000, bytesMax: 1_000_000, keysOnly: true };
  return (await insist(around, (node, until) => node.replica().list(query, until))).entries.map(({ key }) => key);
}

describe("R24: locks under node crashes, pauses and partitions", () => {
  it.each(seeds)("a long queue keeps every waiter in its position (seed %i)", async (seed) => {
    const joined = new Map<number, number>();
    const served: number[] = [];
    let pages = 0;
    const party = (index: number) => ({ name: "queue", lease: "lease", by: String(index), value: "" });
    const violation = await runInStorm(seed, {}, async (around) => {
      await insist(around, (node, until) => grantLease(node, { id: "lease", ttlMs: 3_600_000 }, until));
      const join = (index: number) => insist(around, (node) => acquireLock(node, party(index), 0));
      const joinFrom = async (first: number): Promise<void> => {
        for (let index = first; index < 110; index += 10) joined.set(index, (await join(index)).fence);
      };
      await Promise.all(Array.from({ length: 10 }, (_, first) => joinFrom(first)));
      while (pages === 0) pages = (await lockRegisters(around)).length - 1;
      for (const [index] of [...joined].toSorted(([, a], [, b]) => a - b)) {
        const { fence, ahead } = await join(index);
        if (ahead === 0) served.push(fence);
        await insist(around, (node) => releaseLock(node, { ...party(index), fence }));
      }
    });
    expect(violation).toBeUndefined();
    expect(served).toEqual([...joined.values()].toSorted((a, b) => a - b));
  });

  it.each(seeds)("tokens increase while locks are deleted and created again (seed %i)", async (seed) => {
    const fences = new Map(["a", "b", "c"].map((name) => [name, [] as number[]]));
    const violation = await runInStorm(seed, {}, async (around) => {
      const { sleep, stream, isCalm, askSome } = around;
      const use = async (name: string, issued: number[]): Promise<void> => {
        for (let turn = 0; !isCalm() || issued.length < 3; turn++) {
          const party = { name, lease: `${name}-${turn}`, by: "", value: "" };
          await insist(around, (node, until) => grantLease(node, { id: party.lease, ttlMs: 2_000 }, until));
          const standing = await askSome((node) => acquireLock(node, party, 0)).catch(() => undefined);
          if (standing?.ahead === 0) issued.push(standing.fence);
          if (stream.chance(0.7)) await askSome((node) => releaseLock(node, party));
          // The next request arrives around the time of the deletion, or after the garbage collection.
          await sleep(stream.chance(0.7) ? stream.between(4_900, 5_600) : 12_000);
        }
      };
      await Promise.all([...fences].map(([name, issued]) => use(name, issued)));
      while ((await lockRegisters(around)).length > 0) await sleep(1_000);
    });
    expect(violation).toBeUndefined();
    for (const issued of fences.values()) expect(issued).toEqual([...new Set(issued)].toSorted((a, b) => a - b));
  });
});
