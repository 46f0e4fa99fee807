import { type ProposerId, type StoreId, quorumOf } from "@quorate/synod";
import { expect, it } from "vitest";
import type { Delays, SlowOperation } from "../api/delays.ts";
import type { ReplicaEvent } from "../api/ports.ts";
import { emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { Reader } from "./reader.ts";

it("a read that waits for a lock is counted once with its full duration, and reported as slow only for a client", async () => {
  const clock = createManualClock();
  const ballot = { epoch: 1, counter: 1, proposer: "p" as ProposerId };
  const content = { ...emptyEnvelope, ballot, version: 1, payload: Uint8Array.of(7) };
  const lock = { transaction: "t", primaryKey: "h", attempt: 0 };
  let isHeld = true;
  const [observed, slow]: [ReplicaEvent[], SlowOperation[]] = [[], []];
  const stores = ["a"] as StoreId[];
  const context = { cluster: "c", epoch: 1, configuration: "1" };
  const reader = new Reader({
    host: { cachedRegisterOf: () => undefined },
    currentConfiguration: { dataQuorumContext: () => ({ context, members: [], quorum: quorumOf(stores), since: 1 }) },
    phases: { read: () => Promise.reject(new Error("disk space is ample")) },
    fastestQuorum: {
      read: async () => {
        const value = encodeEnvelope(
          isHeld ? { ...content, transactionState: { lock, commitRecord: undefined } } : content,
        );
        return { kind: "value", accepted: ballot, value };
      },
    },
    proposer: { read: () => Promise.reject(new Error("no round is needed")) },
    lateVote: () => Promise.reject(new Error("the stores agree")),
    self: "a" as StoreId,
    conditionalAccepts: { areWorthwhile: () => false },
    clock,
    observe: (event) => void observed.push(event),
    pendingMax: 1,
    isSpaceLow: () => false,
    waitForUnlock: async () => {
      await clock.advance(500);
      isHeld = false;
    },
  });
  const delays: Delays = {
    operationMs: 300,
    stepMs: 300,
    onOperation: (operation) => void slow.push(operation),
    onStep: () => {},
  };
  for (const heard of [undefined, delays]) {
    isHeld = true;
    expect((await reader.read("k", 10_000, heard))?.payload).toEqual(Uint8Array.of(7));
  }
  const counted = { kind: "operation", operation: "read", outcome: "applied", rounds: 1, durationMs: 500 };
  expect(observed).toEqual([counted, counted]);
  expect(slow).toEqual([{ key: "k", kind: "read", tookMs: 500 }]);
});
