import type { ListedKey, SessionResult, Txn, TxnAnswer, TxnStep, TxnStepAnswer } from "@quorate/protos/codecs";
import type { Contents, Current, ListedEntry, Resolution, Transform } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import { pageBytesMax } from "../admission/cost.ts";
import { keyBytesMax, phaseLatencyMs } from "../base/context.ts";
import { ServiceError, invalidArgument } from "../base/error.ts";
import { machinePrefix } from "../base/instance-register.ts";
import { checkText } from "../kv/kv.ts";
import { type Page, type PageQuery, keyPrefix, toListedKey } from "../kv/list.ts";
import { LeaseChanges } from "../leases/attach.ts";
import { recordPrefix } from "../leases/content.ts";
import { isRestricted } from "../leases/permissions.ts";
import type { ForwardingHeader, RecordName } from "./forwarding-messages.ts";
import {
  type ContentsCheck,
  type DeferredError,
  type Plan,
  isInstanceStep,
  leaseRegistersOf,
  operationsOf,
  registersOf,
} from "./plan.ts";
import { type TxnContext, planTransaction } from "./planning.ts";

/** The size limit of the results. Standard gRPC clients reject messages above 4 MiB. */
const resultBytesMax = 3 * 1024 * 1024;

export type TxnResult = TxnAnswer<TxnStepAnswer>;

/** The result of a transaction, or its rejection. */
export type TxnOutcome = TxnResult | DeferredError;

/** Stores the result of a transaction atomically with its writes, and replays a result that is already stored. */
export interface Recorder {
  /** The registers that the recorder's `around` method reads and writes. */
  readonly registers: readonly string[];
  /** Lets the coordinator rebuild the recorder of an idempotency key. */
  readonly record?: RecordName;
  /** If set, the result of a transaction that writes nothing is neither stored nor replayed. */
  readonly recordsOnlyWrites?: boolean;
  readonly around: (transform: Transform<TxnOutcome>) => Transform<TxnOutcome>;
}

/**
 * Atomically runs one of two lists of operations, chosen by the comparisons (R23). All input is validated before
 * anything is read, and if one operation is rejected none is applied.
 */
export async function transact(node: TxnContext, txn: Txn<TxnStep>, deadline: number): Promise<TxnResult> {
  return await runPlan(node, await planTransaction(node, txn, deadline), undefined, deadline);
}

/**
 * Runs a validated transaction, storing its result through `recorder` if one is given. The transaction may be forwarded
 * to the owner of its registers.
 */
export async function runPlan(
  node: TxnContext,
  plan: Plan,
  recorder: Recorder | undefined,
  deadline: number,
): Promise<TxnResult> {
  const { txn } = plan;
  const leaseRegisters = leaseRegistersOf(plan);
  const registers = [...registersOf(plan), ...leaseRegisters];
  const mayWrite = !isReadOnly(plan, recorder);
  const receivedAtMs = node.clock.now();
  const mayReserveReads =
    txn?.retry && plan.compare.every(({ register }) => node.caller.rights?.allows("write", register) === true);
  const runHere = (shouldYield?: () => boolean) =>
    runLocally(node, { ...plan, shouldYield, mayReserveReads, receivedAtMs }, recorder, deadline);
  if (txn === undefined)
    return await (mayWrite ? node.router.runAt(node, undefined, registers, deadline, () => runHere()) : runHere());
  const leases = leaseRegisters.length > 0 ? { isAdministrator: !isRestricted(node) } : undefined;
  // A read needs no promises. Group commit evaluates transactions one by one, so state machine code would delay
  // unrelated transactions.
  const followsOwner = mayWrite && leases === undefined && ![...txn.success, ...txn.failure].some(isInstanceStep);
  const forward = (coordinator: StoreId) => {
    const machines = machineFingerprintsOf(node, txn);
    const trace = machines.length > 0 ? node.tracing?.current?.() : undefined;
    const ageMs = Math.round(node.clock.now() - receivedAtMs);
    const header = {
      actor: node.caller.actor,
      record: recorder?.record,
      machines,
      trace,
      leases,
      mayReserveReads,
      ageMs,
    };
    return node.router.send(node, coordinator, { txn, header, registers, mayWrite }, deadline);
  };
  return await node.router.route(node, { registers, mayWrite, followsOwner, runHere, forward }, deadline);
}

/**
 * Runs a validated transaction on this node. It first waits for older retried transactions that it would invalidate.
 */
export async function runLocally(
  node: TxnContext,
  plan: Plan,
  recorder: Recorder | undefined,
  deadline: number,
): Promise<TxnResult> {
  const readsOnly = isReadOnly(plan, recorder);
  const attempt = (check?: ContentsCheck) => runAttempt(node, plan, readsOnly, deadline, check, recorder);
  const run = () =>
    hasWriteOperation(plan) ? node.instanceSteps.runAttempts(node.caller, plan, deadline, attempt) : attempt();
  const retry = plan.txn?.retry;
  if (retry === undefined && node.priorities.isEmpty) return unwrapResult(await run());
  const compared = plan.compare.map(({ register }) => register);
  const changed = readsOnly ? [] : operationsOf(plan).filter(({ mayChange }) => mayChange);
  const written = changed.map(({ register }) => register);
  const mayReserveReads = plan.mayReserveReads === true && written.length > 0;
  const canFailEarly = compared.length > 0 && !plan.failure.some(({ mayChange }) => mayChange);
  const isStale = canFailEarly ? () => appearsStale(node, plan, deadline) : undefined;
  const footprint = { compared, written, mayReserveReads, receivedAtMs: plan.receivedAtMs, isStale };
  // A read-only request never reserves keys for its retry, so that read permission is not enough to delay writers.
  const hasConflicted = (outcome: TxnOutcome) =>
    changed.length > 0 && typeof outcome !== "function" && !outcome.succeeded;
  return unwrapResult(await node.priorities.run(footprint, retry, deadline, run, hasConflicted, phaseLatencyMs(node)));
}

/** Whether a comparison fails on this node's copy of the registers. It sends no message, so the result is only a hint. */
async function appearsStale(node: TxnContext, { compare }: Plan, deadline: number): Promise<boolean> {
  let isStale = false;
  await node.replica().internal.readWithoutLocks(
    compare.map(({ register }) => register),
    deadline,
    (estimate) => {
      isStale = !allComparisonsHold(compare, estimate);
      return false;
    },
  );
  return isStale;
}

function isReadOnly(plan: Plan, recorder: Recorder | undefined): boolean {
  if (recorder !== undefined) return false;
  return plan.txn?.preview === true || !hasWriteOperation(plan);
}

function hasWriteOperation(plan: Plan): boolean {
  return operationsOf(plan).some(({ mayChange }) => mayChange);
}

/** Returns the fingerprints of the state machines whose code a transaction runs. */
function machineFingerprintsOf(node: TxnContext, { success, failure }: Txn<TxnStep>): ForwardingHeader["machines"] {
  const names = [...success, ...failure].filter(isInstanceStep).map(({ machine }) => machine);
  return [...new Set(names)].map((name) => [name, node.instanceSteps.fingerprintOf(name) ?? ""]);
}

/** Returns the result of a transaction, or throws its error if it was rejected. */
export function unwrapResult(outcome: TxnOutcome): TxnResult {
  if (typeof outcome === "function") throw outcome();
  return outcome;
}

async function runAttempt(
  node: TxnContext,
  plan: Plan,
  readsOnly: boolean,
  deadline: number,
  check: ContentsCheck | undefined,
  recorder: Recorder | undefined,
): Promise<TxnOutcome> {
  const namedRegisters = registersOf(plan);
  const registers = [...namedRegisters, ...leaseRegistersOf(plan)];
  if (registers.length === 0 && recorder === undefined) return { kind: "txn", succeeded: true, results: [] };
  const replica = node.replica();
  const snapshot = await readWithoutLocks(node, plan, readsOnly, registers, deadline, recorder);
  if (snapshot !== undefined) return (await evaluatePlan(node, plan, snapshot, check)).output;
  const transform: Transform<TxnOutcome> = async (contents, nextRevisionOf) => {
    const resolution = await evaluatePlan(node, plan, contents, check);
    if (readsOnly) return { writes: new Map(), output: resolution.output, prefersLatest: true };
    if (plan.needsRevisions !== true || nextRevisionOf === undefined) return resolution;
    // The revisions are part of the recorded result, so that a sender that gets no response still learns them.
    return { ...resolution, output: withRevisions(plan, resolution.output, nextRevisionOf) };
  };
  const keys = recorder === undefined ? registers : [...registers, ...recorder.registers];
  // An idempotency record exists only if the request is a retry.
  const newKeys = recorder?.registers.filter((register) => register.startsWith(recordPrefix));
  const recorded = recorder?.around(transform) ?? transform;
  // A transaction on one register learns its revision only from the commit.
  let revision = "";
  const onPrimary = (applied: { readonly revision: string | undefined }) => void (revision = applied.revision ?? "");
  const commit = (each: Transform<TxnOutcome>) =>
    replica.transact(keys, each, deadline, { onPrimary, shouldYield: plan.shouldYield, newKeys });
  const hasInstances = namedRegisters.some((register) => register.startsWith(machinePrefix));
  const outcome = await (hasInstances ? node.instanceSteps.commit(recorded, commit) : commit(recorded));
  return plan.needsRevisions === true && keys.length === 1 ? withRevisions(plan, outcome, () => revision) : outcome;
}

function withRevisions({ success }: Plan, outcome: TxnOutcome, revisionOf: (register: string) => string): TxnOutcome {
  if (typeof outcome === "function" || !outcome.succeeded) return outcome;
  const revisions = success.map(({ register }) => revisionOf(register));
  return { ...outcome, results: outcome.results.map((each, at) => each && { ...each, revision: revisions[at] ?? "" }) };
}

/**
 * Reads the registers of a transaction that only reads, or whose comparison fails and whose `failure` branch only reads.
 * Resolves with undefined if the transaction has to lock its registers.
 */
async function readWithoutLocks(
  node: TxnContext,
  { compare, failure }: Plan,
  readsOnly: boolean,
  registers: readonly string[],
  deadline: number,
  recorder: Recorder | undefined,
): Promise<Contents | undefined> {
  const replica = node.replica();
  if (readsOnly) return await replica.internal.readWithoutLocks(registers, deadline);
  const recordsFailure = recorder !== undefined && recorder.recordsOnlyWrites !== true;
  // An idempotency record stores a failed comparison too.
  if (compare.length === 0 || recordsFailure) return undefined;
  // A write of one register is an ordinary change, which takes no locks.
  if ((registers.length < 2 && recorder === undefined) || failure.some(({ mayChange }) => mayChange)) return undefined;
  const read = new Set([...compare, ...failure].map(({ register }) => register));
  return await replica.internal.readWithoutLocks(
    [...read],
    deadline,
    (contents) => !allComparisonsHold(compare, contents),
  );
}

function allComparisonsHold(compare: Plan["compare"], contents: Contents): boolean {
  return compare.every(({ register, holds }) => holds(contents.get(register)));
}

/** Evaluates the transaction on these contents. Returns the final payload of each changed register, and the results. */
async function evaluatePlan(
  { instanceSteps }: TxnContext,
  plan: Plan,
  contents: Contents,
  check: ContentsCheck | undefined,
): Promise<Resolution<TxnOutcome>> {
  check?.(contents);
  const succeeded = allComparisonsHold(plan.compare, contents);
  const writes = new Map<string, Uint8Array | undefined>();
  const tags = new Map<string, string>();
  const leases = new LeaseChanges(contents);
  const results: TxnStepAnswer[] = [];
  let bytes = 0;
  for (const { register, evaluate } of succeeded ? plan.success : plan.failure) {
    const before = contents.get(register);
    const current = writes.has(register) ? toPendingWrite(before, writes.get(register), tags.get(register)) : before;
    const evaluated = evaluate(current, leases);
    const outcome = evaluated instanceof Promise ? await evaluated : evaluated;
    if (typeof outcome === "function") return { writes: new Map(), output: outcome };
    if (outcome.write !== undefined) {
      writes.set(register, outcome.write.payload);
      tags.delete(register);
      if (outcome.write.tag !== undefined) tags.set(register, outcome.write.tag);
    }
    const after =
      outcome.write && instanceSteps.visible(register, toPendingWrite(before, outcome.write.payload, undefined));
    const result = after === undefined ? outcome.answer : { ...outcome.answer, revision: "", version: after.version };
    results.push(result);
    bytes += resultSizeOf(result);
    if (bytes > resultBytesMax) return { writes: new Map(), output: resultsTooLargeError };
  }
  for (const [register, payload] of writes) {
    if (payload === undefined && contents.get(register) === undefined) writes.delete(register);
  }
  leases.addTo(writes);
  return { writes, tags, output: { kind: "txn", succeeded, results }, prefersLatest: !succeeded };
}

/** Returns an uncommitted write as later operations of the same transaction see it, without a revision. */
function toPendingWrite(
  before: Current | undefined,
  payload: Uint8Array | undefined,
  tag: string | undefined,
): Current | undefined {
  return payload && { payload, revision: "", version: (before?.version ?? 0) + 1, tag };
}

/** The size of the parts of a result that can be large. */
export function resultSizeOf(result: SessionResult | undefined): number {
  if (result?.kind === "txn") return result.results.reduce((sum, each) => sum + resultSizeOf(each), 0);
  if (result?.kind === "get") return result.value?.length ?? 0;
  if (result?.kind === "execute") return result.outputJson.length;
  return result?.kind === "readState" ? result.stateJson.length : 0;
}

function resultsTooLargeError(): ServiceError {
  const limit = String(resultBytesMax);
  const message = `the results of a transaction must total at most ${limit} bytes; read fewer keys per transaction`;
  return new ServiceError("VALUE_TOO_LARGE", message, { limit });
}

/** The maximum number of keys in one atomic read. */
const keysMax = 128;

/** Reads the given keys atomically (R21), at their owner if they are contended. Keys that do not exist are omitted. */
export async function readKeys(
  node: TxnContext,
  { keys, keysOnly, ...others }: PageQuery & { readonly keys: readonly string[]; readonly keysOnly: boolean },
  deadline: number,
): Promise<Page<ListedKey>> {
  const { prefix, after, limit, reverse, mark, release } = others;
  if (prefix !== "" || after !== "" || limit !== 0 || reverse || mark !== "" || release === true) {
    throw invalidArgument(
      "keys",
      "`keys` cannot be combined with `prefix`, `after`, `limit`, `reverse`, `mark` or `release`",
    );
  }
  for (const key of keys) checkText("key", key, keyBytesMax);
  const uniqueKeys = [...new Set(keys)];
  if (uniqueKeys.length > keysMax)
    throw invalidArgument("keys", `at most ${keysMax} keys can be read at once, got ${uniqueKeys.length}`);
  const registers = uniqueKeys.map((key) => keyPrefix + key);
  const runHere = (shouldYield?: () => boolean) =>
    node.replica().readTogether(registers, pageBytesMax, deadline, shouldYield);
  const forward = (coordinator: StoreId) => forwardRead(node, coordinator, registers, deadline);
  const operation = { registers, mayWrite: false, followsOwner: false, runHere, forward };
  const entries = await node.router.route(node, operation, deadline);
  return { entries: entries.map((entry) => toListedKey(entry, keysOnly)), next: undefined };
}

/** Resolves with undefined if this node must read the keys. The coordinator returns far less than a full page. */
async function forwardRead(
  node: TxnContext,
  coordinator: StoreId,
  registers: readonly string[],
  deadline: number,
): Promise<readonly ListedEntry[] | undefined> {
  const success = registers.map((register): TxnStep => ({ kind: "get", key: register.slice(keyPrefix.length) }));
  const txn: Txn<TxnStep> = { kind: "txn", compare: [], success, failure: [], preview: false };
  const request = { txn, header: { machines: [] }, registers, mayWrite: false };
  const result = await node.router.send(node, coordinator, request, deadline).catch((error: unknown) => {
    // The error states the limit of a transaction, not that of this read.
    if (error instanceof ServiceError && error.reason === "VALUE_TOO_LARGE") return undefined;
    throw error;
  });
  return result?.results.flatMap((found, at) => {
    if (found?.kind !== "get" || found.value === undefined) return [];
    const { value: payload, revision, version } = found;
    return [{ key: registers[at] as string, current: { payload, revision, version } }];
  });
}
