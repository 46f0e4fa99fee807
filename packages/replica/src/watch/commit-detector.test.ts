import { type Ballot, type ProposerId, type StoreId, quorumOf } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { encodeEnvelope, emptyEnvelope } from "../encoding/envelope.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { CommitDetector } from "./commit-detector.ts";

const [a, b, c] = ["a", "b", "c"] as StoreId[] as [StoreId, StoreId, StoreId];
const ballotAt = (counter: number): Ballot => ({ epoch: 1, counter, proposer: "p" as ProposerId });
const valueAt = (counter: number, transaction?: string) => {
  const content = { ...emptyEnvelope, ballot: ballotAt(counter), version: 1, payload: new Uint8Array(1) };
  const lock = transaction === undefined ? undefined : { transaction, primaryKey: "h", attempt: 0 };
  return encodeEnvelope(
    lock === undefined ? content : { ...content, transactionState: { lock, commitRecord: undefined } },
  );
};

interface Stores {
  /**
   * The counter of the ballot that the local store has accepted. The next fields describe it and the result of reads.
   */
  readonly held: number;
  /** The epoch of the ballot that the local store has accepted. Default: 1. */
  readonly heldEpoch?: number;
  readonly readCounter: () => number;
  /** The transaction that has locked the key, until a read resolves the lock. */
  readonly transaction?: string;
  /** The transaction that locks the key next, in the round that releases it. */
  readonly successor?: string;
}

function createDetector({ held, heldEpoch = 1, readCounter, transaction, successor }: Stores) {
  let lockOwner = transaction;
  const clock = createManualClock();
  const learned: number[] = [];
  const asked: string[] = [];
  const quorumContextAt = (epoch: number, stores: readonly StoreId[]) => ({
    context: { cluster: "c", epoch, configuration: String(epoch) },
    members: [],
    quorum: quorumOf(stores),
    since: epoch,
  });
  let quorumContext = quorumContextAt(1, [a, b, c]);
  const finder = new CommitDetector({
    ignoreOperationError: () => undefined,
    self: a,
    host: {
      loadRegister: () => Promise.resolve(undefined),
      cachedRegisterOf: () => ({
        promised: ballotAt(held),
        accepted: { ...ballotAt(held), epoch: heldEpoch },
        value: valueAt(held, lockOwner),
      }),
    },
    currentConfiguration: { dataQuorumContext: () => quorumContext },
    phases: {
      read: () => {
        asked.push("read");
        return Promise.resolve({
          kind: "value",
          accepted: ballotAt(readCounter()),
          value: valueAt(readCounter(), lockOwner),
        });
      },
    },
    ballots: { observeBallot: () => true },
    waitForUnlock: () => {
      asked.push("end");
      lockOwner = successor;
      return Promise.resolve();
    },
    proposer: {
      runStep: () => Promise.reject(new Error("the members never disagree in these tests")),
      read: () => {
        asked.push("round");
        return Promise.resolve(undefined);
      },
    },
    clock,
    limits: { waitingBytesMax: 8_000, payloadBytesMax: 1_000 },
    isUnseen: () => true,
    position: () => 0,
    learn: (_, { accepted }) => {
      learned.push(accepted.counter);
      return true;
    },
  });
  const adoptConfiguration = (epoch: number, stores: readonly StoreId[]): void => {
    quorumContext = quorumContextAt(epoch, stores);
  };
  return { finder, clock, learned, asked, adopt: adoptConfiguration };
}

describe("CommitDetector", () => {
  it("reads only as many keys at once as the largest values fit into memory", () => {
    const { finder, asked } = createDetector({ held: 5, readCounter: () => 5 });
    for (let index = 0; index < 100; index++) finder.read(`k${index}`);
    expect(asked).toHaveLength(8);
  });

  it("learns a value only once a quorum has reported the same ballot", () => {
    const { finder, learned } = createDetector({ held: 5, readCounter: () => 5 });
    finder.onAcceptReported(a, "k", ballotAt(5));
    finder.onAcceptReported(a, "k", ballotAt(5));
    finder.onAcceptReported(b, "k", ballotAt(4));
    expect(learned).toEqual([]);
    finder.onAcceptReported(c, "k", ballotAt(5));
    expect(learned).toEqual([5]);
    expect(finder.size).toBe(0);
  });

  it("reads the key after a timeout if the local store lacks the reported value", async () => {
    const { finder, clock, learned, asked } = createDetector({ held: 4, readCounter: () => 5 });
    for (const store of [b, c]) finder.onAcceptReported(store, "k", ballotAt(5));
    await clock.advance(90);
    expect(asked).toEqual([]);
    await clock.advance(100);
    expect([asked, learned]).toEqual([["read"], [5]]);
    expect(finder.size).toBe(0);
  });

  it("runs a round if a read does not return the reported ballot, which could still be chosen", async () => {
    let readCounter = 4;
    const { finder, clock, learned, asked } = createDetector({ held: 4, readCounter: () => readCounter });
    finder.onAcceptReported(b, "k", ballotAt(5));
    await clock.advance(500);
    expect(asked).toEqual(["read"]);
    readCounter = 6;
    await clock.advance(1_000);
    expect([asked, learned]).toEqual([
      ["read", "round", "read"],
      [4, 6],
    ]);
    expect(finder.size).toBe(0);
  });

  it("resolves a waiting caller once the reported key has been read", async () => {
    const { finder, clock, asked } = createDetector({ held: 4, readCounter: () => 5 });
    finder.onAcceptReported(b, "k", ballotAt(5));
    let isSettled = false;
    void finder.waitUntilLearned(() => true).then(() => (isSettled = true));
    await clock.settle();
    expect(isSettled).toBe(false);
    await clock.advance(200);
    expect([isSettled, asked]).toEqual([true, ["read"]]);
  });

  it("does not count reports from before a membership change toward a quorum", async () => {
    const { finder, clock, learned, adopt: adoptConfiguration } = createDetector({ held: 5, readCounter: () => 4 });
    finder.onAcceptReported(a, "k", ballotAt(5));
    adoptConfiguration(2, [a]);
    await clock.advance(200);
    expect(learned).toEqual([4]);
  });

  it("confirms a value with a read if a quorum reports a ballot from before the last membership change", async () => {
    const { finder, clock, learned, adopt: adoptConfiguration } = createDetector({ held: 5, readCounter: () => 5 });
    adoptConfiguration(2, [a, b, c]);
    for (const store of [a, b]) finder.onAcceptReported(store, "k", ballotAt(5));
    expect(learned).toEqual([]);
    await clock.advance(200);
    expect(learned).toEqual([5]);
  });

  it("ignores accept notifications with ballots from a later epoch", () => {
    const { finder, learned } = createDetector({ held: 5, heldEpoch: 2, readCounter: () => 5 });
    for (const store of [a, b]) finder.onAcceptReported(store, "k", { ...ballotAt(5), epoch: 2 });
    expect([learned, finder.size]).toEqual([[], 0]);
  });

  it("keeps a caller waiting while the key is locked, because the transaction may have committed", async () => {
    const { finder, clock, asked } = createDetector({ held: 5, readCounter: () => 5, transaction: "t" });
    for (const store of [a, b]) finder.onAcceptReported(store, "k", ballotAt(5));
    void finder.waitUntilLearned(() => true).then(() => asked.push("settled"));
    await clock.advance(200);
    expect([asked, finder.size]).toEqual([["read", "end", "read", "settled"], 0]);
  });

  it("resolves a waiting caller when the next transaction takes the lock, and keeps tracking the key", async () => {
    const { finder, clock, asked } = createDetector({
      held: 5,
      readCounter: () => 5,
      transaction: "t",
      successor: "u",
    });
    for (const store of [a, b]) finder.onAcceptReported(store, "k", ballotAt(5));
    void finder.waitUntilLearned(() => true).then(() => asked.push("settled"));
    await clock.advance(150);
    expect([asked, finder.size]).toEqual([["read", "end", "read", "settled"], 1]);
  });
});

describe("waiting for a key whose accept fewer than a quorum of stores have reported", () => {
  it.each([
    { mayLackReports: false, expected: [] },
    { mayLackReports: true, expected: ["read", "settled"] },
  ])(
    "reads the key immediately only if accept notifications may have been lost: $mayLackReports",
    async ({ mayLackReports, expected }) => {
      const { finder, clock, asked } = createDetector({ held: 5, readCounter: () => 5 });
      finder.onAcceptReported(a, "k", ballotAt(5));
      void finder.waitUntilLearned(() => true, mayLackReports).then(() => asked.push("settled"));
      await clock.settle();
      expect(asked).toEqual(expected);
    },
  );
});
