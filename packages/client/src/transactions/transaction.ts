import type { Txn, TxnStep } from "@quorate/protos/contract";
import { QuorateError, isTransient } from "../error.ts";
import { invalidArgument, typeName } from "../input/validate.ts";
import type { ResponseTo, CallOptions, Runner } from "../operations/runner.ts";
import { status } from "../status.ts";
import { type RunContext, retryOnConflict } from "./retry.ts";
import { type ReadCache, TransactionRun, type Transaction } from "./run.ts";

type SendTxn = RunContext["sendTxn"];

type Validation = Pick<ResponseTo<Txn<TxnStep>>, "succeeded" | "results">;

const valid: Validation = { succeeded: true, results: [] };

/**
 * Runs a function as an atomic transaction. The function runs again if a value that it read has changed, even if it
 * threw. Otherwise an exception aborts the transaction.
 */
export async function runTransaction<Result>(
  runner: Runner,
  act: (transaction: Transaction) => Result | Promise<Result>,
  options: CallOptions = {},
): Promise<Result> {
  if (typeof act !== "function")
    throw invalidArgument(`transaction requires a function such as async (tx) => { … }, got ${typeName(act)}`);
  let cache: ReadCache = new Map();
  return await retryOnConflict(runner, "transaction", options, async (attempt) => {
    const send = attempt.sendTxn;
    const run = new TransactionRun(async (success) => (await send({ success, preview: true })).results, cache);
    cache = new Map();
    const ended = await runAndCommit(run, send, attempt, act);
    if (ended.kind === "changed") cache = run.toReadCache(ended.reread);
    return ended;
  });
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
  await run.end(attempt.nextTurn);
  const acted = await acting.catch((error: unknown) => {
    // A function that timed out while it waited for the cluster is not the cause.
    throw isTransient(error) && isTransient(run.failure) && !run.isStale ? run.failure : error;
  });
  if (acted.status === "fulfilled" && run.failure === undefined) {
    run.isCommitting = true;
    // A single read is atomic by itself.
    const isValid = run.steps.length === 0 && (run.compare.length <= 1 || run.isSnapshot);
    const { succeeded, results } = isValid ? valid : await sendIfUnchanged(run, send, { success: run.commitSteps });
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
