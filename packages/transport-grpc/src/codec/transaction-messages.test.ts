import { type PeerMessage, services } from "@quorate/protos/contract";
import type { Ballot, Message, ProposerId } from "@quorate/replica";
import { isRequestBody } from "@quorate/replica/internal";
import { frameWith, weightOf } from "@quorate/replica/testing";
import { describe, expect, it } from "vitest";
import { decodeFrame } from "./decode.ts";
import { encodeFrame } from "./encode.ts";

type Body = Message["body"];

const process = "0123456789abcdef" as ProposerId;
const ballot: Ballot = { epoch: 2 ** 53 - 1, counter: 2 ** 52 - 1, proposer: process };
const next: Ballot = { ...ballot, counter: 2 ** 52 };
const value = new Uint8Array(200);

function messageOf(body: Body): Message {
  return isRequestBody(body) ? { kind: "question", attempt: 1, body } : { kind: "answer", attempt: 1, process, body };
}

function encodeBody(body: Body): Buffer {
  return encodeFrame(frameWith([messageOf(body)]));
}

function promiseForOneTransaction(keyCount: number): Body {
  const keys = Array.from({ length: keyCount }, (_, index) => `key-${1_000 + index}`);
  // Equal records are encoded once even if they are separate objects.
  const reports = keys.map(() => ({
    accepted: ballot,
    value: Uint8Array.of(1),
    record: { id: "t", keys, isCommitted: false },
  }));
  return { kind: "promisedAll", reports, floor: ballot };
}

describe("encoding transaction messages", () => {
  it("encodes a promise in a size that is linear in the number of keys", () => {
    const [small, large] = [encodeBody(promiseForOneTransaction(100)), encodeBody(promiseForOneTransaction(1_000))];
    expect(large.length).toBeLessThan(10 * small.length);
  });

  it("decodes the reports of one transaction with a shared record", () => {
    const body = decodeFrame(encodeBody(promiseForOneTransaction(3))).messages[0]?.body;
    const records = body?.kind === "promisedAll" ? body.reports.map(({ record }) => record) : [];
    expect(records).toHaveLength(3);
    expect([...new Set(records)]).toEqual([
      { id: "t", keys: ["key-1000", "key-1001", "key-1002"], isCommitted: false },
    ]);
  });

  it.each([{ epoch: 1 }, { proposer: "other" as ProposerId }])("throws if one ballot differs by %j", (difference) => {
    const commit = { kind: "commit", id: "t", keys: ["a", "b"], ballots: [ballot, ballot], next } as const;
    const message = "same epoch and proposer";
    expect(() => encodeBody({ ...commit, ballots: [ballot, { ...ballot, ...difference }] })).toThrow(message);
    expect(() => encodeBody({ ...commit, next: { ...next, ...difference } })).toThrow(message);
  });

  // The worst case: the largest numbers, three bytes per character, and a separate process and record for each key.
  const keys = Array.from({ length: 500 }, (_, index) => String.fromCodePoint(0x4e00 + index).repeat(50));
  const values = keys.map(() => value);
  const rows = keys.map((key, index) => {
    const proposer = String(index).padStart(16, "0") as ProposerId;
    return { id: `${proposer}.${Number.MAX_SAFE_INTEGER}`, keys: [key], accepted: { ...ballot, proposer } };
  });
  const commit = { id: `${process}.${Number.MAX_SAFE_INTEGER}`, keys, ballots: keys.map(() => ballot), next };
  const copies = { keys, ballots: commit.ballots, values };
  const record = { id: commit.id, keys, isCommitted: true };
  const largeBodies: readonly Body[] = [
    { kind: "prepareAll", keys, ballot, transaction: commit.id },
    { kind: "acceptAll", ...commit, values, previous: values },
    {
      kind: "acceptIf",
      accept: { kind: "acceptAll", ...commit, values, previous: values },
      conditions: rows.map(({ accepted }) => ({ base: accepted, needsMark: true })),
    },
    { kind: "commit", ...commit },
    { kind: "forget", ids: rows.map(({ id }) => id) },
    { kind: "promised", accepted: ballot, value, floor: ballot, record },
    {
      kind: "promisedAll",
      reports: rows.map(({ accepted, ...row }) => ({
        accepted,
        value,
        record: { ...row, isCommitted: false },
        previous: value,
      })),
      floor: ballot,
    },
    {
      kind: "recordPage",
      records: rows.map(({ accepted, ...row }) => ({ ...row, ballots: [accepted], previous: [value] })),
      isLast: true,
    },
    { kind: "fetched", copies, recorded: keys },
    { kind: "scanned", page: { ...copies, end: undefined, total: 500, recorded: keys } },
  ];

  it.each(largeBodies)("encodes a large $kind message within its estimated size", (body) => {
    const bytes = encodeBody(body).length - encodeFrame(frameWith([])).length;
    expect(bytes).toBeLessThanOrEqual(weightOf(messageOf(body)));
  });
});

describe("decoding a malformed transaction message", () => {
  const decode = (message: PeerMessage) =>
    decodeFrame(services.Peer.Exchange.requestSerialize({ processes: ["p"], messages: [message] }));
  const one = Buffer.of(1);
  const drawn = { epoch: 1, counter: 1, proposer: 1 };
  const commit = { id: "t", epoch: 1, proposer: 1, next: 3, keys: ["a", "b"], counters: [1, 2] };
  const proposal = { ...commit, values: [one, one], previous: [one, one] };
  const summary = { id: "t", keys: ["a", "b"] };

  const prepareAll = (own: object): PeerMessage => ({ prepareAll: { keys: ["a"], ballot: drawn, ...own } });
  const acceptAll = (own: object): PeerMessage => ({ acceptAll: { ...proposal, ...own } });
  const acceptIf = (own: object): PeerMessage => ({ acceptIf: { acceptAll: proposal, conditions: [{}, {}], ...own } });
  const acceptKeyIf = (own: object): PeerMessage => ({
    acceptIf: { accept: { key: "a", ballot: drawn, next: 2, ...own }, conditions: [{ base: {} }] },
  });
  const commitWith = (own: object): PeerMessage => ({ commit: { ...commit, ...own } });
  const page = (own: object): PeerMessage => ({ recordPage: { records: [{ ...proposal, ...own }] } });
  const promised = (own: object): PeerMessage => ({
    promised: { accepted: drawn, value: one, floor: {}, record: { ...summary, ...own } },
  });
  const report = (own: object, records: object[] = [summary]): PeerMessage => ({
    promisedAll: { records, reports: [{ ...drawn, value: one, record: 1, previous: one, ...own }], floor: {} },
  });

  it("accepts the test messages without their defects", () => {
    for (const build of [prepareAll, acceptAll, acceptIf, acceptKeyIf, commitWith, page, promised, report])
      expect(decode(build({})).messages).toHaveLength(1);
  });

  it.each<readonly [fault: string, message: PeerMessage, error: string]>([
    ["a prepare without keys", prepareAll({ keys: [] }), "at least one key"],
    ["a prepare without a ballot", prepareAll({ ballot: null }), 'field "ballot"'],
    ["a prepare with the zero ballot", prepareAll({ ballot: {} }), "counter above 0"],
    ["a recovery with an empty id", prepareAll({ transaction: "" }), "id must not be empty"],
    ["a proposal without an id", acceptAll({ id: "" }), "id must not be empty"],
    ["a proposal with an empty key", acceptAll({ keys: ["a", ""] }), "no empty key"],
    ["a proposal with too few ballots", acceptAll({ counters: [1] }), "has 1 entries"],
    ["a proposal with too few values", acceptAll({ values: [one] }), "has 1 entries"],
    ["an unmarked proposal without previous values", acceptAll({ previous: [] }), "has 0 entries"],
    ["a committed proposal with previous values", acceptAll({ committed: true }), "no previous values"],
    ["a proposal with the counter 0", acceptAll({ counters: [1, 0] }), "counter above 0"],
    ["a proposal without a proposer", acceptAll({ proposer: 0 }), "must have a proposer"],
    ["a proposal with an epoch above the safe integers", acceptAll({ epoch: 2 ** 53 }), "above 2^53 - 1"],
    ["a proposal whose next ballot is one of its ballots", acceptAll({ next: 2 }), "above all ballots"],
    ["a next counter above 2^52", acceptAll({ next: 2 ** 52 + 1 }), "out of range"],
    ["a conditional accept without a proposal", { acceptIf: { conditions: [{}] } }, 'field "proposal"'],
    ["a conditional accept with too few conditions", acceptIf({ conditions: [{}] }), "has 1 entries"],
    ["a mark without a base", acceptIf({ conditions: [{}, { needsMark: true }] }), 'field "base"'],
    ["a conditional accept without a ballot", acceptKeyIf({ ballot: null }), 'field "ballot"'],
    ["a conditional accept whose next ballot is its own", acceptKeyIf({ next: 1 }), "must be above"],
    ["a commit without a next ballot", commitWith({ next: 0 }), "above all ballots"],
    ["a commit with too many ballots", commitWith({ counters: [1, 1, 1] }), "has 3 entries"],
    ["a record without keys", promised({ keys: [] }), "at least one key"],
    ["a record with a duplicate key", promised({ keys: ["a", "a"] }), "distinct keys"],
    ["a record with a reserved key", promised({ keys: ["\u0000configuration"] }), "none of them reserved"],
    ["a record for an absent key", { promised: { accepted: {}, floor: {}, record: summary } }, 'field "value"'],
    ["a promise without a floor", { promisedAll: {} }, 'field "floor"'],
    ["a report with a record and no value", report({ value: undefined }), 'field "value"'],
    ["a reported value without a ballot", report({ epoch: 0, counter: 0, proposer: 0 }), "an accepted ballot"],
    ["a reported counter above 2^52", report({ counter: 2 ** 52 + 1 }), "out of range"],
    ["a report with an unknown record", report({ record: 2 }), "record index 2"],
    ["a previous value without a record", report({ record: 0 }), "requires a record"],
    ["a previous value with a committed record", report({}, [{ ...summary, committed: true }]), "requires a record"],
    ["two records with the same id", report({}, [summary, summary]), "same transaction id"],
    ["a stored record with a duplicate key", page({ keys: ["a", "a"] }), "distinct keys"],
    ["a stored record with too few previous values", page({ previous: [one] }), "has 1 entries"],
    ["an empty page that is not the last", { recordPage: {} }, "only the last page"],
    ["an offset above the safe integers", { records: { offset: 2 ** 53 } }, "above 2^53 - 1"],
  ])("rejects %s", (_, message, error) => {
    expect(() => decode(message)).toThrow(error);
  });
});
