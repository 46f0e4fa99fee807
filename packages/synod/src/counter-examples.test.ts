import { describe, expect, it } from "vitest";
import {
  type Ballot,
  type Found,
  type ProposerId,
  type ReadVerdict,
  type Register,
  type Slot,
  type StoreId,
  accept,
  collect,
  compareBallots,
  fill,
  installChosen,
  maxBallot,
  prepare,
  prepareVerdict,
  quorumOf,
  readVerdict,
  zeroBallot,
} from "./index.ts";

// Executions that lose an acknowledged write or a read value if one rule is omitted. Each runs twice on the real
// functions: without the rule, to show the violation, and with it.

class Store {
  slot: Slot = { register: undefined, floor: zeroBallot };

  prepare(ballot: Ballot): ReturnType<typeof prepare>["reply"] {
    const { register, reply } = prepare(this.slot, ballot);
    this.slot = { ...this.slot, register };
    return reply;
  }

  accept(ballot: Ballot, value: string): boolean {
    const { register, reply } = accept(this.slot, { ballot, value: bytes(value), next: undefined });
    this.slot = { ...this.slot, register };
    return reply.kind === "accepted";
  }

  /** Copies another store's value as a catch-up in `epoch` does (R7), and returns whether it was stored. */
  fill({ accepted, value }: Register, epoch: number): boolean {
    if (value === undefined) throw new Error("nothing to copy");
    const { register, filled } = fill(this.slot, { ballot: accepted, value }, epoch);
    this.slot = { ...this.slot, register };
    return filled;
  }

  /** Copies another store's value, bypassing any promise. */
  copy({ accepted, value }: Register): void {
    if (value === undefined) throw new Error("nothing to copy");
    this.slot = { ...this.slot, register: installChosen(this.slot, { ballot: accepted, value }).register };
  }

  get held(): Register {
    if (this.slot.register === undefined) throw new Error("nothing held");
    return this.slot.register;
  }
}

type Named = Readonly<Record<string, Store>>;

function createStores(names: string): Record<"a" | "b" | "c" | "d" | "e", Store> {
  return Object.fromEntries(
    ["a", "b", "c", "d", "e"].map((name) => {
      const store = new Store();
      if (names.includes(name)) store.accept(ballot(1, 1, "p0"), "old");
      return [name, store];
    }),
  ) as Record<"a" | "b" | "c" | "d" | "e", Store>;
}

function storeIds(names: string): readonly StoreId[] {
  return names.split("") as StoreId[];
}

/** Runs phase one on these stores, with a quorum that needs a majority of each group. */
function runPrepare(asked: Named, ballotAsked: Ballot, ...groups: readonly string[]): Found {
  const answers = Object.entries(asked).map(([name, store]) => ({
    from: name as StoreId,
    reply: store.prepare(ballotAsked),
  }));
  const verdict = prepareVerdict(quorumOf(...groups.map(storeIds)), answers);
  if (verdict.kind !== "won") throw new Error(`the prepare is ${verdict.kind}`);
  return verdict.found;
}

function runQuorumRead(asked: Named, epoch: number, ...groups: readonly string[]): ReadVerdict {
  const answers = Object.entries(asked).map(([name, store]) => {
    const { accepted, value } = store.held;
    return { from: name as StoreId, reply: { kind: "observed", accepted, value } as const };
  });
  return readVerdict(quorumOf(...groups.map(storeIds)), epoch, answers);
}

function ballot(epoch: number, counter: number, proposer = "p"): Ballot {
  return { epoch, counter, proposer: proposer as ProposerId };
}

function bytes(value: string): Uint8Array {
  return Uint8Array.from(value, (character) => character.charCodeAt(0));
}

function valueText({ value }: { readonly value: Uint8Array | undefined }): string {
  return String.fromCharCode(...(value ?? []));
}

function newerRegister(one: Register, other: Register): Register {
  return compareBallots(one.accepted, other.accepted) >= 0 ? one : other;
}

describe("C1: replacing one of three members while a remaining one holds an unchosen value", () => {
  /**
   * Returns what a reader finds after `old+Z` was acknowledged. `epoch` maps the epoch of a round to that of its
   * ballots.
   */
  function replaceMember(epoch: (of: number) => number): string {
    const { a, b, c, d } = createStores("abc");
    // Proposer Y crashes after one accept, so its client does not learn the outcome.
    const y = ballot(epoch(1), 9, "y");
    runPrepare({ a, c }, y, "abc");
    c.accept(y, "old+Y");
    // The catch-up of {b, c, d} merges what a and b hold, and reaches b and d.
    const merged = newerRegister(a.held, b.held);
    for (const store of [b, d]) store.copy(merged);
    const z = ballot(epoch(3), 6, "z");
    const found = runPrepare({ b, d }, z, "bcd");
    expect([b, d].map((store) => store.accept(z, `${valueText(found)}+Z`))).toEqual([true, true]);
    return valueText(runPrepare({ c, d }, ballot(epoch(3), 12, "r"), "bcd"));
  }

  it("loses an acknowledged write if ballots do not include the epoch", () => {
    expect(replaceMember(() => 1)).toBe("old+Y");
  });

  it("keeps the write with R1, because every ballot of a later epoch outranks the unchosen value", () => {
    expect(replaceMember((of) => of)).toBe("old+Z");
  });
});

describe("C3: a quorum holds a value that was copied but never chosen", () => {
  /** Returns the verdict of a read of {d, e} in epoch `judgedAt`, and the value that the next round finds. */
  function readCopiedValue(judgedAt: number): readonly [read: ReadVerdict, next: string] {
    const { a, b, c, d, e } = createStores("abc");
    const w = ballot(1, 5, "w");
    runPrepare({ a, b }, w, "abc");
    a.accept(w, "old+W");
    const y = ballot(1, 9, "y");
    runPrepare({ b, c }, y, "abc");
    c.accept(y, "old+Y");
    const merged = newerRegister(a.held, b.held);
    for (const store of [d, e]) store.fill(merged, 2);
    const read = runQuorumRead({ d, e }, judgedAt, "cde");
    return [read, valueText(runPrepare({ c, d }, ballot(3, 1, "r"), "cde"))];
  }

  it("returns a value that the next round loses if the read ignores the value's epoch", () => {
    const [read, next] = readCopiedValue(1);
    expect(read.kind === "value" && valueText(read)).toBe("old+W");
    expect(next).toBe("old+Y");
  });

  it("requires a full Paxos round with R8, because the value is from an older epoch", () => {
    expect(readCopiedValue(3)[0]).toEqual({ kind: "unsettled" });
  });
});

describe("C4: a tombstone is removed while a later promise is outstanding", () => {
  /** Returns, for each of two proposers that both found the key deleted, whether its create was accepted. */
  function raceTwoCreates(collect: (slot: Slot, tombstone: Ballot) => Slot): readonly boolean[] {
    const { a, b, c } = createStores("");
    const tombstone = ballot(1, 5, "g");
    for (const store of [a, b, c]) store.accept(tombstone, "");
    const p1 = ballot(1, 7, "p1");
    expect(valueText(runPrepare({ a, c }, p1, "abc"))).toBe("");
    const p2 = ballot(1, 8, "p2");
    expect(valueText(runPrepare({ a, b }, p2, "abc"))).toBe("");
    for (const store of [a, b, c]) store.slot = collect(store.slot, tombstone);
    const first = [a, c].map((store) => store.accept(p1, "P1"));
    const second = [a, b].map((store) => store.accept(p2, "P2"));
    return [first, second].map((accepted) => accepted.every(Boolean));
  }

  const removeUnconditionally = ({ floor }: Slot, tombstone: Ballot): Slot => ({
    register: undefined,
    floor: maxBallot(floor, tombstone),
  });

  it("acknowledges two conflicting creates if the promise is removed with the register", () => {
    expect(raceTwoCreates(removeUnconditionally)).toEqual([true, true]);
  });

  it("acknowledges only one create with R14, which keeps a register with a later promise", () => {
    expect(raceTwoCreates(collect)).toEqual([false, true]);
  });

  it("rejects delayed messages with R14, using the promise floor that the removal raised", () => {
    const { a } = createStores("");
    const tombstone = ballot(1, 5, "g");
    expect(a.accept(tombstone, "")).toBe(true);
    a.slot = collect(a.slot, tombstone);
    expect(a.accept(ballot(1, 4, "late"), "revived")).toBe(false);
    expect(a.prepare(ballot(1, 5, "g")).kind).toBe("conflict");
    expect(a.prepare(ballot(1, 6, "new")).kind).toBe("promised");
  });
});

describe("C6: catch-up copies a value of the joint epoch to a store that has promised a higher ballot", () => {
  type Copy = (store: Store, from: Register) => boolean;

  function copyDuringJointConsensus(
    copy: Copy,
  ): readonly [copied: readonly boolean[], read: ReadVerdict, next: string] {
    const { a, b, c, d, e } = createStores("abc");
    const y = ballot(2, 3, "y");
    runPrepare({ a, b, d, e }, y, "abc", "bde");
    a.accept(y, "old+Y");
    // Z never saw Y, and does not reach a quorum either.
    const z = ballot(2, 7, "z");
    runPrepare({ b, c, d }, z, "abc", "bde");
    for (const store of [c, e]) store.accept(z, "old+Z");
    const merged = newerRegister(a.held, b.held);
    const copied = [b, d].map((store) => copy(store, merged));
    const read = runQuorumRead({ a, b, d }, 2, "abc", "bde");
    return [copied, read, valueText(runPrepare({ b, c, d }, ballot(2, 9, "r"), "abc", "bde"))];
  }

  it("returns a value that the next round loses if the copy bypasses the promise", () => {
    const [, read, next] = copyDuringJointConsensus((store, from) => {
      store.copy(from);
      return true;
    });
    expect(read.kind === "value" && valueText(read)).toBe("old+Y");
    expect(next).toBe("old+Z");
  });

  it("rejects the copy with R7, so that the read needs a full Paxos round", () => {
    const [copied, read] = copyDuringJointConsensus((store, from) => store.fill(from, 2));
    expect(copied).toEqual([false, false]);
    expect(read).toEqual({ kind: "unsettled" });
  });
});

describe("a proposer that reuses the ballot of a failed round", () => {
  it("can leave two different values at one ballot, which is why R15 forbids the reuse", () => {
    const { a, b, c } = createStores("");
    const reused = ballot(1, 5, "p1");
    runPrepare({ a, b, c }, reused, "abc");
    expect(a.accept(reused, "one")).toBe(true);
    expect([a, b, c].map((store) => store.accept(reused, "two"))).toEqual([false, true, true]);
    // With two values at one ballot, the value that the next round finds depends on its quorum.
    const found = [
      { a, b },
      { b, c },
    ].map((asked, index) => valueText(runPrepare(asked, ballot(1, 6 + index, "p2"), "abc")));
    expect(found).toEqual(["one", "two"]);
  });
});
