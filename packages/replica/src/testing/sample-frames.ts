import {
  type ConfigurationId,
  type Copies,
  type ConfigurationEntry,
  type Member,
  type NodeId,
  type Phase,
  type ProbeResponse,
  abortJoint,
  enterJoint,
  failOver,
  initialConfiguration,
  leaveJoint,
} from "@quorate/membership";
import { withSnapshot } from "@quorate/membership/internal";
import {
  type Ballot,
  type ProposerId,
  type RecordSummary,
  type StoreId,
  counterLimit,
  zeroBallot,
} from "@quorate/synod";
import type { ResponseBody, Frame, Message, RequestBody, Rejection } from "../api/frame.ts";
import type { ReplicationLag } from "../api/replication-lag.ts";

/** For each kind, a body with every field set, followed by variants with missing or empty fields. */
type Samples<Body extends { readonly kind: string }> = {
  readonly [Kind in Body["kind"]]: readonly [
    Extract<Body, { readonly kind: Kind }>,
    ...Extract<Body, { readonly kind: Kind }>[],
  ];
};

type Announcement = Extract<RequestBody, { readonly kind: "announce" }>;

const process = "0123456789abcdef" as ProposerId;
const other = "fedcba9876543210" as ProposerId;
const ballot: Ballot = { epoch: 3, counter: 7, proposer: process };
const highBallot: Ballot = { epoch: 4_294_967_297, counter: counterLimit, proposer: other };
const value: Uint8Array = Uint8Array.from({ length: 256 }, (_, index) => index);
const empty = new Uint8Array(0);
// Includes a key with multi-byte characters and a surrogate pair, and a reserved key.
const keys = ["plain", "grüße/中文/🚀", "\u0000configuration", " "] as const;

const members = ["n1", "n2", "n3"].map((name, index): Member => {
  const address = `http://127.0.0.1:${4270 + index}`;
  return { node: name as NodeId, store: `store-${name}` as StoreId, address };
});
const first = initialConfiguration(members[0] as Member, "id-1" as ConfigurationId);
const joint = enterJoint(first, members.slice(1), "id-2" as ConfigurationId, { id: "resize", digest: "1a" });
const aborted = abortJoint(joint, "id-3" as ConfigurationId, { cause: "UNSAFE", detail: "because n3 is slow" });
const ofFirstLevel = initialConfiguration(members[0] as Member, "id-1" as ConfigurationId, 1);
const withWitness = members.map((member, index): Member => (index === 2 ? { ...member, role: "witness" } : member));
const pair = leaveJoint(enterJoint(first, withWitness, "id-2" as ConfigurationId), "id-3" as ConfigurationId);
const degraded = failOver(pair, members[0]?.store as StoreId, "id-4" as ConfigurationId);
const withRoles = [pair, degraded, enterJoint(degraded, withWitness, "id-5" as ConfigurationId)];
const links: readonly ConfigurationEntry[] = [
  { configuration: first, ballot },
  { configuration: joint, ballot: highBallot },
  { configuration: withSnapshot(first, [first.members[0]?.store as StoreId], "id-3" as ConfigurationId), ballot },
];

const copies: Copies = { keys: [keys[0], keys[1]], ballots: [ballot, highBallot], values: [value, empty] };

const digest = { ...copies, values: undefined };
const noCopies: Copies = { keys: [], ballots: [], values: [] };

function buildAnnouncement(phase: Phase): Announcement {
  const target = members.map(({ node }) => node);
  return { kind: "announce", progress: { phase, epoch: 2, keysDone: 10, keysTotal: 10_000, bytesDone: 1_440, target } };
}

const announcements: { readonly [Key in Phase]: Announcement } = {
  PROBING: buildAnnouncement("PROBING"),
  JOINT: buildAnnouncement("JOINT"),
  CATCH_UP: buildAnnouncement("CATCH_UP"),
  COMMITTING: buildAnnouncement("COMMITTING"),
  ADOPTING: buildAnnouncement("ADOPTING"),
  DONE: buildAnnouncement("DONE"),
  ABORTED: buildAnnouncement("ABORTED"),
};

const behind: ReplicationLag = { isBehind: true, missing: Number.MAX_SAFE_INTEGER, comparedMs: undefined };
const upToDate: ReplicationLag = { isBehind: false, missing: 0, comparedMs: 60_000 };

const id = `${process}.1`;
const transaction = { id, keys: [keys[0], keys[1]], ballots: [ballot, { ...ballot, counter: 300 }] };
const highTransaction = { id: `${other}.2`, keys: [keys[3]], ballots: [{ ...highBallot, counter: counterLimit - 1 }] };
const next: Ballot = { ...ballot, counter: 301 };
const unmarkedRecord: RecordSummary = { id, keys: transaction.keys, isCommitted: false };
const committedRecord: RecordSummary = { id: highTransaction.id, keys: highTransaction.keys, isCommitted: true };

const requests: Samples<RequestBody> = {
  compare: [
    { kind: "compare", after: undefined, end: undefined, digest: 0, standing: upToDate },
    { kind: "compare", after: keys[0], end: keys[2], digest: Number.MAX_SAFE_INTEGER, standing: behind },
  ],
  fetch: [
    { kind: "fetch", keys },
    { kind: "fetch", keys, bytesMax: 32_768 },
    { kind: "fetch", keys: [] },
  ],
  follow: [
    { kind: "follow", from: keys[0], end: keys[2], number: Number.MAX_SAFE_INTEGER },
    { kind: "follow", from: "", end: undefined, number: 0 },
  ],
  prepare: [{ kind: "prepare", key: keys[1], ballot }],
  accept: [
    { kind: "accept", key: keys[0], ballot, value, next: { ...ballot, counter: ballot.counter + 1 } },
    { kind: "accept", key: keys[2], ballot: highBallot, value: empty, next: undefined },
  ],
  read: [{ kind: "read", key: keys[2] }],
  confirm: [
    { kind: "confirm", key: keys[1], ballot },
    { kind: "confirm", key: keys[2], ballot: highBallot },
    { kind: "confirm", key: keys[1], ballot: highBallot, omitsValue: true },
  ],
  collect: [{ kind: "collect", key: keys[1], ballot: highBallot }],
  list: [
    { kind: "list", after: keys[1] },
    { kind: "list", after: "" },
    { kind: "list", after: undefined },
  ],
  scan: [
    { kind: "scan", after: keys[1], values: true },
    { kind: "scan", after: undefined, values: false, entriesMax: 100 },
    { kind: "scan", after: keys[1], values: true, entriesMax: 128, isPassing: true },
    { kind: "scan", after: keys[1], values: false, entriesMax: 128, bytesMax: 32_768, isPassing: true },
    { kind: "scan", after: keys[0], values: false, entriesMax: 1, end: keys[2], sum: 2 ** 52 - 1 },
  ],
  fill: [
    { kind: "fill", copies },
    { kind: "fill", copies: noCopies },
  ],
  install: [
    { kind: "install", link: { configuration: first, ballot } },
    { kind: "install", link: { configuration: joint, ballot: highBallot } },
    { kind: "install", link: { configuration: aborted, ballot } },
  ],
  announce: [announcements.PROBING, ...Object.values(announcements)],
  adopt: [
    { kind: "adopt", links },
    { kind: "adopt", links: [] },
    { kind: "adopt", links: withRoles.map((configuration) => ({ configuration, ballot })) },
    { kind: "adopt", links: [{ configuration: ofFirstLevel, ballot }] },
  ],
  probe: [{ kind: "probe" }],
  note: [{ kind: "note", level: 2 }],
  meet: [{ kind: "meet" }],
  cut: [
    { kind: "cut", epoch: 3, after: undefined, end: undefined, entriesMax: 1, sum: undefined },
    { kind: "cut", epoch: 2 ** 33, after: keys[2], end: keys[1], entriesMax: 1_000, sum: 2 ** 52 - 1 },
  ],
  release: [{ kind: "release", epoch: 2 ** 33 }],
  forward: [
    {
      kind: "forward",
      key: keys[1],
      birth: ballot,
      operations: [
        { number: 7, command: value },
        { number: 0, command: undefined },
        { number: 2 ** 53 - 1, command: empty },
      ],
    },
    { kind: "forward", key: keys[0], birth: highBallot, operations: [] },
  ],
  relay: [
    { kind: "relay", process: ballot.proposer, sequence: 2 ** 53 - 1, timeoutMs: 4_999.5, request: value },
    { kind: "relay", process: highBallot.proposer, sequence: 1, timeoutMs: 0, request: empty },
  ],
  reserve: [
    { kind: "reserve", token: "token", list: ["n1=http://a:1", "n2=http://b:2"], former: "store-n1" as StoreId },
  ],
  prepareAll: [
    { kind: "prepareAll", keys: transaction.keys, ballot, transaction: id },
    { kind: "prepareAll", keys: [keys[3]], ballot: highBallot, transaction: undefined },
  ],
  acceptAll: [
    { kind: "acceptAll", ...transaction, values: [value, empty], previous: [empty, value], next },
    { kind: "acceptAll", ...highTransaction, values: [empty], previous: [empty], next: highBallot },
    { kind: "acceptAll", ...highTransaction, values: [empty], previous: undefined, next: highBallot },
  ],
  acceptIf: [
    {
      kind: "acceptIf",
      accept: { kind: "acceptAll", ...transaction, values: [value, empty], previous: [empty, value], next },
      conditions: [undefined, { base: highBallot, needsMark: true }],
    },
    {
      kind: "acceptIf",
      accept: { kind: "accept", key: keys[1], ballot, value, next },
      conditions: [{ base: zeroBallot, needsMark: false }],
    },
    {
      kind: "acceptIf",
      accept: { kind: "accept", key: keys[3], ballot: highBallot, value: empty, next: undefined },
      conditions: [{ base: ballot, needsMark: false }],
    },
  ],
  commit: [
    { kind: "commit", ...transaction, next },
    { kind: "commit", ...highTransaction, next: highBallot },
  ],
  forget: [
    { kind: "forget", ids: [id, highTransaction.id] },
    { kind: "forget", ids: [] },
  ],
  pause: [
    { kind: "pause", process, id: 2 ** 33, from: keys[0], end: keys[2], ttlMs: 30, shouldPassOn: true },
    { kind: "pause", process, id: 1, from: "", end: undefined, ttlMs: 0, shouldPassOn: false },
  ],
  view: [
    { kind: "view", list: "0123456789abcdef01234567", from: keys[0], end: keys[2], entriesMax: 1_000 },
    { kind: "view", list: "0123456789abcdef01234567", from: "", end: undefined, entriesMax: 0 },
  ],
  ticket: [
    { kind: "ticket", ticket: ballot, keyHashes: [0, 7, 2 ** 32 - 1], ttlMs: 30 },
    { kind: "ticket", ticket: highBallot, keyHashes: [], ttlMs: 0 },
  ],
  records: [
    { kind: "records", epoch: 2 ** 33, offset: Number.MAX_SAFE_INTEGER },
    { kind: "records", epoch: 3, offset: 0 },
  ],
};

const probed: ProbeResponse = {
  node: "n1" as NodeId,
  store: "store-n1" as StoreId,
  stage: "blank",
  cluster: undefined,
  version: 1,
};
const cluster = "cluster-1";

/** A sample for every rejection reason. */
const refusals: { readonly [Why in Rejection["why"]]: Extract<ResponseBody, { readonly kind: "refused" }> } = {
  stale: { kind: "refused", why: "stale", links },
  behind: { kind: "refused", why: "behind", epoch: 2 },
  "wrong-cluster": { kind: "refused", why: "wrong-cluster", detail: "cluster-2" },
  "wrong-store": { kind: "refused", why: "wrong-store", detail: "store-n2" },
  "wrong-epoch": { kind: "refused", why: "wrong-epoch", detail: "2" },
  "not-voting": { kind: "refused", why: "not-voting", detail: "" },
  reserved: { kind: "refused", why: "reserved", detail: "token" },
  "absurd-counter": { kind: "refused", why: "absurd-counter", detail: "9007199254740991" },
  "unknown-message": { kind: "refused", why: "unknown-message", detail: "4" },
};

const answers: Samples<ResponseBody> = {
  same: [
    { kind: "same", standing: upToDate },
    { kind: "same", standing: behind },
  ],
  differs: [
    { kind: "differs", page: { ...digest, end: keys[3], total: 7 }, standing: upToDate },
    { kind: "differs", page: { keys: [], ballots: [], values: undefined, end: undefined, total: 0 }, standing: behind },
  ],
  fetched: [
    { kind: "fetched", copies, recorded: [keys[3]] },
    { kind: "fetched", copies },
    { kind: "fetched", copies: noCopies, recorded: [keys[0], keys[1]] },
    { kind: "fetched", copies: noCopies },
  ],
  told: [
    { kind: "told", number: 7, after: 0, upTo: Number.MAX_SAFE_INTEGER, keys: copies.keys, ballots: copies.ballots },
    { kind: "told", number: 0, after: 12, upTo: 12, keys: [], ballots: [] },
  ],
  promisedAll: [
    {
      kind: "promisedAll",
      reports: [
        { accepted: ballot, value, record: unmarkedRecord, previous: empty },
        { accepted: highBallot, value: undefined },
        { accepted: ballot, value: empty, record: unmarkedRecord, previous: value },
      ],
      floor: highBallot,
    },
    {
      kind: "promisedAll",
      reports: [
        { accepted: zeroBallot, value: undefined },
        { accepted: ballot, value: empty },
        { accepted: highBallot, value, record: committedRecord },
        { accepted: ballot, value, record: unmarkedRecord },
      ],
      floor: zeroBallot,
    },
    { kind: "promisedAll", reports: [], floor: zeroBallot },
  ],
  committed: [{ kind: "committed" }],
  recordPage: [
    {
      kind: "recordPage",
      records: [
        { ...transaction, previous: [value, empty] },
        { ...highTransaction, previous: undefined },
      ],
      isLast: false,
    },
    { kind: "recordPage", records: [], isLast: true },
  ],
  promised: [
    { kind: "promised", accepted: ballot, value, floor: highBallot, record: unmarkedRecord },
    { kind: "promised", accepted: highBallot, value: empty, floor: zeroBallot, record: committedRecord },
    { kind: "promised", accepted: ballot, value, floor: highBallot },
    { kind: "promised", accepted: ballot, value: empty, floor: zeroBallot },
    { kind: "promised", accepted: zeroBallot, value: undefined, floor: zeroBallot },
  ],
  accepted: [
    { kind: "accepted", nextPromised: true },
    { kind: "accepted", nextPromised: false },
  ],
  conflict: [{ kind: "conflict", highest: highBallot }],
  observed: [
    { kind: "observed", accepted: ballot, value },
    { kind: "observed", accepted: ballot, value: empty },
    { kind: "observed", accepted: zeroBallot, value: undefined },
  ],
  confirmed: [{ kind: "confirmed" }, { kind: "confirmed" }],
  collected: [{ kind: "collected" }],
  kept: [{ kind: "kept" }],
  page: [
    { kind: "page", page: { keys, last: false, total: Number.MAX_SAFE_INTEGER } },
    { kind: "page", page: { keys: [], last: true, total: 0 } },
  ],
  scanned: [
    { kind: "scanned", page: { ...copies, end: undefined, total: 2, recorded: [keys[1]] } },
    { kind: "scanned", page: { ...digest, end: keys[3], total: 2, recorded: copies.keys } },
    { kind: "scanned", page: { ...copies, end: undefined, total: 2 } },
    { kind: "scanned", page: { ...digest, sizes: [value.length, empty.length], end: undefined, total: 2 } },
    { kind: "scanned", page: { ...digest, end: keys[3], total: Number.MAX_SAFE_INTEGER } },
    { kind: "scanned", page: { keys: [], ballots: [], values: [], end: "", total: 0 } },
    { kind: "scanned", page: { keys: [], ballots: [], values: undefined, end: undefined, total: 0 } },
    { kind: "scanned", page: { keys: [], ballots: [], values: undefined, end: undefined, total: 9, sum: 2 ** 52 - 1 } },
  ],
  filled: [
    { kind: "filled", refused: [keys[1], keys[0]] },
    { kind: "filled", refused: [] },
  ],
  installed: [{ kind: "installed" }],
  announced: [{ kind: "announced" }],
  noted: [{ kind: "noted", level: 2 }],
  met: [
    { kind: "met", mayBegin: true, isKept: false },
    { kind: "met", mayBegin: false, isKept: true },
  ],
  relayed: [
    { kind: "relayed", response: value },
    { kind: "relayed", response: empty },
    { kind: "relayed", response: undefined },
  ],
  released: [{ kind: "released" }],
  adopted: [
    { kind: "adopted", epoch: 3 },
    { kind: "adopted", epoch: 0 },
  ],
  probed: [
    { kind: "probed", answer: probed },
    { kind: "probed", answer: { ...probed, stage: "member", cluster } },
    { kind: "probed", answer: { ...probed, stage: "retired", cluster } },
    { kind: "probed", answer: { ...probed, level: 2 } },
    { kind: "probed", answer: { ...probed, level: 4, role: "witness" } },
  ],
  attempted: [
    {
      kind: "attempted",
      ballot,
      answers: [
        { output: { kind: "output", output: value }, revision: "3.7.p.0", version: 9 },
        { output: { kind: "output", output: empty }, revision: undefined, version: 0 },
        { output: { kind: "output", output: undefined }, revision: undefined, version: 0 },
        { output: { kind: "too-large", bytes: 2 ** 40 }, revision: "3.7.p.0", version: 9 },
        { output: { kind: "threw", error: "grüße" }, revision: "", version: 1 },
      ],
    },
  ],
  chosen: [
    { kind: "chosen", ballot: highBallot, alone: true },
    { kind: "chosen", ballot, alone: false },
  ],
  declined: [{ kind: "declined" }],
  reserved: [{ kind: "reserved" }],
  refused: [refusals.stale, ...Object.values(refusals)],
};

/** Samples of every kind of peer message, with and without each optional field, for testing a transport's encoding. */
export const sampleMessages: readonly Message[] = [
  ...Object.values(requests).flatMap((bodies: readonly RequestBody[]) =>
    bodies.map((body, index): Message => ({ kind: "question", attempt: index, body })),
  ),
  ...Object.values(answers).flatMap((bodies: readonly ResponseBody[]) =>
    bodies.map((body, index): Message => ({ kind: "answer", attempt: 1e15 + index, process: other, body })),
  ),
];

/** Returns a sample frame that contains `messages`. Tests can use `durable` to number their frames. */
export function frameWith(messages: readonly Message[], durable = 0): Frame {
  return {
    cluster,
    from: { node: "n1", store: "store-n1" as StoreId, process },
    to: "store-n2" as StoreId,
    epoch: 2,
    configuration: "id-2",
    durable,
    seen: [
      { process, durable: Number.MAX_SAFE_INTEGER },
      { process: "an-earlier-process" as ProposerId, durable: 1 },
    ],
    messages,
  };
}

/** A frame from before a cluster exists: a probe of an unknown node. */
export const probeFrame: Frame = {
  ...frameWith([{ kind: "question", attempt: 1, body: { kind: "probe" } }]),
  cluster: "",
  to: "",
  epoch: 0,
  configuration: "",
};
