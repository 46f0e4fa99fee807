import type { Txn, TxnStep } from "@quorate/protos/contract";
import { QuorateError, isTransient } from "../error.ts";
import { invalidArgument, typeName } from "../input/validate.ts";
import type { ResponseTo, CallOptions, Operator, Runner } from "../operations/runner.ts";
import { status } from "../status.ts";
import { type RunContext, type RunResult, retryOnConflict } from "./retry.ts";
import { type ReadCache, TransactionRun, type Transaction } from "./run.ts";
import { operationKindOf } from "./txn.ts";

type SendTxn = (txn: Partial<Txn<TxnStep>>) => Promise<ResponseTo<Txn<TxnStep>>>;

type Validation = Pick<ResponseTo<Txn<TxnStep>>, "succeeded" | "results">;

const valid: Validation = { succeeded: true, results: [] };

/** The minimum allowance for the round trip between two attempts. */
const roundTripMsMin = 50;

/**
 * Runs a function as an atomic transaction. The function runs again if a value that it read has changed, even if it
 * threw. Otherwise an exception aborts the transaction.
 */
export async function runTransaction<Result>(
  runner: Runner,
  operator: Operator,
  act: (transaction: Transaction) => Result | Promise<Result>,
  options: CallOptions = {},
): Promise<Result> {
  if (typeof act !== "function")
    throw invalidArgument(`transaction requires a function such as async (tx) => { … }, got ${typeName(act)}`);
  let cache: ReadCache = new Map();
  const beganAt = runner.platform.now();
  let [runs, id] = [0, ""];
  // The duration of the fastest request so far, as an estimate of the round trip to the node.
  let fastestMs: number | undefined;
  /** The last request, if it caused the node to reserve the transaction's keys. */
  let reserving: Txn<TxnStep> | undefined;
  const runOnce = async (attempt: RunContext): Promise<RunResult<Result>> => {
    // After a conflict, the node reserves the transaction's keys, so that older transactions commit first.
    if (runs++ === 1) id = runner.platform.uuid();
    const runBeganAt = runner.platform.now();
    const send: SendTxn = async (parts) => {
      let txn: Txn<TxnStep> = { kind: "txn", compare: [], success: [], failure: [], preview: false, ...parts };
      if (id !== "" && txn.compare.length > 0) {
        const roundTripMs = Math.max(roundTripMsMin, 2 * (fastestMs ?? 0));
        const reserveMs = Math.ceil(roundTripMs + 2 * (runner.platform.now() - runBeganAt));
        txn = { ...txn, retry: { id, ageMs: Math.ceil(runner.platform.now() - beganAt), reserveMs } };
      }
      const sentAt = runner.platform.now();
      const response = await attempt.runOperation((callOptions) =>
        operator.operate("transaction", operationKindOf(txn), txn, callOptions),
      );
      if (txn.retry !== undefined) reserving = response.succeeded || txn.preview ? undefined : txn;
      fastestMs = Math.min(fastestMs ?? Number.POSITIVE_INFINITY, runner.platform.now() - sentAt);
      return response;
    };
    const run = new TransactionRun(async (success) => (await send({ success, preview: true })).results, cache);
    cache = new Map();
    const ended = await runAndCommit(run, send, attempt, act);
    if (ended.kind === "done") return ended;
    cache = run.toReadCache(ended.reread);
    // Single-key commits can be proposed by different nodes, so only a backoff keeps their ballots from preempting each
    // other.
    return { kind: "changed", isRefreshed: cache.size > 1 };
  };
  try {
    return await retryOnConflict({ runner, operator, name: "transaction" }, options, runOnce);
  } finally {
    if (reserving !== undefined) releaseReservation(operator, reserving);
  }
}

/**
 * Releases the reservation of a transaction that ended without a commit, by repeating its comparisons without the writes.
 * The caller does not wait, and errors are ignored, because a reservation also expires.
 */
function releaseReservation(operator: Operator, reserving: Txn<TxnStep>): void {
  const txn = { ...reserving, success: [], failure: [] };
  operator
    .operate("transaction", operationKindOf(txn), txn, { timeoutMs: reserving.retry?.reserveMs })
    .catch(() => undefined);
}

/**
 * The result of one run of a transaction function. After a conflict, `reread` has the current values of the read set,
 * or is empty if they are not known.
 */
type RunOutcome<Result> =
  | { readonly kind: "done"; readonly result: Result }
  | { readonly kind: "changed"; readonly reread: Validation["results"] };

/**
 * Runs the function once and commits its writes. A result, rejection or exception is reported only if all values that the
 * run read were current at one time during the call. A run that writes nothing can therefore finish on the values that the
 * previous validation returned, so concurrent writers cannot starve it.
 */
async function runAndCommit<Result>(
  run: TransactionRun,
  send: SendTxn,
  attempt: RunContext,
  act: (transaction: Transaction) => Result | Promise<Result>,
): Promise<RunOutcome<Result>> {
  const acting = attempt.runCallback(() => act(run));
  // End the run on a timeout too, so that a function that is still running cannot start further operations.
  await Promise.allSettled([acting]);
  await run.end();
  const acted = await acting.catch((error: unknown) => {
    // A function that timed out while it waited for the cluster is not the cause.
    throw isTransient(error) && isTransient(run.failure) && !run.isStale ? run.failure : error;
  });
  if (acted.status === "fulfilled" && run.failure === undefined) {
    // A single read is atomic by itself.
    const isValid = run.steps.length === 0 && (run.compare.length <= 1 || run.isSnapshot);
    const { succeeded, results } = isValid ? valid : await sendIfUnchanged(run, send, { success: run.steps });
    return succeeded ? { kind: "done", result: acted.value } : { kind: "changed", reread: results };
  }
  if (run.isStale) return { kind: "changed", reread: [] };
  const { succeeded, results } = await validateFailedRun(run, send);
  if (!succeeded) return { kind: "changed", reread: results };
  throw acted.status === "rejected" ? acted.reason : run.failure;
}

/**
 * Sends the transaction on the condition that the read set is unchanged. Otherwise rereads it in the same request, which
 * shortens the window for the next conflict.
 */
async function sendIfUnchanged(
  { compare, rereadSteps }: TransactionRun,
  send: SendTxn,
  parts: Partial<Txn<TxnStep>>,
): Promise<Validation> {
  try {
    return await send({ ...parts, compare, failure: rereadSteps });
  } catch (error) {
    // The reread values may be too large for one response.
    if (!(error instanceof QuorateError) || error.reason !== "VALUE_TOO_LARGE") throw error;
    return await send({ ...parts, compare });
  }
}

/** Validates the reads of a run that failed. Rejects if an outage or a cancellation prevents the check. */
async function validateFailedRun(run: TransactionRun, send: SendTxn): Promise<Validation> {
  const { compare, failure } = run;
  // An outage that ended the run has nothing to do with its reads.
  if (compare.length === 0 || isTransient(failure)) return valid;
  // A failed operation, such as a rejected transition, may have seen a later state than the snapshot.
  if (failure === undefined && run.isSnapshot) return valid;
  try {
    return await sendIfUnchanged(run, send, { preview: true });
  } catch (error) {
    if (isTransient(error) || (error instanceof QuorateError && error.code === status.CANCELLED)) throw error;
    // Any other error, such as too many reads for one transaction, would recur in a rerun.
    return valid;
  }
}
