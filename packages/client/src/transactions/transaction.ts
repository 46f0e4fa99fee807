import type { Txn, TxnStep } from "@quorate/protos/contract";
import { QuorateError } from "../error.ts";
import { invalid } from "../input/validate.ts";
import type { AnswerTo, CallOptions, Operator, Runner } from "../operations/runner.ts";
import { status } from "../status.ts";
import { type Attempt, type Ended, repeat } from "./repeat.ts";
import { type Known, Run, type Transaction } from "./run.ts";
import { kindOf } from "./txn.ts";

type Ask = (txn: Partial<Txn<TxnStep>>) => Promise<AnswerTo<Txn<TxnStep>>>;

/**
 * Runs a function whose reads and writes happen at one instant. It runs again when something that it read has changed
 * meanwhile, even if it threw. Otherwise an exception ends the transaction, with nothing changed.
 */
export async function transaction<Result>(
  runner: Runner,
  operator: Operator,
  act: (transaction: Transaction) => Result | Promise<Result>,
  options: CallOptions = {},
): Promise<Result> {
  if (typeof act !== "function") throw invalid("transaction takes a function: async (tx) => { … }");
  let known: Known = new Map();
  return await repeat({ runner, operator, name: "transaction" }, options, async (attempt) => {
    const ask: Ask = async (parts) => {
      const txn: Txn<TxnStep> = { kind: "txn", compare: [], success: [], failure: [], preview: false, ...parts };
      return await attempt.ask((within) => operator.operate("transaction", kindOf(txn), txn, within));
    };
    const run = new Run(async (success) => (await ask({ success, preview: true })).results, known);
    known = new Map();
    const ended = await ending(run, ask, attempt, act);
    // One thing alone was there at one instant in any case.
    if (ended.kind === "changed" || (run.steps.length === 0 && run.compare.length <= 1)) return ended;
    const { succeeded, results } = await commit(run, ask);
    if (succeeded) return ended;
    known = run.knownBy(results);
    return { kind: "changed" };
  });
}

/** Runs the function once. A rejection or exception is thrown only if everything that the run read is still current. */
async function ending<Result>(
  run: Run,
  ask: Ask,
  attempt: Attempt,
  act: (transaction: Transaction) => Result | Promise<Result>,
): Promise<Ended<Result>> {
  const acting = attempt.act(() => act(run));
  // The run ends on a timeout too, so that a function that is still running can do nothing more.
  await Promise.allSettled([acting]);
  await run.end();
  const acted = await acting;
  if (acted.status === "fulfilled" && run.failure === undefined) return { kind: "done", result: acted.value };
  if (run.isStale || !(await isCurrent(run, ask))) return { kind: "changed" };
  throw acted.status === "rejected" ? acted.reason : run.failure;
}

/** Makes the changes if all that was read is there still, else reads it anew, at one instant: so others are less often faster. */
async function commit({ compare, steps, looks }: Run, ask: Ask): ReturnType<Ask> {
  try {
    return await ask({ compare, success: steps, failure: looks });
  } catch (error) {
    // What is there now may be too much for one answer.
    if (!(error instanceof QuorateError) || error.reason !== "VALUE_TOO_LARGE") throw error;
    return await ask({ compare, success: steps });
  }
}

/** Whether everything that the run read is unchanged. Rejects if an outage or a cancellation leaves that open. */
async function isCurrent({ compare, failure }: Run, ask: Ask): Promise<boolean> {
  // An outage that ended the run has nothing to do with its reads.
  if (compare.length === 0 || isTransient(failure)) return true;
  try {
    return (await ask({ compare, preview: true })).succeeded;
  } catch (error) {
    if (isTransient(error) || (error instanceof QuorateError && error.code === status.CANCELLED)) throw error;
    // For example too many reads for one transaction: a rerun would fail in the same way.
    return true;
  }
}

function isTransient(error: unknown): boolean {
  return error instanceof QuorateError && error.retryable;
}
