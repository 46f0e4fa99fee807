import { createSeededRandom } from "../chaos/random.ts";
import { randomRequests } from "./random-cases.ts";
import { type User, leaseTtlMs, valueBytesMax } from "./model.ts";
import type { Comparison, Request, Step, Subject } from "./request.ts";

// Each case runs under names of its own. The runner replaces these placeholders:
//   $a, $b and the prefix $     the case's keys and instance ids
//   $lease                      a lease that exists
//   $keyRevision                the revision of the key $a at the start
//   $stateRevision              the revision of the instance $a at the start

/** A sequence of requests. The model predicts each result and the final state. */
export interface Case {
  /** Whether the key and the instance `$a` exist at the start. */
  readonly exists: boolean;
  readonly user?: User;
  readonly requests: readonly Request[];
}

const stale = "1.1.0123456789abcdef01234567.0";
const key = { key: "$a" };
const instance = { machine: "counter", id: "$a" };
const add = { ...instance, transition: "add", input: 1 };
const put = { kind: "put", key: "$a", value: "new" } as const;
const lease = { lease: "$lease" };
const once = { idempotencyKey: "$once" };

type Write = Extract<Request, { kind: "put" | "delete" | "execute" | "deleteState" }>;

/** The same write as a transaction: its condition is the comparison, and the other branch reads. */
function asTransaction(write: Write): Request {
  const subject: Subject = "key" in write ? { key: write.key } : { machine: write.machine, id: write.id };
  const compare: Comparison[] = [];
  if (write.ifRevision !== undefined) compare.push({ ...subject, revision: write.ifRevision });
  if ("ifAbsent" in write) compare.push({ ...subject, absent: true });
  const { kind, ifRevision: _revision, ifAbsent: _absent, ...fields } = { ifAbsent: undefined, ...write };
  const step = { [kind === "deleteState" ? "delete" : kind]: fields } as unknown as Step;
  // oxlint-disable-next-line unicorn/no-thenable -- `then` is a field of the transaction document.
  return { kind: "txn", compare, then: [{ put: { key: "$b", value: "also" } }, step], else: [{ get: key }] };
}

/**
 * Returns the cases for a write, alone and in a transaction. Each runs without an idempotency key, and with one that is
 * used, replayed, and reused for another write.
 */
function variantsOfWrite(exists: boolean, write: Write): readonly Case[] {
  const other: Write = "key" in write ? { ...write, key: "$c" } : { ...write, id: "$c" };
  const plainAndIdempotent = (first: Request, second: Request): readonly Case[] => [
    { exists, requests: [first] },
    { exists, requests: [first, first, second].map((request) => Object.assign({}, request, once)) },
  ];
  return [...plainAndIdempotent(write, other), ...plainAndIdempotent(asTransaction(write), asTransaction(other))];
}

/** Every combination of initial state, condition and `expiries` for a write. */
function allCombinations(write: Write, expiries: readonly object[] = [{}]): readonly Case[] {
  return [true, false].flatMap((exists) => {
    const conditions: object[] = [{}, { ifRevision: stale }];
    if (exists) conditions.push({ ifRevision: "key" in write ? "$keyRevision" : "$stateRevision" });
    if (write.kind === "put") conditions.push({ ifAbsent: true });
    return conditions.flatMap((condition) =>
      expiries.flatMap((expiry) => variantsOfWrite(exists, { ...write, ...condition, ...expiry })),
    );
  });
}

const invalidWrites: readonly Write[] = [
  { ...put, key: "" },
  { ...put, key: "k".repeat(1_025) },
  { ...put, value: "v".repeat(valueBytesMax + 1) },
  { ...put, ttlMs: 999 },
  { ...put, ttlMs: 24 * 3_600_000 + 1 },
  { ...put, ttlMs: leaseTtlMs, ...lease },
  { ...put, lease: "missing" },
  { kind: "delete", key: "k".repeat(1_025) },
  { kind: "execute", ...add, machine: "missing" },
  { kind: "execute", ...add, transition: "missing" },
  { kind: "execute", ...instance, transition: "reset" },
  { kind: "execute", ...instance, transition: "refuse" },
  { kind: "deleteState", ...instance, machine: "missing" },
];

const writes: readonly Write[] = [
  put,
  { kind: "delete", ...key },
  { kind: "execute", ...add },
  { kind: "deleteState", ...instance },
];

const reads: readonly Request[] = [
  { kind: "get", ...key },
  { kind: "list", prefix: "$" },
  { kind: "list", prefix: "$", reverse: true },
  { kind: "list", prefix: "$", snapshot: true },
  { kind: "list", prefix: "$", reverse: true, snapshot: true },
  { kind: "readState", ...instance },
  { kind: "listStates", machine: "counter", prefix: "$" },
  { kind: "alarms", ...instance },
  { kind: "members" },
];

const leaseRequests: readonly Request[] = [
  { kind: "grantLease", ttlMs: leaseTtlMs },
  { kind: "keepAlive", ...lease },
  { kind: "showLease", ...lease },
  { kind: "listLeases", ...lease },
  { kind: "lock", name: "$a", value: "me", ...lease },
  { kind: "revokeLease", ...lease },
];

const singleRequestCase = (request: Request): Case => ({ exists: true, requests: [request] });
const sequenceCase = (...requests: readonly Request[]): Case => ({ exists: false, requests });

/** The cases for a cluster without authentication, by group. */
export const cases: Readonly<Record<string, readonly Case[]>> = {
  put: allCombinations(put, [{}, { ttlMs: leaseTtlMs }, lease]),
  delete: allCombinations({ kind: "delete", ...key }),
  execute: allCombinations({ kind: "execute", ...add }),
  deleteState: allCombinations({ kind: "deleteState", ...instance }),
  reads: reads.flatMap((read) => [sequenceCase(read), { exists: true, requests: [{ ...put, key: "$b" }, read] }]),
  "leases and locks": [
    ...leaseRequests.map((request) => sequenceCase({ ...put, ...lease }, request)),
    ...leaseRequests.flatMap((request) =>
      request.kind === "lock" ? [] : [sequenceCase({ kind: "revokeLease", ...lease }, request)],
    ),
    // A write replaces the expiry, and a failed condition keeps it.
    ...[{ ttlMs: leaseTtlMs }, lease].flatMap((expiry) =>
      [put, { ...put, ttlMs: leaseTtlMs }, { ...put, ...lease }, { ...put, ifAbsent: true } as const].map((next) =>
        sequenceCase({ ...put, ...expiry }, next),
      ),
    ),
  ],
  // A later write through a transaction or with an idempotency key replaces the TTL. Other requests keep it.
  TTLs: [
    asTransaction(put),
    asTransaction({ ...put, ttlMs: leaseTtlMs }),
    asTransaction({ ...put, ifAbsent: true }),
    { ...put, ...once },
    { ...put, ifRevision: stale },
    { kind: "delete", ...key } as const,
    { kind: "revokeLease", ...lease } as const,
  ].map((next) => sequenceCase({ ...put, ...lease }, { ...put, ttlMs: leaseTtlMs }, next)),
  "sizes up to the limits": randomRequests(createSeededRandom(Number(process.env["SEED"]))).map((requests) =>
    sequenceCase(...requests),
  ),
  "invalid input": [
    ...invalidWrites.flatMap((write) => [write, { ...write, ...once }, asTransaction(write)].map(singleRequestCase)),
    ...writes.flatMap((write) =>
      ["", "k".repeat(256)].map((idempotencyKey) => singleRequestCase({ ...write, idempotencyKey })),
    ),
    singleRequestCase({ kind: "get", key: "k".repeat(1_025) }),
    singleRequestCase({ kind: "readState", ...instance, machine: "missing" }),
    singleRequestCase({ kind: "listStates", machine: "missing", prefix: "$" }),
    singleRequestCase({ kind: "alarms", ...instance, machine: "missing" }),
    singleRequestCase({ kind: "grantLease", ttlMs: 999 }),
  ],
};

const guarded: readonly Request[] = [
  ...writes.flatMap((write) => [write, { ...write, ...once }, asTransaction(write)]),
  { ...put, ifRevision: "$keyRevision", ttlMs: leaseTtlMs, ...once },
  { ...put, ...lease },
  ...reads,
  ...leaseRequests,
];

/** The cases for a cluster with authentication, by user. */
export const casesByUser: Readonly<Record<string, readonly Case[]>> = Object.fromEntries(
  (["anonymous", "guest", "reader", "root"] as const).map((user) => [
    user,
    guarded.map((request) => ({ exists: true, user, requests: [request] })),
  ]),
);
