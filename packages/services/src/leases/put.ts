import { createHash } from "node:crypto";
import type { Contents, Current, Replica, Resolution } from "@quorate/replica";
import { ServiceError } from "../base/error.ts";
import { type Written, checkedValue, registerOfKey } from "../kv/kv.ts";
import { type Lease, amended, encoded, leaseIn, leasePrefix, withRegister } from "./content.ts";
import { attachedAmong, checkTtl, noSuchLease, ownMark, registerOfLease } from "./lease.ts";
import { checkAttach, type LeaseContext } from "./permissions.ts";

/** The keys of one lease: all of them go at one instant. */
const registersMax = 1_000;

/** The most that is written together with one lease, and that waits for it. */
const togetherMax = 100;
const togetherBytesMax = 1024 * 1024;
const waitingMax = 10_000;

/** How long a written key lives: as long as a lease, or for a time of its own. */
export type Expiry = { readonly lease: string } | { readonly ttlMs: number };

interface KeyWrite {
  readonly register: string;
  readonly value: Uint8Array;
  /** The node as the caller sees it: puts of different users are batched together. */
  readonly view: LeaseContext;
}

interface Put extends KeyWrite {
  readonly deadline: number;
  readonly resolve: (written: Written) => void;
  readonly reject: (error: unknown) => void;
}

/** Keys to write at one instant, with the lease `id`; with `ttlMs` it is their own. */
interface Group {
  readonly id: string;
  readonly ttlMs?: number;
  readonly puts: readonly Put[];
}

/** What a key has become. */
interface Became {
  readonly revision: string | undefined;
  readonly version: number;
}

/** The puts that wait for those before them with the same lease, by replica and lease. */
const waiting = new WeakMap<Replica, Map<string, Put[]>>();

/** Writes a key that is deleted with a lease, unless it is written again by then. */
export function putWithLease(
  node: LeaseContext,
  { key, value, life }: { readonly key: string; readonly value: Uint8Array; readonly life: Expiry },
  deadline: number,
): Promise<Written> {
  return new Promise((resolve, reject) => {
    const register = registerOfKey(key);
    const put = { register, value: checkedValue(node, value), deadline, view: node, resolve, reject };
    begin(node, life, key, put).catch(reject);
  });
}

async function begin(node: LeaseContext, life: Expiry, key: string, put: Put): Promise<void> {
  const lease = leaseFor(key, life);
  if (lease.ttlMs === undefined) await writeTogether(node, lease.id, put);
  else await write(node, { ...lease, puts: [put] });
}

function leaseFor(key: string, life: Expiry): Omit<Group, "puts"> {
  if ("lease" in life) {
    registerOfLease(life.lease);
    return { id: life.lease };
  }
  checkTtl(life.ttlMs);
  return { id: ownMark + createHash("sha256").update(key).digest("base64url").slice(0, 24), ttlMs: life.ttlMs };
}

/** One put with a TTL or a lease, to be made part of another transaction. */
export interface LeasedPut {
  readonly registers: readonly string[];
  /** Throws if the lease is missing, full or another user's. */
  readonly transform: (contents: Contents) => Resolution<{ readonly created: boolean }>;
}

/** Validates a put, and makes room in its lease if that is full. */
export async function leasedPut(
  node: LeaseContext,
  { key, value, life }: { readonly key: string; readonly value: Uint8Array; readonly life: Expiry },
  deadline: number,
): Promise<LeasedPut> {
  const put = { register: registerOfKey(key), value: checkedValue(node, value), view: node };
  const lease = leaseFor(key, life);
  if (lease.ttlMs === undefined) await forgetOthers(node, lease.id, deadline);
  return {
    registers: [put.register, leasePrefix + lease.id],
    transform(contents) {
      const { output, ...changes } = changesOf(lease, [put], contents);
      const outcome = output.get(put.register);
      if (outcome === undefined) throw leaseFull(lease.id);
      if ("denial" in outcome) throw outcome.denial;
      return { ...changes, output: outcome };
    },
  };
}

function leaseFull(id: string): ServiceError {
  const detail = `lease ${id} already has the maximum of ${registersMax} keys; use another lease`;
  return new ServiceError("INVALID_ARGUMENT", detail, { field: "lease", limit: String(registersMax) });
}

/**
 * Writes a put with what else comes for the same lease meanwhile. Each write changes the lease too, so that a hundred would take
 * seconds one after the other.
 */
async function writeTogether(node: LeaseContext, lease: string, put: Put): Promise<void> {
  const replica = node.replica();
  const leases = waiting.get(replica) ?? new Map<string, Put[]>();
  waiting.set(replica, leases);
  const others = leases.get(lease);
  if (others !== undefined) {
    if (others.length >= waitingMax) throw tooMany(lease);
    others.push(put);
    return;
  }
  const rest = [put];
  leases.set(lease, rest);
  while (rest.length > 0) {
    const [next, nowMs] = [taken(rest), node.clock.now()];
    for (const { deadline, reject } of next) if (deadline <= nowMs) reject(tooMany(lease));
    const puts = next.filter(({ deadline }) => deadline > nowMs);
    if (puts.length > 0) await write(node, { id: lease, puts });
  }
  leases.delete(lease);
}

function tooMany(lease: string): ServiceError {
  return new ServiceError("OVERLOADED", `too many keys are written with the lease ${lease} at a time; try again`);
}

/** Takes the first ones that can be written together: of each key one, so that their order is kept. */
function taken(rest: Put[]): readonly Put[] {
  const keys = new Set<string>();
  let bytes = 0;
  const end = rest.findIndex(({ register, value }, index) => {
    bytes += value.length;
    if (keys.has(register) || index === togetherMax || (index > 0 && bytes > togetherBytesMax)) return true;
    keys.add(register);
    return false;
  });
  return rest.splice(0, end < 0 ? rest.length : end);
}

/** Writes a group; each of its puts is settled in the end. */
async function write(node: LeaseContext, group: Group): Promise<void> {
  const { id, puts } = group;
  try {
    const full = await writeWhatFits(node, group);
    if (full.length === 0) return;
    await forgetOthers(node, id, deadlineOf(full));
    for (const { reject } of await writeWhatFits(node, { ...group, puts: full })) reject(leaseFull(id));
  } catch (error) {
    for (const { reject } of puts) reject(error);
  }
}

/** Writes what the lease has room for, and returns the rest. Each put is settled as soon as its key's revision is known. */
async function writeWhatFits(node: LeaseContext, group: Group): Promise<readonly Put[]> {
  const { id, puts } = group;
  const keys = [...puts.map(({ register }) => register), leasePrefix + id];
  const became = new Map(keys.map((key) => [key, Promise.withResolvers<Became | undefined>()]));
  const outcomes = await node.replica().transact(
    keys,
    (contents) => changesOf(group, puts, contents),
    deadlineOf(puts),
    undefined,
    (key, told) => became.get(key)?.resolve(told),
  );
  const full: Put[] = [];
  for (const put of puts) {
    const outcome = outcomes.get(put.register);
    if (outcome === undefined) full.push(put);
    else if ("denial" in outcome) put.reject(outcome.denial);
    else void became.get(put.register)?.promise.then((told) => settle(put, outcome.created, told));
  }
  return full;
}

function settle({ resolve, reject }: Put, created: boolean, became: Became | undefined): void {
  if (became?.revision !== undefined) return resolve({ revision: became.revision, version: became.version, created });
  // The answer to the round that wrote it was lost, or another node made it: only that it was written is known.
  reject(new ServiceError("OUTCOME_UNKNOWN", "the key was written, and its revision is not known", {}, "unknown"));
}

function deadlineOf(puts: readonly Put[]): number {
  return Math.max(...puts.map(({ deadline }) => deadline));
}

type Outcome = { readonly created: boolean } | { readonly denial: unknown };

/** The writes of a group, and the outcome for each key. A key for which the lease has no room has no outcome. */
function changesOf(
  { id, ttlMs }: Omit<Group, "puts">,
  puts: readonly KeyWrite[],
  contents: Contents,
): Resolution<ReadonlyMap<string, Outcome>> {
  const [writes, tags] = [new Map<string, Uint8Array | undefined>(), new Map<string, string>()];
  const outcomes = new Map<string, Outcome>();
  const shared = ttlMs === undefined ? contents.get(leasePrefix + id) : undefined;
  const before: Lease = ttlMs === undefined ? sharedLease(shared, id) : { ttlMs, registers: [] };
  let lease = before;
  for (const { register, value, view } of puts) {
    try {
      checkAttach(view, "put", id, before, register);
    } catch (denial) {
      outcomes.set(register, { denial });
      continue;
    }
    const next = withRegister(lease, register);
    if (next.registers.length > registersMax) continue;
    lease = next;
    writes.set(register, value);
    tags.set(register, id);
    outcomes.set(register, { created: contents.get(register) === undefined });
  }
  // A put restarts the key's own TTL, but never that of a shared lease.
  if (lease !== before) writes.set(leasePrefix + id, shared === undefined ? encoded(lease) : amended(shared, lease));
  return { writes, tags, output: outcomes };
}

function sharedLease(current: Current | undefined, id: string): Lease {
  if (current === undefined) throw noSuchLease(id);
  return leaseIn(current);
}

/** If a lease is full, drops the keys that were deleted or overwritten since they were attached. */
async function forgetOthers(node: LeaseContext, id: string, deadline: number): Promise<void> {
  const register = leasePrefix + id;
  const current = await node.replica().read(register, deadline);
  if (current === undefined) return;
  const { registers } = leaseIn(current);
  if (registers.length < registersMax) return;
  const isOthers = (key: Current | undefined): boolean => key?.tag !== id;
  const attached = new Set(await attachedAmong(node, id, registers, deadline));
  const others = registers.filter((each) => !attached.has(each));
  if (others.length === 0) return;
  const prune = (contents: Contents): Resolution<undefined> => {
    const lease = contents.get(register);
    if (lease === undefined) return { writes: new Map(), output: undefined };
    const gone = new Set(others.filter((each) => isOthers(contents.get(each))));
    const left = leaseIn(lease).registers.filter((each) => !gone.has(each));
    return { writes: new Map([[register, amended(lease, { ...leaseIn(lease), registers: left })]]), output: undefined };
  };
  await node.replica().transact([register, ...others], prune, deadline);
}
