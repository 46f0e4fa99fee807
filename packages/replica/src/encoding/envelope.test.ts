import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import {
  type Envelope,
  absentEnvelope,
  currentOf,
  decodeContent,
  decodeEnvelope,
  emptyEnvelope,
  encodeEnvelope,
  hasTransactionState,
  isTombstone,
  originsMax,
  checkIfApplied,
  recordApplied,
} from "./envelope.ts";

const origin = "origin-a" as ProposerId;
const ballot = (counter: number, epoch = 1): Ballot => ({ epoch, counter, proposer: "p" as ProposerId });
const envelopeWithEntry = (number: number, counter: number): Envelope =>
  recordApplied(
    { ...emptyEnvelope, ballot: ballot(counter), payload: new Uint8Array([7]), version: 1 },
    {
      origin,
      number,
      ballot: ballot(counter),
    },
  );

describe("R17: detecting whether an in-doubt operation was applied", () => {
  const suspect = { origin, number: 5, lowerBound: ballot(10) };
  const checkPresence = (envelope: Envelope) => checkIfApplied(suspect, envelope);

  it("reports it as applied if the register records the same or a higher operation number for its process", () => {
    expect(checkPresence(envelopeWithEntry(5, 12))).toEqual({ kind: "in", ballot: ballot(12) });
    expect(checkPresence(envelopeWithEntry(6, 13))).toEqual({ kind: "in", ballot: ballot(13) });
  });

  it("reports it as not applied if the register records a lower operation number for its process", () => {
    expect(checkPresence(envelopeWithEntry(4, 12))).toEqual({ kind: "not-in" });
  });

  it("reports it as not applied if it has no deduplication entry, and none that could be its own was evicted", () => {
    expect(checkPresence({ ...emptyEnvelope, forgotten: ballot(10) })).toEqual({ kind: "not-in" });
    expect(checkPresence({ ...emptyEnvelope, forgotten: zeroBallot })).toEqual({ kind: "not-in" });
  });

  it("reports unknown if an evicted deduplication entry could have been its own", () => {
    expect(checkPresence({ ...emptyEnvelope, forgotten: ballot(11) })).toEqual({ kind: "unknown" });
  });

  it.each([
    ["the same epoch and a floor at the lower bound", 1, ballot(10), "not-in"],
    ["the same epoch and a floor above the lower bound", 1, ballot(11), "unknown"],
    ["the next epoch and no floor", 2, zeroBallot, "not-in"],
    ["the next epoch and a floor above the lower bound", 2, ballot(11), "unknown"],
    ["a later epoch", 3, zeroBallot, "unknown"],
  ])("decides from the epoch and promise floor if the register is absent: %s", (_, epoch, floor, expected) => {
    expect(checkIfApplied(suspect, absentEnvelope({ floor, epoch })).kind).toBe(expected);
  });

  it("evicts the deduplication entries with the lowest ballots, and records the highest evicted ballot", () => {
    let envelope = emptyEnvelope;
    for (let index = 1; index <= originsMax + 2; index++) {
      envelope = recordApplied(envelope, { origin: `o${index}` as ProposerId, number: 1, ballot: ballot(index) });
    }
    expect(envelope.entries.map((entry) => entry.origin)).toHaveLength(originsMax);
    expect(envelope.entries.some((entry) => entry.origin === "o1" || entry.origin === "o2")).toBe(false);
    expect(envelope.forgotten).toEqual(ballot(2));
  });

  it("throws if one process's operations are recorded out of order", () => {
    expect(() => recordApplied(envelopeWithEntry(5, 12), { origin, number: 5, ballot: ballot(13) })).toThrow(
      /sequence order/,
    );
  });
});

describe("the encoding of a register's value", () => {
  it("round-trips values, tombstones and deduplication entries", () => {
    const live: Envelope = { ...envelopeWithEntry(5, 12), index: 3, forgotten: ballot(2) };
    const tombstone: Envelope = { ...live, payload: undefined, version: 0 };
    for (const envelope of [live, tombstone, emptyEnvelope]) {
      expect(decodeEnvelope(encodeEnvelope(envelope))).toEqual(envelope);
    }
  });

  it("round-trips locks and commit records, and does not treat such a register as a tombstone (R23)", () => {
    const lock = { transaction: "p.7", primaryKey: "a", attempt: 2 };
    const payload = Uint8Array.of(1, 2);
    const secondaryUpdates = [
      { key: "b", write: { payload } },
      { key: "c", write: { payload: undefined } },
      { key: "d", write: undefined },
    ];
    const commitRecord = { transaction: "p.6", secondaryUpdates };
    const deleted: Envelope = { ...envelopeWithEntry(5, 12), payload: undefined, version: 0 };
    for (const transactionState of [
      { lock, commitRecord: undefined },
      { lock: undefined, commitRecord },
      { lock, commitRecord },
    ]) {
      const bytes = encodeEnvelope({ ...deleted, transactionState });
      expect(decodeEnvelope(bytes)).toEqual({ ...deleted, transactionState });
      expect(decodeContent(bytes).transactionState).toEqual(transactionState);
      expect([hasTransactionState(bytes), isTombstone(bytes)]).toEqual([true, false]);
    }
    expect([hasTransactionState(encodeEnvelope(deleted)), isTombstone(encodeEnvelope(deleted))]).toEqual([false, true]);
  });

  it("round-trips a metadata tag, with or without transaction state", () => {
    const live: Envelope = { ...envelopeWithEntry(5, 12), index: 3, tag: "a lease" };
    const secondaryUpdates = [{ key: "b", write: { payload: Uint8Array.of(1), tag: "another" } }];
    const transactionState = { lock: undefined, commitRecord: { transaction: "p.6", secondaryUpdates } };
    for (const envelope of [live, { ...live, transactionState }]) {
      const bytes = encodeEnvelope(envelope);
      expect(decodeEnvelope(bytes)).toEqual(envelope);
      expect(decodeContent(bytes)).toMatchObject({ tag: "a lease", version: 1 });
      expect([hasTransactionState(bytes), isTombstone(bytes)]).toEqual(["transactionState" in envelope, false]);
    }
  });

  it("encodes a repeated process id only once", () => {
    const process = "a-process-with-a-long-id" as ProposerId;
    const ballotAt = (counter: number): Ballot => ({ epoch: 1, counter, proposer: process });
    const written: Envelope = { ...emptyEnvelope, ballot: ballotAt(9), version: 1, payload: Uint8Array.of(7) };
    const envelope = recordApplied(written, { origin: process, number: 3, ballot: ballotAt(9) });
    const text = Buffer.from(encodeEnvelope(envelope)).toString("latin1");
    expect(text.split(process)).toHaveLength(2);
    expect(decodeEnvelope(encodeEnvelope(envelope))).toEqual(envelope);
  });

  it("decodes the content without the deduplication entries", () => {
    const live: Envelope = { ...envelopeWithEntry(5, 12), index: 3 };
    const { entries: _, forgotten: __, ...content } = live;
    expect(decodeContent(encodeEnvelope(live))).toEqual(content);
    expect(() => decodeContent(Uint8Array.of(1, 0, 0))).toThrow("value envelope format must be between 2 and 9, got 1");
  });

  it("recognizes a tombstone from its first bytes", () => {
    const live: Envelope = { ...envelopeWithEntry(5, 12), index: 300, version: 200 };
    expect(isTombstone(encodeEnvelope(live))).toBe(false);
    expect(isTombstone(encodeEnvelope({ ...live, payload: new Uint8Array() }))).toBe(false);
    expect(isTombstone(encodeEnvelope({ ...live, payload: undefined, version: 0 }))).toBe(true);
    expect(isTombstone(encodeEnvelope(emptyEnvelope))).toBe(true);
    for (const bytes of [[], [2], [1, 0, 0, 0, 0, 0, 0, 0], [2, 0, 0, 0, 200, 1]]) {
      expect(isTombstone(Uint8Array.from(bytes))).toBe(false);
    }
  });

  it("rejects a truncated record and one with trailing bytes", () => {
    const bytes = encodeEnvelope(envelopeWithEntry(5, 12));
    for (let length = 0; length < bytes.length; length++) {
      expect(() => decodeEnvelope(bytes.slice(0, length))).toThrow();
    }
    expect(() => decodeEnvelope(new Uint8Array([...bytes, 0]))).toThrow();
  });

  it("never exposes a tombstone's revision", () => {
    expect(currentOf({ ...envelopeWithEntry(5, 12), payload: undefined })).toBeUndefined();
  });
});
