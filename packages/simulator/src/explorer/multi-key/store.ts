import { oldestServedLevel } from "@quorate/membership";
import {
  type ConditionalAcceptBody,
  type FencedBody,
  PendingBatch,
  RecordTable,
  RegisterCache,
  type ResponseBody,
  VolatilePromises,
  applyRepairCopies,
  checkConditionalAccept,
  vote,
  voteOnTransaction,
} from "@quorate/replica/internal";
import {
  type Ballot,
  type Register,
  type Report,
  type StoreId,
  type TransactionRecord,
  maxBallot,
  planRecovery,
  quorumOf,
  type Quorum,
  readVerdict,
  sameBallot,
  selectReport,
  unreachable,
  zeroBallot,
} from "@quorate/synod";
import { currentConfiguration } from "../model/agent.ts";
import { initialHistory } from "../model/build.ts";
import { strictObservers } from "../model/store.ts";
import { type Logs, logOf } from "./history.ts";

export const storeIds = ["a", "b", "c"] as readonly string[] as readonly StoreId[];
export const quorum: Quorum = quorumOf(storeIds);

const configuration = { ...currentConfiguration(initialHistory("abc")), level: oldestServedLevel };
export const epoch: number = configuration.epoch;

/** Released signatures expose this type, so R50 adds optional fields instead of cases. */
export type Request = Extract<
  FencedBody,
  { readonly kind: "prepare" | "accept" | "prepareAll" | "acceptAll" | "commit" | "forget" }
> & {
  /** Set on a prepare that goes only to the store of this proposer. */
  readonly localTo?: string;
  /** Set on a conditional accept, which goes to every store except that of its proposer. */
  readonly conditional?: Pick<ConditionalAcceptBody, "conditions"> & { readonly proposer: string };
};

/** Returns a conditional accept as an ordinary one. */
export function withoutConditions(request: Request): Request {
  const ordinary = { ...request };
  delete ordinary.conditional;
  return ordinary;
}

/** Whether a proposer runs beside a store. */
export function isResident({ residents = "" }: Store, proposer: string): boolean {
  return residents.includes(proposer);
}

export interface Store {
  /** The names of the proposers that run beside this store, and may send conditional accepts. */
  readonly residents?: string | undefined;
  /** Has an entry for every key of the scope. */
  readonly registers: Readonly<Record<string, Register | undefined>>;
  readonly records: readonly TransactionRecord[];
  /** The records that the next synced batch deletes. A restart loses this list. */
  readonly forgotten: readonly string[];
  /** The promises for absent keys (M13), or undefined if every promise is written. */
  readonly volatile:
    | { readonly promises: Readonly<Record<string, Ballot>>; readonly floor: Ballot; readonly ceiling: Ballot }
    | undefined;
}

/** A store's new state and its reply. A rejection changes nothing, and is equivalent to a lost request. */
export interface StoreStep {
  readonly store: Store;
  readonly reply: ResponseBody | undefined;
}

export function createStore(keys: readonly string[], hasVolatilePromises: boolean): Store {
  const volatile = hasVolatilePromises ? { promises: {}, floor: zeroBallot, ceiling: zeroBallot } : undefined;
  const registers = Object.fromEntries(keys.map((key) => [key, undefined]));
  return { residents: "", registers, records: [], forgotten: [], volatile };
}

/** Runs a request through the production acceptor. */
export function stepStore(store: Store, request: Request): StoreStep {
  const { localTo, conditional } = request;
  if (localTo === undefined ? conditional && isResident(store, conditional.proposer) : !isResident(store, localTo))
    return { store, reply: undefined };
  const [after, reply] = runBatch(store, (batch) => handleRequest(batch, request));
  if (reply?.kind === "refused") throw new Error(`a store refused a request: ${JSON.stringify(reply)}`);
  return reply?.kind === "conflict" ? { store, reply: undefined } : { store: after, reply };
}

/** Syncs a batch for keys outside the scope, which deletes the forgotten records (M4). */
export function syncStore(store: Store): Store {
  return runBatch(store, (batch) => batch.records.deleteForgotten())[0];
}

export function restartStore({ volatile, ...store }: Store): Store {
  const floor = volatile && new VolatilePromises(volatile.ceiling).floor;
  return { ...store, forgotten: [], volatile: volatile && floor && { ...volatile, promises: {}, floor } };
}

/** Copies a register from one store to another, unless it has a record (M9). Returns the new state of `target`. */
export function repairKey(source: Store, target: Store, key: string): Store {
  const { accepted, value, record } = reportOf(source, key);
  if (value === undefined || record !== undefined) return target;
  const copies = { keys: [key], ballots: [accepted], values: [value] };
  return runBatch(target, (batch) => applyRepairCopies(batch, strictObservers(), configuration, copies))[0];
}

/** Returns the keys that a read from these stores settles without a round. Reads ignore records (M8). */
export function readFrom(stores: readonly [Store, Store]): Logs {
  const logs: Record<string, string> = {};
  for (const key of Object.keys(stores[0].registers)) {
    const answers = stores.map(({ registers }, at) => {
      const { accepted = zeroBallot, value } = registers[key] ?? {};
      return { from: storeIds[at] as StoreId, reply: { kind: "observed", accepted, value } as const };
    });
    const verdict = readVerdict(quorum, epoch, answers);
    if (verdict.kind === "absent") logs[key] = "";
    if (verdict.kind === "value") logs[key] = logOf(verdict.value);
  }
  return logs;
}

/** Returns the contents of a backup from simultaneous snapshots of these stores (M11). */
export function backUpFrom(stores: readonly [Store, Store]): Logs {
  const select = (key: string) => selectReport(stores.map((store) => reportOf(store, key)));
  const valueOf = (key: string) => {
    const { record, value } = select(key);
    return record ? planRecovery(record.id, record.keys.map(select)).values[record.keys.indexOf(key)] : value;
  };
  return Object.fromEntries(Object.keys(stores[0].registers).map((key) => [key, logOf(valueOf(key))]));
}

/** Returns what is on disk for a key, where a forgotten record still counts. */
function reportOf({ registers, records }: Store, key: string): Report {
  const { accepted = zeroBallot, value } = registers[key] ?? {};
  return { accepted, value, ...new RecordTable(records).reportOn(key, accepted) };
}

function handleRequest(batch: PendingBatch, request: Request): ResponseBody | undefined {
  if (request.conditional !== undefined && (request.kind === "accept" || request.kind === "acceptAll")) {
    const refusal = checkConditionalAccept(batch, request, request.conditional.conditions);
    if (refusal !== undefined) return refusal;
  }
  switch (request.kind) {
    case "prepare":
    case "accept":
      return vote(batch, strictObservers(), configuration, request);
    case "prepareAll":
    case "acceptAll":
    case "commit":
      return voteOnTransaction(batch, { ...strictObservers(), frameBytesMax: 2 ** 20 }, configuration, request);
    case "forget":
      for (const id of request.ids) batch.records.forget(id);
      return undefined;
    default:
      return unreachable(request);
  }
}

/** Rebuilds the acceptor's tables from a store's state, and runs one batch on them. */
function runBatch<Result>(store: Store, apply: (batch: PendingBatch) => Result): readonly [Store, Result] {
  const { volatile } = store;
  const loaded = new Map(Object.entries(store.registers));
  const records = new RecordTable(store.records);
  for (const [key, register] of loaded) records.onRegisterWritten(key, register);
  for (const id of store.forgotten) records.forget(id);
  const promises = volatile ? new VolatilePromises(volatile.floor) : new VolatilePromises(zeroBallot, { bytesMax: 0 });
  for (const [key, ballot] of Object.entries(volatile?.promises ?? {})) promises.trySet(key, ballot);

  const batch = new PendingBatch(new RegisterCache(0), loaded, zeroBallot, undefined, { records, promises });
  const result = apply(batch);
  if (!batch.isEmpty) records.deleteForgotten();

  const keys = [...loaded.keys()];
  const kept = records.all().toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const unfinished = new Set(records.listUnfinished().map(({ id }) => id));
  const promised = keys.filter((key) => !sameBallot(promises.promiseOf(key), promises.floor));
  const after: Store = {
    residents: store.residents,
    registers: Object.fromEntries(keys.map((key) => [key, batch.get(key)])),
    records: kept,
    forgotten: kept.flatMap(({ id }) => (unfinished.has(id) ? [] : [id])),
    volatile: volatile && {
      promises: Object.fromEntries(promised.map((key) => [key, promises.promiseOf(key)])),
      floor: promises.floor,
      ceiling: maxBallot(volatile.ceiling, tightCeilingOf(promises, keys)),
    },
  };
  return [after, result];
}

/**
 * Lowers the ceiling to the odd counter that directly follows the highest promise, so that it takes no position of its
 * own in the order of ballots. A higher ceiling only makes a restarted store reject more, and message loss covers that.
 */
function tightCeilingOf(promises: VolatilePromises, keys: readonly string[]): Ballot {
  const highest = Math.max(...keys.map((key) => promises.promiseOf(key).counter));
  return { ...promises.ceiling, counter: Math.min(promises.ceiling.counter, highest | 1) };
}
