import { AsyncLocalStorage } from "node:async_hooks";
import { unknownOutcomeAdvice } from "@quorate/primitives";
import type { Txn, TxnStep } from "@quorate/protos/contract";
import { QuorateError, createError, withMessage } from "../error.ts";
import { invalidArgument, requireOptions } from "../input/validate.ts";
import { deadlineMarginMs } from "../operations/operation.ts";
import type { CallOptions, ResponseTo, Runner } from "../operations/runner.ts";
import { waitWithTimeout } from "../wait.ts";
import type { OnceOptions } from "../operations/idempotency.ts";
import { PrioritySender } from "./priority.ts";

/** The transaction whose function is currently running, used to detect nesting. */
const currentRun = new AsyncLocalStorage<{ readonly runner: Runner; isOver: boolean }>();

/** The result of one run of a transaction function. `changed` means that its reads are stale and it must be retried. */
export type RunResult<Result> = { readonly kind: "done"; readonly result: Result } | { readonly kind: "changed" };

/** Applies the deadline and the signal that all runs of a function share. */
export interface RunContext {
  /** Runs the caller's function. Rejects only on a timeout or cancellation, even if the function is still running. */
  runCallback<Result>(callback: () => Result | Promise<Result>): Promise<PromiseSettledResult<Awaited<Result>>>;
  /** Runs an operation with the remaining time as its timeout. */
  runOperation<Result>(operate: (options: CallOptions) => Promise<Result>): Promise<Result>;
  /** Resolves in the next turn of the event loop. */
  readonly nextTurn: () => Promise<void>;
  /** Runs a transaction as such an operation. In a retry, it has priority over newer writes of the keys that it compares. */
  readonly sendTxn: (parts: Partial<Txn<TxnStep>>) => Promise<ResponseTo<Txn<TxnStep>>>;
}

/** Runs `runOnce` until it completes without a conflict. Any error ends the loop, in particular an unknown outcome. */
export async function retryOnConflict<Result>(
  runner: Runner,
  name: string,
  options: CallOptions,
  runOnce: (attempt: RunContext) => Promise<RunResult<Result>>,
): Promise<Result> {
  checkCall(name, runner, options);
  return await runner.runCancellable(name, options, async (timeoutMs, stop, interruption) => {
    const { platform } = runner;
    const deadline = platform.now() + timeoutMs;
    // A commit that starts just before the deadline rarely succeeds, and would turn a not-applied outcome into an
    // unknown one.
    const startBy = deadline - deadlineMarginMs({ kind: "write", startMs: timeoutMs });
    let conflicts = 0;
    let requests = 0;
    const timeoutError = (): QuorateError => transactionTimeoutError(name, timeoutMs, conflicts, requests > 0);
    const sender = new PrioritySender(platform, runner, name);
    const attempt: RunContext = {
      sendTxn: (parts) => attempt.runOperation((callOptions) => sender.send(parts, callOptions)),
      nextTurn: () => new Promise((resolve) => platform.defer(resolve)),
      async runCallback(act) {
        const mark = { runner, isOver: false };
        const acting = currentRun.run(mark, async () => act());
        const waited = await waitWithTimeout(platform, Promise.allSettled([acting]), startBy - platform.now(), stop);
        mark.isOver = true;
        if (waited.kind === "value") return waited.value[0];
        throw waited.kind === "stopped" ? interruption("not-applied") : timeoutError();
      },
      async runOperation(operate) {
        const leftMs = Math.max(1, deadline - platform.now());
        requests++;
        try {
          return await operate({ timeoutMs: leftMs, signal: stop });
        } catch (error) {
          if (!(error instanceof QuorateError)) throw error;
          // The inner operation cannot tell whether the caller's signal or client.close() cancelled it.
          if (error.reason === "CANCELLED" && error.outcome !== "applied") throw interruption(error.outcome);
          // If conflicts used up most of the time, the timeout of the last request says nothing about the cluster.
          const isStarved = conflicts > 0 && leftMs < timeoutMs / 2 && error.reason === "NO_QUORUM";
          throw isStarved && error.outcome === "not-applied"
            ? withCauseOf(error, timeoutError())
            : withFunctionAdvice(error);
        } finally {
          requests--;
        }
      },
    };
    try {
      for (;;) {
        const ended = await runOnce(attempt);
        if (ended.kind === "done") return ended.result;
        conflicts++;
        if (stop.aborted) throw interruption("not-applied");
        if (platform.now() >= startBy) throw timeoutError();
        sender.beginRetry();
      }
    } finally {
      sender.release();
    }
  });
}

/** Says why a call with a function lacks an option that the other writes have. */
export function rejectIdempotencyKey(name: string, options: CallOptions): void {
  if ((options as OnceOptions | null)?.idempotencyKey !== undefined) {
    throw invalidArgument(
      `${name}() does not support idempotencyKey, because its callback runs in the client; use txn() instead`,
    );
  }
}

function checkCall(name: string, runner: Runner, options: CallOptions): void {
  rejectIdempotencyKey(name, options);
  requireOptions(options);
  const outer = currentRun.getStore();
  if (outer?.isOver === false && outer.runner === runner) {
    throw invalidArgument(
      `${name} cannot be called inside a transaction or update function, which may run more than once; use the function's argument instead`,
    );
  }
}

/** Replaces the advice after an unknown outcome, because a function takes neither an idempotency key nor a revision. */
function withFunctionAdvice(error: QuorateError): QuorateError {
  if (!error.message.includes(unknownOutcomeAdvice)) return error;
  const advice =
    "the commit may have been applied or may be applied later, so a retry can apply it twice unless the function stores an ID of the request, and changes nothing if it finds that ID";
  return withMessage(error, error.message.replace(unknownOutcomeAdvice, advice));
}

/** Keeps the reason code of an error, and takes the message and metadata of another. */
function withCauseOf(error: QuorateError, { message, metadata }: QuorateError): QuorateError {
  return withMessage(error, message, { metadata, cause: error });
}

/**
 * Builds the timeout error. A starved function is usually still running at the deadline, so the message blames the
 * conflicts if there were any.
 */
function transactionTimeoutError(name: string, timeoutMs: number, conflicts: number, isWaiting: boolean): QuorateError {
  const attempts = conflicts === 1 ? "1 attempt" : `${conflicts} attempts`;
  const why =
    conflicts === 0
      ? `${isWaiting ? "it was waiting for a response from the cluster" : "its function did not return"}; nothing was applied`
      : `${attempts} conflicted with concurrent writes; nothing was applied. Shorten the function, read fewer busy keys or increase timeoutMs`;
  const metadata = conflicts === 0 ? {} : { cause: "contention", conflicts: String(conflicts) };
  return createError("DEADLINE", `the ${name} timed out after ${timeoutMs} ms: ${why}`, { metadata });
}
