import { describe, expect, it } from "vitest";
import {
  type Answer,
  type Ballot,
  type Conflict,
  type PromisedAll,
  type ProposerId,
  type Refused,
  type Register,
  type Report,
  type Slot,
  type StoreId,
  acceptAll,
  commitAll,
  commitVerdict,
  planRecovery,
  prepareAll,
  prepareAllVerdict,
  prepareVerdict,
  quorumOf,
  selectReport,
  zeroBallot,
} from "./index.ts";

// Tests the rules for a transaction, which is one proposal on several registers: M2 to M6.

const [a, b, c, d] = ["a", "b", "c", "d"] as [StoreId, StoreId, StoreId, StoreId];
const quorum = quorumOf([a, b, c]);

function ballot(counter: number): Ballot {
  return counter === 0 ? zeroBallot : { epoch: 1, counter, proposer: "p" as ProposerId };
}

function bytes(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

function register(promised: number, accepted = 0, value = "old"): Register {
  return { promised: ballot(promised), accepted: ballot(accepted), value: accepted === 0 ? undefined : bytes(value) };
}

function slot(...state: Parameters<typeof register>): Slot {
  return { register: register(...state), floor: zeroBallot };
}

function absent(floor = 0): Slot {
  return { register: undefined, floor: ballot(floor) };
}

function conflict(highest: number): Conflict {
  return { kind: "conflict", highest: ballot(highest) };
}

/** The replies of the stores a, b, c and d, in that order. */
function answers<Reply>(...replies: readonly Reply[]): readonly Answer<Reply>[] {
  return replies.map((reply, index) => ({ from: "abcd".charAt(index) as StoreId, reply }));
}

function plain(accepted: number, value = "plain"): Report {
  return { accepted: ballot(accepted), value: bytes(value) };
}

function unmarked(accepted: number, key = "x", id = "T"): Report {
  const record = { id, keys: ["x", "y"], isCommitted: false };
  return { ...plain(accepted, `new ${key}`), record, previous: bytes(`old ${key}`) };
}

function committed(accepted: number, key = "x"): Report {
  return { ...plain(accepted, `new ${key}`), record: { id: "T", keys: ["x", "y"], isCommitted: true } };
}

/** A proposal on two keys, whose promises have different ballots. */
const proposal = { ballots: [ballot(3), ballot(5)], values: [bytes("x"), bytes("y")], next: ballot(7) };

describe("M2: an acceptor accepts all keys or none", () => {
  it.each([
    ["has promised its ballot", [slot(3, 1), slot(5, 2)]],
    ["has missed the prepare", [slot(1, 1), absent(4)]],
  ])("writes each key at its own ballot and promises next if every key %s", (_, slots) => {
    expect(acceptAll(slots, proposal)).toEqual({
      registers: [register(7, 3, "x"), register(7, 5, "y")],
      reply: { kind: "accepted", nextPromised: true },
    });
  });

  it.each([
    ["the first key has a higher promise", [slot(4), slot(5)], 4],
    ["the last key has a higher promise", [slot(3), slot(6)], 6],
    ["one key has a later value", [slot(3), slot(6, 6)], 6],
    ["the floor covers an absent key", [slot(3), absent(5)], 5],
    ["both keys have higher promises", [slot(9), slot(6)], 9],
  ])("writes no key if %s, and reports the highest conflict", (_, slots, highest) => {
    expect(acceptAll(slots, proposal)).toEqual({ registers: undefined, reply: conflict(highest) });
  });

  it("acknowledges a duplicate, and changes nothing", () => {
    expect(acceptAll([slot(7, 3, "x"), slot(7, 5, "y")], proposal)).toEqual({
      registers: undefined,
      reply: { kind: "accepted", nextPromised: true },
    });
  });

  it("does not confirm next to a duplicate after a higher promise for any key", () => {
    expect(acceptAll([slot(7, 3, "x"), slot(8, 5, "y")], proposal)).toEqual({
      registers: undefined,
      reply: { kind: "accepted", nextPromised: false },
    });
  });

  it.each([
    ["has been overwritten", slot(9, 8), 9],
    ["has not been copied yet", slot(1, 1), 7],
  ])("rejects a duplicate if one key has its ballot and the other %s", (_, other, highest) => {
    expect(acceptAll([slot(7, 3, "x"), other], proposal)).toEqual({ registers: undefined, reply: conflict(highest) });
  });
});

describe("M3: commit follows the choice", () => {
  it("is acknowledged if all keys still have their ballots and none has a promise above next", () => {
    expect(commitAll([slot(7, 3), slot(7, 5)], proposal)).toEqual({ kind: "committed" });
  });

  it.each([
    ["one key has a promise above next", [slot(7, 3), slot(8, 5)], 8],
    ["one key has been overwritten", [slot(7, 7), slot(7, 5)], 7],
    ["a recovery has proposed the transaction at another ballot", [slot(6, 6), slot(6, 6)], 6],
    ["the acceptor has missed the accept", [slot(3, 1), slot(5, 2)], 5],
    ["a key is absent", [slot(7, 3), absent(9)], 9],
  ])("is rejected if %s", (_, slots, highest) => {
    expect(commitAll(slots, proposal)).toEqual(conflict(highest));
  });
});

describe("M4: a proposal is finished when a quorum has acknowledged its commit", () => {
  const acknowledged = { kind: "committed" } as const;
  const refused: Refused = { kind: "refused" };

  it.each([
    ["pending after one acknowledgement", [acknowledged], { kind: "pending" }],
    ["pending while the third store can decide", [acknowledged, conflict(8)], { kind: "pending" }],
    ["won after two", [acknowledged, conflict(8), acknowledged], { kind: "won" }],
    ["lost once no quorum is possible", [acknowledged, conflict(8), refused], { kind: "lost", highest: ballot(8) }],
  ])("the commit is %s", (_, replies, verdict) => {
    expect(commitVerdict(quorum, answers(...replies))).toEqual(verdict);
  });
});

describe("M5: an acceptor promises all keys or none", () => {
  it("promises the ballot for every key, and keeps the values", () => {
    expect(prepareAll([slot(3, 2), absent(4)], ballot(5))).toEqual([register(5, 2), register(5)]);
  });

  it.each([
    ["one key has a higher promise", [slot(3), slot(6)], 6],
    ["one key has promised the same ballot", [slot(5), slot(3)], 5],
    ["the floor covers an absent key", [slot(6), absent(8)], 8],
  ])("promises nothing if %s", (_, slots, highest) => {
    expect(prepareAll(slots, ballot(5))).toEqual(conflict(highest));
  });
});

describe("M5: the proposer takes the highest ballot", () => {
  it.each([
    ["a higher unmarked record to a lower value without one", unmarked(4), plain(3)],
    ["a higher unmarked record to a lower committed one", unmarked(4), committed(3)],
    ["no record to a committed one at the same ballot", plain(3), committed(3)],
    ["no record to an unmarked one at the same ballot", plain(3), unmarked(3)],
    ["a committed record to an unmarked one at the same ballot", committed(3), unmarked(3)],
  ])("prefers %s, in either order", (_, preferred, other) => {
    expect(selectReport([preferred, other])).toBe(preferred);
    expect(selectReport([other, preferred])).toBe(preferred);
  });

  it("selects no value if no store has one", () => {
    expect(selectReport([])).toEqual({ accepted: zeroBallot, value: undefined });
  });
});

describe("M5: promises report records", () => {
  const promised = (report: Report) => ({ kind: "promised", ...report, floor: zeroBallot }) as const;
  const promisedAll = (reports: readonly Report[], floor = 0): PromisedAll => ({
    kind: "promisedAll",
    reports,
    floor: ballot(floor),
  });

  it.each([
    ["it has no record", [plain(4, "new x"), unmarked(3)]],
    ["one store has forgotten its record", [unmarked(4), plain(4, "new x")]],
    ["a quorum shows it committed", [committed(4), committed(4)]],
    ["a quorum shows it committed, and a third store unmarked", [committed(4), unmarked(4), committed(4)]],
  ])("the proposer may build on a value if %s", (_, reports) => {
    const found = { accepted: ballot(4), value: bytes("new x"), floor: zeroBallot };
    expect(prepareVerdict(quorum, answers(...reports.map(promised)))).toEqual({ kind: "won", found });
    const all = answers(...reports.map((report) => promisedAll([report])));
    expect(prepareAllVerdict(quorum, all, 1)).toEqual({
      kind: "won",
      found: [found],
      selected: [selectReport(reports)],
    });
  });

  it.each([
    ["a quorum shows it unmarked", unmarked(4), unmarked(4)],
    ["only one store has it", unmarked(4), plain(3)],
    ["only one store shows it committed", committed(4), unmarked(4)],
    ["the other committed mark is at a lower ballot", committed(4), committed(3)],
  ])("the proposer must recover a transaction if %s", (_, highest, other) => {
    const found = { accepted: ballot(4), unfinished: highest.record };
    expect(prepareVerdict(quorum, answers(promised(other), promised(highest)))).toMatchObject({ found });
    const all = answers(promisedAll([other]), promisedAll([highest]));
    expect(prepareAllVerdict(quorum, all, 1)).toMatchObject({ found: [found] });
  });

  it("the committed marks must form a quorum of both groups in a joint configuration", () => {
    const joint = quorumOf([a, b, c], [b, c, d]);
    const replies = [committed(4), committed(4), unmarked(4)].map(promised);
    expect(prepareVerdict(joint, answers(...replies))).toMatchObject({ found: { unfinished: { id: "T" } } });
  });

  it("a prepare of several keys selects each key separately, and takes the highest floor", () => {
    const replies = answers(promisedAll([unmarked(3), plain(1)], 2), promisedAll([plain(1), plain(4)], 1));
    expect(prepareAllVerdict(quorum, replies, 2)).toEqual({
      kind: "won",
      selected: [unmarked(3), plain(4)],
      found: [
        { accepted: ballot(3), value: bytes("new x"), floor: ballot(2), unfinished: unmarked(3).record },
        { ...plain(4), floor: ballot(2) },
      ],
    });
  });

  it.each([
    ["pending without a quorum", [promisedAll([plain(1)]), conflict(8)], { kind: "pending" }],
    ["lost once no quorum is possible", [conflict(9), conflict(8)], { kind: "lost", highest: ballot(9) }],
    ["too large if a reply omits its reports", [promisedAll([plain(1)]), promisedAll([])], { kind: "too-large" }],
  ])("a prepare of several keys is %s", (_, replies, verdict) => {
    expect(prepareAllVerdict(quorum, answers<PromisedAll | Conflict>(...replies), 1)).toEqual(verdict);
  });
});

describe("M6: recovery", () => {
  const values = [bytes("new x"), bytes("new y")];

  it("proposes a transaction again, with its old values, if it has the highest ballot on all its keys", () => {
    const previous = [bytes("old x"), bytes("old y")];
    expect(planRecovery("T", [unmarked(3), unmarked(5, "y")])).toEqual({ kind: "complete", values, previous });
  });

  it.each([
    ["both keys", [committed(3), committed(5, "y")]],
    ["one key", [unmarked(3), committed(5, "y")]],
  ])("keeps the committed mark if it is reported for %s", (_, selected) => {
    expect(planRecovery("T", selected)).toEqual({ kind: "complete", values, previous: undefined });
  });

  it("builds on the new value of a committed transaction that is highest on only some keys", () => {
    expect(planRecovery("T", [committed(3), plain(8)])).toEqual({ kind: "release", values: [values[0], undefined] });
  });

  it.each([
    ["a plain write", plain(8)],
    ["another transaction", unmarked(8, "y", "U")],
  ])("builds on the old value of an unmarked transaction if %s is highest on another key", (_, other) => {
    expect(planRecovery("T", [unmarked(3), other])).toEqual({ kind: "release", values: [bytes("old x"), undefined] });
  });

  it("writes nothing if no key shows the transaction", () => {
    expect(planRecovery("T", [plain(8), plain(9)])).toEqual({ kind: "release", values: [undefined, undefined] });
  });
});
