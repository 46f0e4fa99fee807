import { describe, expect, it } from "vitest";
import {
  type Ballot,
  type Observed,
  type Promised,
  type ProposerId,
  type StoreId,
  absurdJump,
  acceptVerdict,
  counterLimit,
  drawBallot,
  isAbsurdCounter,
  isBallot,
  prepareVerdict,
  quorumOf,
  readVerdict,
  unreachable,
  zeroBallot,
} from "./index.ts";

// Tests what a proposer may conclude from responses: R16, R20 and R8.

const p = "p" as ProposerId;

/** Parses a ballot such as `1.5` or `1.5.q`. */
function parseBallot(text: string): Ballot {
  const [epoch, counter, proposer = "p"] = text.split(".");
  return { epoch: Number(epoch), counter: Number(counter), proposer: proposer as ProposerId };
}

function bytes(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

const stores = ["a", "b", "c", "d", "e"] as StoreId[];
const three = quorumOf(stores.slice(0, 3));
const joint = quorumOf(stores.slice(0, 3), stores.slice(2, 5));

function replyFrom<Reply>(name: string, reply: Reply): { from: StoreId; reply: Reply } {
  return { from: name as StoreId, reply };
}

function promiseReply(accepted?: string, floor = zeroBallot): Promised {
  if (accepted === undefined) return { kind: "promised", accepted: zeroBallot, value: undefined, floor };
  return { kind: "promised", accepted: parseBallot(accepted), value: bytes(accepted), floor };
}

const conflictReply = (highest: string): { kind: "conflict"; highest: Ballot } => ({
  kind: "conflict",
  highest: parseBallot(highest),
});
const refused = { kind: "refused" } as const;

describe("R16: the result of a prepare phase", () => {
  it("is pending until a quorum has promised", () => {
    expect(prepareVerdict(three, [])).toEqual({ kind: "pending" });
    expect(prepareVerdict(three, [replyFrom("a", promiseReply()), replyFrom("b", conflictReply("1.9"))])).toEqual({
      kind: "pending",
    });
    expect(
      prepareVerdict(three, [
        replyFrom("a", promiseReply()),
        replyFrom("d", promiseReply()),
        replyFrom("e", promiseReply()),
      ]).kind,
    ).toBe("pending");
  });

  it("contains the value with the highest accepted ballot, and the highest promise floor", () => {
    const answers = [
      replyFrom("a", promiseReply("1.3", parseBallot("1.2"))),
      replyFrom("b", promiseReply("1.7")),
      replyFrom("c", promiseReply(undefined, parseBallot("1.1"))),
    ];
    const found = { accepted: parseBallot("1.7"), value: bytes("1.7"), floor: parseBallot("1.2") };
    expect(prepareVerdict(three, answers)).toEqual({ kind: "won", found });
  });

  it("contains no value if no promise has one", () => {
    const found = { accepted: zeroBallot, value: undefined, floor: zeroBallot };
    expect(prepareVerdict(three, [replyFrom("a", promiseReply()), replyFrom("c", promiseReply())])).toEqual({
      kind: "won",
      found,
    });
  });

  it("is lost if no quorum can form, and reports the highest conflicting ballot", () => {
    const answers = [
      replyFrom("a", conflictReply("1.7")),
      replyFrom("b", promiseReply("1.9")),
      replyFrom("c", conflictReply("1.8")),
    ];
    expect(prepareVerdict(three, answers)).toEqual({ kind: "lost", highest: parseBallot("1.8") });
    expect(prepareVerdict(three, [replyFrom("a", refused), replyFrom("b", refused)])).toEqual({
      kind: "lost",
      highest: zeroBallot,
    });
  });

  it("needs both majorities of a joint quorum", () => {
    const old = [replyFrom("a", promiseReply("1.1")), replyFrom("b", promiseReply())];
    expect(prepareVerdict(joint, old).kind).toBe("pending");
    expect(
      prepareVerdict(joint, [...old, replyFrom("d", promiseReply()), replyFrom("e", promiseReply("1.2"))]),
    ).toMatchObject({
      kind: "won",
      found: { accepted: parseBallot("1.2") },
    });
    expect(prepareVerdict(joint, [...old, replyFrom("d", refused), replyFrom("e", refused)]).kind).toBe("lost");
  });
});

describe("R16: the result of an accept phase", () => {
  const acceptedReply = (nextPromised: boolean): { kind: "accepted"; nextPromised: boolean } => ({
    kind: "accepted",
    nextPromised,
  });

  it("is pending until a quorum has accepted", () => {
    expect(acceptVerdict(three, [replyFrom("a", acceptedReply(true)), replyFrom("b", conflictReply("1.9"))])).toEqual({
      kind: "pending",
    });
  });

  it.each([
    [[true, true], true],
    [[true, false], false],
    [[true, false, true], true],
    [[false, false, true], false],
  ])("counts the piggybacked promise only if a quorum gave it: %j", (promises, nextPromised) => {
    const answers = promises.map((each, index) => replyFrom(stores[index] ?? "", acceptedReply(each)));
    expect(acceptVerdict(three, answers)).toEqual({ kind: "won", nextPromised });
  });

  it("is lost if no quorum can form, and reports the highest conflicting ballot", () => {
    const answers = [
      replyFrom("a", acceptedReply(true)),
      replyFrom("b", conflictReply("1.9")),
      replyFrom("c", refused),
    ];
    expect(acceptVerdict(three, answers)).toEqual({ kind: "lost", highest: parseBallot("1.9") });
  });
});

describe("R20: ballot counter limits", () => {
  it.each([
    [0, 1, false],
    [0, absurdJump, false],
    [0, absurdJump + 1, true],
    [1_000, 1_000 + absurdJump, false],
    [1_000, 1_001 + absurdJump, true],
    [counterLimit - absurdJump, counterLimit - absurdJump, false],
    [counterLimit - absurdJump, counterLimit - absurdJump + 1, true],
    [0, Number.POSITIVE_INFINITY, true],
  ])("with a highest counter of %d, isAbsurdCounter(%d) is %s", (highest, counter, absurd) => {
    expect(isAbsurdCounter(highest, counter)).toBe(absurd);
  });

  it("drawBallot throws instead of exceeding the limit", () => {
    expect(drawBallot({ proposer: p, counter: counterLimit - 1 }, 1)[1].counter).toBe(counterLimit);
    expect(() => drawBallot({ proposer: p, counter: counterLimit }, 1)).toThrow("limit of 4503599627370496 (rule R20)");
  });

  it.each([
    [parseBallot("1.1"), true],
    [zeroBallot, true],
    [{ epoch: 1, counter: counterLimit, proposer: p }, true],
    [{ epoch: 1, counter: counterLimit + 1, proposer: p }, false],
    [{ epoch: 1, counter: 2 ** 53, proposer: p }, false],
    [{ epoch: 2 ** 53, counter: 1, proposer: p }, false],
    [{ epoch: -1, counter: 1, proposer: p }, false],
    [{ epoch: 1, counter: 1.5, proposer: p }, false],
    [{ epoch: 1, counter: Number.NaN, proposer: p }, false],
  ])("isBallot(%j) is %s", (ballot, valid) => {
    expect(isBallot(ballot)).toBe(valid);
  });
});

describe("R8: a quorum read at epoch 2", () => {
  function readReply(accepted?: string): Observed {
    if (accepted === undefined) return { kind: "observed", accepted: zeroBallot, value: undefined };
    return { kind: "observed", accepted: parseBallot(accepted), value: bytes(accepted) };
  }
  const none = readReply();
  const now = readReply("2.5");
  const value = { kind: "value", accepted: parseBallot("2.5"), value: bytes("2.5") };

  const cases: readonly (readonly [string, readonly (Observed | typeof refused)[], unknown])[] = [
    ["waits for a quorum", [now], { kind: "pending" }],
    ["does not count a rejection towards the quorum", [now, refused], { kind: "pending" }],
    ["returns the value that a quorum holds", [now, now], value],
    ["returns the value that a quorum holds even if another store lags", [now, readReply("2.4"), now], value],
    ["returns the value that a quorum holds even if another store has none", [none, now, now], value],
    ["does not return a value that only a minority holds", [now, none], { kind: "unsettled" }],
    [
      "does not return a value if any store reports a higher ballot",
      [now, now, readReply("2.6")],
      { kind: "unsettled" },
    ],
    [
      "does not return a value from an older epoch, even if all stores agree",
      [readReply("1.9"), readReply("1.9"), readReply("1.9")],
      { kind: "unsettled" },
    ],
    ["does not return a value from a later epoch", [readReply("3.1"), readReply("3.1")], { kind: "unsettled" }],
    ["reports the key as absent if a quorum has no value", [none, none], { kind: "absent" }],
    [
      "does not report the key as absent if any store has a value",
      [none, none, readReply("1.1")],
      { kind: "unsettled" },
    ],
    ["is inconclusive if no quorum can respond", [refused, refused], { kind: "unsettled" }],
  ];

  it.each(cases)("%s", (_, replies, verdict) => {
    expect(
      readVerdict(
        three,
        2,
        replies.map((reply, index) => replyFrom(stores[index] ?? "", reply)),
      ),
    ).toEqual(verdict);
  });

  it("needs agreement in both majorities of a joint quorum", () => {
    const agreeing = ["a", "b", "d", "e"].map((name) => replyFrom(name, now));
    expect(readVerdict(joint, 2, agreeing)).toEqual(value);
    const lagging = [...agreeing.slice(0, 3), replyFrom("e", none)];
    expect(readVerdict(joint, 2, lagging)).toEqual({ kind: "unsettled" });
  });
});

describe("the unreachable() exhaustiveness check", () => {
  it("throws an error that shows the unhandled value", () => {
    expect(() => unreachable({ kind: "new" } as never)).toThrow('unreachable: {"kind":"new"}');
  });
});
