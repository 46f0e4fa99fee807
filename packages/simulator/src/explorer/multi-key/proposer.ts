import {
  type ConditionalAcceptBody,
  type ResponseBody,
  type TransactionStep,
  decodeEnvelope,
  emptyEnvelope,
  encodeEnvelope,
  proposeValue,
} from "@quorate/replica/internal";
import {
  type Accepted,
  type Answer,
  type Ballot,
  type Committed,
  type Condition,
  type Found,
  type Promised,
  type PromisedAll,
  type ProposerId,
  type Recovery,
  acceptVerdict,
  assert,
  conditionOf,
  maxBallot,
  prepareAllVerdict,
  zeroBallot,
} from "@quorate/synod";
import type { MultiKeyCore } from "./core.ts";
import { type Outcome, appendEntry, logOf } from "./history.ts";
import { type Request, epoch, quorum } from "./store.ts";

// The order in which a replica calls the production functions: see `ProposalAttempt`, `MultiKeyRounds` and `KeyRounds`.

/** An operation of a scope. `keys` has one letter per key. */
export type Operation =
  | {
      readonly kind: "transaction";
      readonly keys: string;
      /** The keys that it reads but does not write. */
      readonly readOnly?: string;
      /** A key that the same process writes while the proposal is in doubt. */
      readonly writesInDoubt?: string;
    }
  | { readonly kind: "write"; readonly keys: string }
  /** Recovers a transaction, as a round does after it has found the record. The first id of proposer P is P1. */
  | { readonly kind: "recover"; readonly keys: string; readonly id: string };

type Task =
  | Operation
  /** Decides whether the proposal with this number was applied (M7). Its transaction is the next task. */
  | { readonly kind: "check"; readonly keys: string; readonly number: number }
  | {
      readonly kind: "resolve";
      readonly keys: string;
      readonly id: string;
      readonly ballot: Ballot;
      readonly plan: Recovery;
    }
  | { readonly kind: "finish"; readonly keys: string; readonly values: readonly Uint8Array[] };

/** A promise, with the value to build on. */
interface Base {
  readonly ballot: Ballot;
  readonly value: Uint8Array | undefined;
  /** Present if only the proposer's own store has promised (R50). */
  readonly condition?: Condition | undefined;
}

export interface Proposer {
  readonly name: string;
  /** What remains to be done, starting with the current task. */
  readonly tasks: readonly Task[];
  /** The last operation number used (R17). */
  readonly number: number;
  readonly preparesLeft: number;
  readonly promises: Readonly<Record<string, Base | undefined>>;
  /** The number of requests for which it awaits a quorum. */
  readonly awaited: number;
  /** What it reports if its single-key round is chosen. */
  readonly outcome: Outcome | undefined;
}

export interface ProposerStep {
  readonly proposer: Proposer;
  readonly sent?: readonly Request[];
  readonly outcome?: Outcome | undefined;
}

/** The ballot that a proposer needs to start its current task: that of a prepare, or the `next` of an accept. */
export type Need =
  | { readonly kind: "prepare"; readonly keys: readonly string[]; readonly mayBeLocal: boolean }
  | { readonly kind: "next"; readonly above: Ballot; readonly isUsedLater: boolean };

/** The ballot inside all envelopes. Real ones would only tell equivalent states apart; S9 checks revisions. */
const envelopeBallot: Ballot = { ...zeroBallot, epoch, counter: 1 };

const absentValue = encodeEnvelope(emptyEnvelope);

/** Drops what has no further effect, so that equivalent proposers are equal. One that cannot prepare stops. */
export function normalize(proposer: Proposer): Proposer {
  const { name, tasks, number, preparesLeft, promises, awaited, outcome } = proposer;
  if (tasks.length === 0 || (awaited === 0 && preparesLeft === 0 && needOf(proposer).kind === "prepare"))
    return { name, tasks: [], number: 0, preparesLeft: 0, promises: {}, awaited: 0, outcome: undefined };
  const useful = Object.keys(promises).filter((key) => usesKey(tasks, key));
  const kept = Object.fromEntries(useful.toSorted().map((key) => [key, promises[key]]));
  return { name, tasks, number, preparesLeft, promises: kept, awaited, outcome };
}

export function needOf({ tasks, promises }: Proposer): Need {
  const [task, ...rest] = tasks as [Task, ...Task[]];
  const keys = task.keys.split("");
  const isUsedLater = keys.some((key) => usesKey(rest, key));
  if (task.kind === "resolve") return { kind: "next", above: task.ballot, isUsedLater };
  // A recovery never relies on cached promises (M6).
  const missing = task.kind === "recover" ? keys : keys.filter((key) => promises[key] === undefined);
  if (missing.length > 0)
    return { kind: "prepare", keys: missing, mayBeLocal: task.kind === "transaction" || task.kind === "write" };
  return { kind: "next", above: keys.map((key) => (promises[key] as Base).ballot).reduce(maxBallot), isUsedLater };
}

/**
 * Sends the requests of the current task, with a new ballot that satisfies {@link needOf}. With `isLocal`, a prepare goes
 * only to the proposer's own store.
 */
export function startTask(core: MultiKeyCore, proposer: Proposer, ballot: Ballot, isLocal: boolean): ProposerStep {
  const task = proposer.tasks[0] as Task;
  const need = needOf(proposer);
  if (need.kind === "prepare") {
    const { keys } = need;
    const request: Request =
      task.kind === "write" || task.kind === "check"
        ? { kind: "prepare", key: task.keys, ballot }
        : { kind: "prepareAll", keys, ballot, transaction: task.kind === "recover" ? task.id : undefined };
    const local: Request = { kind: "prepareAll", keys, ballot, transaction: undefined, localTo: proposer.name };
    return send({ ...proposer, preparesLeft: proposer.preparesLeft - 1 }, keys, [isLocal ? local : request]);
  }
  if (task.kind === "transaction") return proposeTransaction(proposer, task, ballot);
  return task.kind === "resolve" ? resolve(proposer, task, ballot) : proposeSingleKey(core, proposer, task, ballot);
}

/** Handles the replies to an awaited request. Returns undefined until they form a quorum. */
export function handleReplies(
  core: MultiKeyCore,
  before: Proposer,
  request: Request,
  answers: readonly Answer<ResponseBody>[],
): ProposerStep | undefined {
  const proposer = { ...before, awaited: before.awaited - 1 };
  const [task, ...rest] = proposer.tasks as [Task, ...Task[]];
  if (request.kind === "prepareAll" && request.localTo !== undefined)
    return useLocalPromises(proposer, request, answers[0]?.reply as PromisedAll);
  if (request.kind === "prepare") {
    const verdict = core.prepareVerdict(quorum, answers as readonly Answer<Promised>[]);
    return verdict.kind === "won" ? usePromises(proposer, [request.key], request.ballot, [verdict.found]) : undefined;
  }
  if (request.kind === "prepareAll") {
    const { keys, ballot, transaction: id } = request;
    const verdict = prepareAllVerdict(quorum, answers as readonly Answer<PromisedAll>[], keys.length);
    if (verdict.kind !== "won") return undefined;
    if (id === undefined) return usePromises(proposer, keys, ballot, verdict.found);
    const plan = core.planRecovery(id, verdict.selected);
    const isResolved = plan.values.every((value) => value === undefined);
    const tasks = isResolved ? rest : [{ kind: "resolve", keys: task.keys, id, ballot, plan } as const, ...rest];
    return { proposer: { ...proposer, tasks } };
  }
  if (request.kind === "commit") {
    if (core.commitVerdict(quorum, answers as readonly Answer<Committed>[]).kind !== "won") return undefined;
    assert(task.kind === "finish", "a commit must follow an accept");
    const cached = cachePromises(proposer, request.keys, request.next, task.values);
    return { proposer: { ...cached, tasks: rest }, sent: [{ kind: "forget", ids: [request.id] }] };
  }
  const verdict = acceptVerdict(quorum, answers as readonly Answer<Accepted>[]);
  if (verdict.kind !== "won") return undefined;
  if (request.kind === "acceptAll") {
    const { id, keys, ballots, values, next } = request;
    const finishing: Proposer = { ...proposer, tasks: [{ kind: "finish", keys: task.keys, values }, ...rest] };
    const outcome = task.kind === "transaction" ? { id, isApplied: true } : undefined;
    return { ...send(finishing, keys, [{ kind: "commit", id, keys, ballots, next }]), outcome };
  }
  assert(request.kind === "accept" && request.next !== undefined, "a forget notice has no replies");
  const after = verdict.nextPromised ? cachePromises(proposer, [request.key], request.next, [request.value]) : proposer;
  return after.awaited > 0 ? { proposer: after } : completeTask(after);
}

/**
 * Returns the ways in which a proposer continues after a timeout. There are none for a prepare, whose failure is the
 * same as a later start, or for a single-key round, whose retries S2 checks.
 */
export function timeOut(before: Proposer, request: Request): readonly Proposer[] {
  const proposer = { ...before, awaited: 0 };
  const { tasks, number, preparesLeft } = proposer;
  const [task, ...rest] = tasks;
  if (preparesLeft === 0) return [];
  if (task?.kind === "resolve" || task?.kind === "finish") return [{ ...proposer, tasks: rest }];
  if (task?.kind !== "transaction" || request.kind !== "acceptAll") return [];
  const writes: readonly Task[] = task.writesInDoubt === undefined ? [] : [{ kind: "write", keys: task.writesInDoubt }];
  return request.keys.map((key) => ({
    ...proposer,
    tasks: [...writes, { kind: "check", keys: key, number }, ...tasks],
  }));
}

function usesKey(tasks: readonly Task[], key: string): boolean {
  return tasks.some(({ keys }) => keys.includes(key));
}

/** Sends requests that use up the promises of `keys` (R15). */
function send(proposer: Proposer, keys: readonly string[], sent: readonly Request[]): ProposerStep {
  const promises = { ...proposer.promises, ...Object.fromEntries(keys.map((key) => [key, undefined])) };
  return { proposer: { ...proposer, promises, awaited: sent.length }, sent };
}

/** Sends an accept, which is conditional if only the proposer's own store has promised one of its keys (R50). */
function sendAccept(
  proposer: Proposer,
  keys: readonly string[],
  accept: ConditionalAcceptBody["accept"],
): ProposerStep {
  const conditions = keys.map((key) => proposer.promises[key]?.condition);
  const isConditional = conditions.some((condition) => condition !== undefined);
  return send(proposer, keys, [
    isConditional ? { ...accept, conditional: { proposer: proposer.name, conditions } } : accept,
  ]);
}

/** Keeps the promises of the proposer's own store, unless a key has an unmarked record there. */
function useLocalPromises(
  proposer: Proposer,
  { keys, ballot }: Request & { kind: "prepareAll" },
  { reports }: PromisedAll,
): ProposerStep {
  const bases = reports.map((report) => ({ ballot, value: report.value, condition: conditionOf(report) }));
  if (bases.some(({ condition }) => condition === undefined)) return { proposer };
  const added = Object.fromEntries(keys.map((key, at) => [key, bases[at]]));
  return { proposer: { ...proposer, promises: { ...proposer.promises, ...added } } };
}

function cachePromises(
  proposer: Proposer,
  keys: readonly string[],
  ballot: Ballot,
  values: readonly Base["value"][],
): Proposer {
  const added = Object.fromEntries(keys.map((key, at) => [key, { ballot, value: values[at] }]));
  return { ...proposer, promises: { ...proposer.promises, ...added } };
}

/** Keeps the promises of a prepare phase, or discards them and recovers the unfinished transactions first (M5). */
function usePromises(
  proposer: Proposer,
  keys: readonly string[],
  ballot: Ballot,
  found: readonly Found[],
): ProposerStep {
  const records = new Map(found.flatMap(({ unfinished }) => (unfinished ? [[unfinished.id, unfinished.keys]] : [])));
  const values = found.map(({ value }) => value);
  if (records.size === 0) return { proposer: cachePromises(proposer, keys, ballot, values) };
  const recoveries = Array.from(records, ([id, all]): Task => ({ kind: "recover", keys: all.join(""), id }));
  return { proposer: { ...proposer, tasks: [...recoveries, ...proposer.tasks] } };
}

function completeTask(proposer: Proposer): ProposerStep {
  const { tasks, outcome } = proposer;
  // A transaction that was not applied remains, and is evaluated again under a new id.
  const count = tasks[0]?.kind === "check" && outcome?.isApplied === true ? 2 : 1;
  return { proposer: { ...proposer, tasks: tasks.slice(count), outcome: undefined }, outcome };
}

function nameOf({ name }: Proposer, number: number): Parameters<typeof proposeValue>[0] {
  return { id: `${name}${number}`, process: name as ProposerId, number };
}

function proposeTransaction(proposer: Proposer, task: Task & { kind: "transaction" }, next: Ballot): ProposerStep {
  const { readOnly = "" } = task;
  const keys = task.keys.split("");
  const name = nameOf(proposer, proposer.number + 1);
  const valueOf = (key: string) => proposer.promises[key]?.value ?? absentValue;
  const read = Object.fromEntries(Array.from(readOnly, (key) => [key, logOf(valueOf(key))]));
  const written = keys.filter((key) => !readOnly.includes(key)).join("");
  const values = keys.map((key) => {
    const write = key in read ? undefined : { payload: appendEntry(logOf(valueOf(key)), name.id, written, read) };
    return proposeValue(name, decodeEnvelope(valueOf(key)), envelopeBallot, write);
  });
  const ballots = keys.map((key) => (proposer.promises[key] as Base).ballot);
  const proposal = { id: name.id, keys, ballots, values, previous: keys.map(valueOf), next };
  return sendAccept({ ...proposer, number: name.number }, keys, { kind: "acceptAll", ...proposal });
}

/** Proposes a transaction again, or rewrites the keys that still show it, each with a plain accept (M6). */
function resolve(proposer: Proposer, task: Task & { kind: "resolve" }, next: Ballot): ProposerStep {
  const { id, ballot, plan } = task;
  const keys = task.keys.split("");
  if (plan.kind === "complete") {
    const { values, previous } = plan;
    const ballots = keys.map(() => ballot);
    return send(proposer, keys, [{ kind: "acceptAll", id, keys, ballots, values, previous, next }]);
  }
  const rewrites = keys.flatMap((key, at): readonly Request[] => {
    const value = plan.values[at];
    return value === undefined ? [] : [{ kind: "accept", key, ballot, value, next }];
  });
  return send(proposer, keys, rewrites);
}

function proposeSingleKey(core: MultiKeyCore, proposer: Proposer, task: Task, next: Ballot): ProposerStep {
  const key = task.keys;
  const { ballot, value } = proposer.promises[key] as Base;
  const name = nameOf(proposer, task.kind === "check" ? task.number : proposer.number + 1);
  const transactionStep: TransactionStep<unknown> | undefined =
    task.kind === "check" ? core.checkProposal(name, envelopeBallot) : undefined;
  const change = () => ({ kind: "write", payload: appendEntry(logOf(value), name.id, key), output: "in" }) as const;
  const { envelope, changed, steps, lastNumber } = core.applyOperations(
    [{ change, transactionStep, doubt: undefined }],
    {
      envelope: value && decodeEnvelope(value),
      floor: zeroBallot,
      ballot: envelopeBallot,
      origin: name.process,
      lastNumber: proposer.number,
    },
  );
  const [step] = steps;
  assert(step?.kind === "answer" && step.answer.output !== "unknown", "no deduplication entry is ever evicted");
  const after = { ...proposer, number: lastNumber, outcome: { id: name.id, isApplied: step.answer.output === "in" } };
  // A round that leaves an absent key unchanged has no accept phase.
  if (value === undefined && !changed) return completeTask(send(after, [key], []).proposer);
  return sendAccept(after, [key], { kind: "accept", key, ballot, value: encodeEnvelope(envelope), next });
}
