import type { ProposerId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { type Envelope, emptyEnvelope, encodeEnvelope } from "../encoding/envelope.ts";
import type { SecondaryUpdate, TransactionState } from "../encoding/transaction-state.ts";
import { encodeText } from "../encoding/text.ts";
import { BackupResolver } from "./backup-resolver.ts";

const ballot = { epoch: 1, counter: 1, proposer: "p" as ProposerId };

function encodeRegister(
  payload: string | undefined,
  transactionState?: TransactionState,
  more: Partial<Envelope> = {},
): Uint8Array {
  const version = payload === undefined ? 0 : 3;
  const content = { ballot, version, payload: payload === undefined ? undefined : encodeText(payload) };
  return encodeEnvelope({
    ...emptyEnvelope,
    ...content,
    ...more,
    ...(transactionState === undefined ? {} : { transactionState }),
  });
}

const lockedBy = (transaction: string): TransactionState => ({
  lock: { transaction, primaryKey: "a", attempt: 0 },
  commitRecord: undefined,
});
const withCommitRecord = (transaction: string, secondaryUpdates: readonly SecondaryUpdate[]): TransactionState => ({
  lock: undefined,
  commitRecord: { transaction, secondaryUpdates },
});

describe("BackupResolver", () => {
  it("returns a key's payload, version and tag, and omits deleted keys", () => {
    const resolver = new BackupResolver();
    expect(resolver.settle("a", encodeRegister("1"))).toEqual({ key: "a", payload: encodeText("1"), version: 3 });
    expect(resolver.settle("b", encodeRegister("2", undefined, { tag: "t" }))).toMatchObject({ tag: "t" });
    expect(resolver.settle("c", encodeRegister(undefined))).toBeUndefined();
  });

  it("uses the version that a group commit assigned to a key that is still locked", () => {
    const resolver = new BackupResolver();
    const write = { payload: encodeText("new"), assigned: { ballot, index: 4, version: 7 } };
    resolver.settle("a", encodeRegister("home", withCommitRecord("t", [{ key: "b", write }])));
    expect(resolver.settle("b", encodeRegister("old", lockedBy("t")))).toEqual({
      key: "b",
      payload: write.payload,
      version: 7,
    });
  });

  it("applies a committed transaction's writes and deletes to locked keys, and keeps keys that it only read", () => {
    const resolver = new BackupResolver();
    const write = (text: string) => ({ payload: encodeText(text) });
    const rest = [
      { key: "b", write: write("new") },
      { key: "c", write: { payload: undefined } },
      { key: "d", write: undefined },
      { key: "e", write: write("new") },
      { key: "f", write: write("new") },
    ];
    expect(resolver.settle("a", encodeRegister("home", withCommitRecord("t", rest)))).toMatchObject({
      payload: encodeText("home"),
    });
    expect(resolver.settle("b", encodeRegister("old", lockedBy("t")))).toEqual({
      key: "b",
      payload: encodeText("new"),
      version: 4,
    });
    expect(resolver.settle("c", encodeRegister("old", lockedBy("t")))).toBeUndefined();
    expect(resolver.settle("d", encodeRegister("read", lockedBy("t")))).toMatchObject({
      payload: encodeText("read"),
      version: 3,
    });
    // This key did not exist before the transaction.
    expect(resolver.settle("e", encodeRegister(undefined, lockedBy("t")))).toMatchObject({
      payload: encodeText("new"),
      version: 1,
    });
    // This key was already unlocked, and has been overwritten since.
    expect(resolver.settle("f", encodeRegister("later"))).toMatchObject({ payload: encodeText("later") });
    expect(resolver.undecided).toBe(0);
  });

  it("discards the locks of a transaction that has no commit record", () => {
    const resolver = new BackupResolver();
    expect(resolver.settle("a", encodeRegister("1", lockedBy("t")))).toMatchObject({ payload: encodeText("1") });
    expect(resolver.settle("b", encodeRegister("2", lockedBy("t")))).toMatchObject({ payload: encodeText("2") });
    expect(resolver.settle("c", encodeRegister(undefined, lockedBy("t")))).toBeUndefined();
    expect(resolver.undecided).toBe(3);
  });
});
