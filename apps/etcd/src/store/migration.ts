import { EtcdError, etcdError } from "../wire/errors.ts";
import { type Event, EventType, type KeyValue } from "../wire/messages.ts";
import { replaceAccounts } from "./auth-changes.ts";
import type { MigrationAccounts, MigrationLoad, MigrationMark } from "./commands.ts";
import { toKey } from "./keys.ts";
import { writeLease } from "./leases.ts";
import { leaseBytes, sizeOf } from "./quota.ts";
import type { Context, State } from "./state.ts";
import { tombstone } from "./versions.ts";

/** Leaves room for later revisions below 2^53, where numbers stop being exact. */
const revisionMax = 2 ** 52;

/** Keeps clients away from a partial copy. */
export function checkNotMigrating({ migration }: State): void {
  if (migration !== "") throw new EtcdError(14, `the migration from ${migration} has not finished`);
}

export function beginMigration({ state, write }: Context, { source, revision }: MigrationMark): void {
  if (source === "") throw new EtcdError(3, "the source of a migration must not be empty");
  checkRevision(revision, 1, revisionMax);
  if (state.migration === "" && (state.revision > 1 || state.leases.size > 0 || state.auth.revision > 1)) {
    throw new EtcdError(9, "the namespace has already been written to; migrate into a new one");
  }
  const metadata = { revision, compactRevision: revision, clusterId: state.clusterId, migration: source };
  write({ epoch: state.epoch + 1, metadata });
}

export function loadMigration(context: Context, load: MigrationLoad): void {
  const { state, write } = context;
  checkSource(state, load.source);
  for (const kv of load.kvs) checkRevision(checkExists(kv).modRevision, 1, state.compactRevision);
  const received = load.events.map(toChange);
  received.forEach(({ modRevision }, at) =>
    checkRevision(modRevision, received[at - 1]?.modRevision ?? 1, revisionMax),
  );

  const loadedThrough = state.changes.at(-1)?.modRevision ?? state.compactRevision - 1;
  const changes = received.filter(({ modRevision }) => modRevision > loadedThrough);
  const isNew = ({ key }: KeyValue): boolean => state.index.get(toKey(key)).length === 0;
  const leases = load.leases.filter(({ id }) => id !== 0n && !state.leases.has(id));
  const addedBytes = [...load.kvs.filter(isNew), ...changes].reduce((sum, kv) => sum + sizeOf(kv), 0);
  if (state.sizeBytes + addedBytes + leases.length * leaseBytes > context.quotaBytes) throw etcdError("noSpace");

  for (const imported of load.kvs) if (isNew(imported)) write({ imported });
  for (const change of changes) write({ change });
  for (const { id, ttl } of leases) writeLease(context, id, ttl);
}

export function loadAccounts(context: Context, { source, accounts, tokenKey }: MigrationAccounts): void {
  checkSource(context.state, source);
  if (accounts) replaceAccounts(context, accounts, tokenKey);
}

export function finishMigration(context: Context, { source, revision }: MigrationMark): void {
  const { state, write } = context;
  checkSource(state, source);
  checkRevision(revision, state.revision, revisionMax);
  // Every TTL starts now. A lease that ended before it was copied gets the minimum, so that its keys still expire.
  for (const id of [...new Set([...state.leases.keys(), ...state.attached.keys()])].toSorted((a, b) => Number(a - b))) {
    writeLease(context, id, state.leases.get(id)?.ttl ?? 0);
  }
  write({ metadata: { ...state.metadata, revision, migration: "" } });
}

function toChange({ type, kv }: Partial<Event>): KeyValue {
  if (kv === undefined) throw etcdError("emptyKey");
  return type === EventType.delete ? tombstone(kv.key, kv.modRevision) : checkExists(kv);
}

function checkExists(kv: KeyValue): KeyValue {
  if (kv.version < 1) throw new EtcdError(3, `the version of a key must be at least 1, got ${kv.version}`);
  return kv;
}

function checkRevision(revision: number, min: number, max: number): void {
  if (revision < min || revision > max)
    throw new EtcdError(3, `revision must be between ${min} and ${max}, got ${revision}`);
}

function checkSource({ migration }: State, source: string): void {
  if (migration === "") throw new EtcdError(9, "no migration is in progress");
  if (migration !== source) throw new EtcdError(9, `another migration, from ${migration}, is in progress`);
}
