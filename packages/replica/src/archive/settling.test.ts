import type { ProposerId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { type Envelope, emptyEnvelope, encodeEnvelope } from "../content/envelope.ts";
import type { Finish, Marks } from "../content/marks.ts";
import { encodeText } from "../content/text.ts";
import { Settling } from "./settling.ts";

const ballot = { epoch: 1, counter: 1, proposer: "p" as ProposerId };

function stored(payload: string | undefined, marks?: Marks, more: Partial<Envelope> = {}): Uint8Array {
  const version = payload === undefined ? 0 : 3;
  const content = { ballot, version, payload: payload === undefined ? undefined : encodeText(payload) };
  return encodeEnvelope({ ...emptyEnvelope, ...content, ...more, ...(marks === undefined ? {} : { marks }) });
}

const heldBy = (transaction: string): Marks => ({ hold: { transaction, home: "a", attempt: 0 }, note: undefined });
const noted = (transaction: string, rest: readonly Finish[]): Marks => ({
  hold: undefined,
  note: { transaction, rest },
});

describe("what is kept of registers", () => {
  it("is the content, with its version and tag, and nothing of a deleted key", () => {
    const settling = new Settling();
    expect(settling.settle("a", stored("1"))).toEqual({ key: "a", payload: encodeText("1"), version: 3 });
    expect(settling.settle("b", stored("2", undefined, { tag: "t" }))).toMatchObject({ tag: "t" });
    expect(settling.settle("c", stored(undefined))).toBeUndefined();
  });

  it("has the version that a group assigned to a key that is still locked", () => {
    const settling = new Settling();
    const write = { payload: encodeText("new"), assigned: { ballot, index: 4, version: 7 } };
    settling.settle("a", stored("home", noted("t", [{ key: "b", write }])));
    expect(settling.settle("b", stored("old", heldBy("t")))).toEqual({ key: "b", payload: write.payload, version: 7 });
  });

  it("has a decided transaction as a whole: what it wrote, deleted and only read, in keys that still wait for it", () => {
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
    // It was not there before.
    expect(settling.settle("e", stored(undefined, heldBy("t")))).toMatchObject({
      payload: encodeText("new"),
      version: 1,
    });
    // It is finished, and was written again since.
    expect(settling.settle("f", stored("later"))).toMatchObject({ payload: encodeText("later") });
    expect(settling.undecided).toBe(0);
  });

  it("has nothing of a transaction that was not decided", () => {
    const settling = new Settling();
    expect(settling.settle("a", stored("1", heldBy("t")))).toMatchObject({ payload: encodeText("1") });
    expect(settling.settle("b", stored("2", heldBy("t")))).toMatchObject({ payload: encodeText("2") });
    expect(settling.settle("c", stored(undefined, heldBy("t")))).toBeUndefined();
    expect(settling.undecided).toBe(3);
  });
});
