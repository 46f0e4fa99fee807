import { type ProposerId, type Register, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { RegisterCache } from "./register-cache.ts";

const ballot = (counter: number) => ({ epoch: 2, counter, proposer: `p${counter % 3}` as ProposerId });

/** Returns a register as it is after `version` writes. */
function registerAtVersion(version: number): Register {
  if (version % 9 === 0) return { promised: ballot(version), accepted: zeroBallot, value: undefined };
  return {
    promised: ballot(version + 1),
    accepted: ballot(version),
    value: new Uint8Array(version % 90).fill(version),
  };
}

describe("RegisterCache", () => {
  it("returns the last written register from the heap or off-heap tier, and nothing for a removed one", () => {
    const cache = new RegisterCache(8 * 1024, 32 * 1024);
    const written = new Map<string, Register | undefined>();
    let [state, found] = [5, 0];
    const randomBelow = (below: number): number => {
      state = (state * 48271) % 2147483647;
      return state % below;
    };
    for (let step = 1; step < 30_000; step++) {
      const key = `key ${randomBelow(200)}`;
      if (cache.has(key)) {
        found++;
        const held = cache.get(key);
        const last = written.get(key);
        expect([held?.promised, held?.accepted]).toEqual([last?.promised, last?.accepted]);
        expect(held?.value?.length).toBe(last?.value?.length);
        expect(held?.value?.at(-1)).toBe(last?.value?.at(-1));
      } else expect(cache.get(key)).toBeUndefined();
      const next = randomBelow(5) === 0 ? undefined : registerAtVersion(step);
      written.set(key, next);
      cache.set(key, next);
    }
    // Only a tenth of the registers fit on the heap, so most hits come from the packed tier.
    expect(found).toBeGreaterThan(15_000);
  });

  it("does not modify a returned register when its off-heap memory is reused", () => {
    const cache = new RegisterCache(0, 8 * 1024);
    cache.set("a", registerAtVersion(50));
    const shown = cache.get("a");
    for (let count = 0; count < 500; count++) cache.set(`other ${count}`, registerAtVersion(51));
    expect([cache.has("a"), shown]).toEqual([false, registerAtVersion(50)]);
  });
});
