import type { Ballot } from "@quorate/synod";
import { beforeEach, describe, expect, it } from "vitest";
import { ballotOf, cluster, startMember } from "../test-support/acceptor.test-support.ts";
import { emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import { configurationKey } from "../encoding/keys.ts";

// Tests how a store applies the values that repair copies from another member (R29).

const live = Uint8Array.of(1);
const tombstone = encodeEnvelope({ ...emptyEnvelope, ballot: ballotOf(20) });

let test: Awaited<ReturnType<typeof startMember>>;
beforeEach(async () => {
  test = await startMember();
});

async function runClockAndAwait<Result>(result: Promise<Result>): Promise<Result> {
  await test.clock.settle();
  return result;
}

/** Offers a repair copy to the store and returns the outcome. */
async function storeRepairCopy(
  key: string,
  ballot: Ballot,
  value: Uint8Array,
  isChosen = false,
): Promise<"taken" | "refused" | "left out"> {
  const { epoch, id } = test.first.configuration;
  const header = { cluster, to: test.self.store, epoch, configuration: id };
  const result = await runClockAndAwait(
    test.host.storeRepairCopies(header, { keys: [key], ballots: [ballot], values: [value] }, isChosen),
  );
  if (result?.taken === 1) return "taken";
  return result?.refused.includes(key) === true ? "refused" : "left out";
}

describe("a value that repair copies from another member", () => {
  it("is stored only if the key is absent or has a lower ballot", async () => {
    expect(await storeRepairCopy("k", ballotOf(20), live)).toBe("taken");
    expect(await storeRepairCopy("k", ballotOf(19), live)).toBe("left out");
    expect(await storeRepairCopy("k", ballotOf(21), tombstone)).toBe("taken");
  });

  it("is rejected if its ballot is below the key's promise or the minimum promise left by garbage collection, regardless of its epoch", async () => {
    test.request({ kind: "prepare", key: "k", ballot: ballotOf(30) }, test.first);
    await test.clock.settle();
    expect(await storeRepairCopy("k", ballotOf(29), live)).toBe("refused");
    expect(await storeRepairCopy("k", ballotOf(99, 0), live)).toBe("refused");
    await runClockAndAwait(test.host.dropPromises(new Map([["k", ballotOf(30)]])));
    expect(await storeRepairCopy("k", ballotOf(30), live)).toBe("refused");
    expect(await storeRepairCopy("k", ballotOf(31), live)).toBe("taken");
  });

  it("passes the promise of an absent key if it is known to be chosen, but not the floor of garbage collection (M13)", async () => {
    for (const key of ["k", "collected"]) test.request({ kind: "prepare", key, ballot: ballotOf(30) }, test.first);
    await test.clock.settle();
    expect(await storeRepairCopy("k", ballotOf(20), live, true)).toBe("taken");
    expect(await storeRepairCopy("k", ballotOf(29), live)).toBe("refused");
    await runClockAndAwait(test.host.dropPromises(new Map([["collected", ballotOf(30)]])));
    expect(await storeRepairCopy("collected", ballotOf(20), live, true)).toBe("refused");
  });

  it("is skipped if it is a tombstone for an absent key, has a reserved key, or is from a future epoch", async () => {
    expect(await storeRepairCopy("k", ballotOf(20), tombstone)).toBe("left out");
    expect(await storeRepairCopy(configurationKey, ballotOf(20), live)).toBe("left out");
    expect(await storeRepairCopy("k", ballotOf(20, 2), live)).toBe("left out");
  });
});
