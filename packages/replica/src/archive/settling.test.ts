import type { ProposerId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { type Envelope, emptyEnvelope, encodeEnvelope } from "../content/envelope.ts";
import type { SecondaryUpdate, TransactionState } from "../content/marks.ts";
import { encodeText } from "../content/text.ts";
import { Settling } from "./settling.ts";

const ballot = { epoch: 1, counter: 1, proposer: "p" as ProposerId };

function stored(payload: string | undefined, marks?: TransactionState, more: Partial<Envelope> = {}): Uint8Array {
  const version = payload === undefined ? 0 : 3;
  const content = { ballot, version, payload: payload === undefined ? undefined : encodeText(payload) };
  return encodeEnvelope({
    ...emptyEnvelope,
    ...content,
    ...more,
    ...(marks === undefined ? {} : { transactionState: marks }),
  });
}

const heldBy = (transaction: string): TransactionState => ({
  lock: { transaction, primaryKey: "a", attempt: 0 },
  commitRecord: undefined,
});
const noted = (transaction: string, secondaryUpdates: readonly SecondaryUpdate[]): TransactionState => ({
  lock: undefined,
  commitRecord: { transaction, secondaryUpdates },
});

describe("BackupResolver", () => {
  it("returns a key's payload, version and tag, and omits deleted keys", () => {
    const settling = new Settling();
    expect(settling.settle("a", stored("1"))).toEqual({ key: "a", payload: encodeText("1"), version: 3 });
    expect(settling.settle("b", stored("2", undefined, { tag: "t" }))).toMatchObject({ tag: "t" });
    expect(settling.settle("c", stored(undefined))).toBeUndefined();
  });

  it("uses the version that a group commit assigned to a key that is still locked", () => {
    const settling = new Settling();
    const write = { payload: encodeText("new"), assigned: { ballot, index: 4, version: 7 } };
    settling.settle("a", stored("home", noted("t", [{ key: "b", write }])));
    expect(settling.settle("b", stored("old", heldBy("t")))).toEqual({ key: "b", payload: write.payload, version: 7 });
  });

  it("applies a committed transaction's writes and deletes to locked keys, and keeps keys that it only read", () => {
    const settling = new Settling();
    const write = (text: string) => ({ payload: encodeText(text) });
    const rest = [
      { key: "b", write: write("new") },
      { key: "c", write: { payload: undefined } },
      { key: "d", write: undefined },
      { key: "e", write: write("new") },
      { key: "f", write: write("new") },
    ];
    expect(settling.settle("a", stored("home", noted("t", rest)))).toMatchObject({ payload: encodeText("home") });
    expect(settling.settle("b", stored("old", heldBy("t")))).toEqual({
      key: "b",
      payload: encodeText("new"),
      version: 4,
    });
    expect(settling.settle("c", stored("old", heldBy("t")))).toBeUndefined();
    expect(settling.settle("d", stored("read", heldBy("t")))).toMatchObject({
      payload: encodeText("read"),
      version: 3,
    });
    // This key did not exist before the transaction.
    expect(settling.settle("e", stored(undefined, heldBy("t")))).toMatchObject({
      payload: encodeText("new"),
      version: 1,
    });
    // This key was already unlocked, and has been overwritten since.
    expect(settling.settle("f", stored("later"))).toMatchObject({ payload: encodeText("later") });
    expect(settling.undecided).toBe(0);
  });

  it("discards the locks of a transaction that has no commit record", () => {
    const settling = new Settling();
    expect(settling.settle("a", stored("1", heldBy("t")))).toMatchObject({ payload: encodeText("1") });
    expect(settling.settle("b", stored("2", heldBy("t")))).toMatchObject({ payload: encodeText("2") });
    expect(settling.settle("c", stored(undefined, heldBy("t")))).toBeUndefined();
    expect(settling.undecided).toBe(3);
  });
});
