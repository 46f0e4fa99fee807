import type { Register } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { Hold } from "../content/marks.ts";
import { ballotOf } from "../test-support/acceptor.test-support.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { Settler } from "./settler.ts";

const hold: Hold = { transaction: "t", home: "a", attempt: 0 };

/** Creates a resolver whose local store returns this register for every key. */
function settlerWith(held: Register | undefined) {
  const clock = createManualClock();
  const ended: string[] = [];
  const settler = new Settler({
    proposer: {
      intervene: (key) => {
        ended.push(key);
        return Promise.reject(new Error("nobody answers"));
      },
    },
    heldOf: () => held,
    phaseMs: () => 1,
    clock,
    failpoint: () => Promise.resolve(),
  });
  return { settler, clock, ended };
}

describe("LockResolver.waitForUnlock", () => {
  it("resolves immediately if the local store already shows the key as unlocked", async () => {
    const { settler, clock } = settlerWith({ promised: ballotOf(5), accepted: ballotOf(5), value: new Uint8Array(1) });
    let isFree = false;
    void settler.released("b", hold, 1_000).then(() => (isFree = true));
    await clock.settle();
    expect(isFree).toBe(true);
  });

  it("backs off while the local store has not seen the lock, and finally aborts its transaction", async () => {
    const { settler, clock, ended } = settlerWith({
      promised: ballotOf(5),
      accepted: ballotOf(5),
      value: new Uint8Array(1),
    });
    let looks = 0;
    const look = async () => {
      while (ended.length === 0) {
        looks++;
        // This simulates a quorum read that returns the lock.
        await new Promise<void>((resolve) => void clock.after(1, resolve));
        await settler.released("b", hold, 1_000);
      }
    };
    void look();
    await clock.advance(200);
    expect(ended).toEqual(["a"]);
    expect(looks).toBeLessThan(25);
  });
});
