import { zeroBallot } from "@quorate/synod";
import { describe, expect, it, vi } from "vitest";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { MultiKeyRounds, type MultiKeyRoundsOptions } from "./multi-key-rounds.ts";

const phaseMs = 300;

/** Starts the recovery of a transaction on a and b, which another node preempts every time. */
function startRecovery(storedKeys: readonly string[]) {
  const clock = createManualClock();
  const store = { keys: storedKeys };
  const release = vi.fn<() => void>();
  const prepareAll = vi.fn<() => Promise<unknown>>(() =>
    Promise.resolve({ kind: "lost", highest: { ...zeroBallot, counter: 1 } }),
  );
  const rounds = new MultiKeyRounds({
    clock,
    random: { uint32: () => 2 ** 32 - 1 },
    limits: { backoffMinMs: 1 },
    latencyMs: () => phaseMs,
    observe: () => {},
    host: { records: { unfinishedKeysOf: () => store.keys } },
    currentConfiguration: { dataQuorumContext: () => ({ context: { epoch: 1 } }) },
    ballots: { draw: () => zeroBallot },
    promises: { drop: () => {} },
    rounds: { prepareAll },
    claim: () => Promise.resolve({ release }),
  } as unknown as MultiKeyRoundsOptions);
  void rounds.recover({ id: "t", keys: ["a", "b"] }, 0);
  return { clock, store, release, prepareAll };
}

/** Starts such a recovery, and advances the time into its third backoff. */
async function startPreemptedRecovery(storedKeys: readonly string[]) {
  const recovery = startRecovery(storedKeys);
  await recovery.clock.advance(13 * phaseMs);
  expect(recovery.prepareAll).toHaveBeenCalledTimes(3);
  return recovery;
}

describe("a recovery that backs off after a conflict (M6)", () => {
  it("releases its keys within a phase once another node has resolved the transaction", async () => {
    const { clock, store, release, prepareAll } = await startPreemptedRecovery(["a", "b"]);
    expect(release).not.toHaveBeenCalled();
    store.keys = ["b"];
    await clock.advance(phaseMs);
    expect(release).toHaveBeenCalledOnce();
    expect(prepareAll).toHaveBeenCalledTimes(3);
  });

  it("releases its keys at once if the transaction was resolved while it waited for them", async () => {
    const { clock, store, release } = startRecovery(["a", "b"]);
    store.keys = [];
    await clock.settle();
    expect(release).toHaveBeenCalledOnce();
  });

  it("keeps waiting if the local store never had the record", async () => {
    const { clock, release } = await startPreemptedRecovery([]);
    await clock.advance(4 * phaseMs);
    expect(release).not.toHaveBeenCalled();
  });
});
