import { AsyncLocalStorage } from "node:async_hooks";
import { QuorateError } from "../error.ts";
import { invalid, requireOptions } from "../input/validate.ts";
import { reserveMs } from "../operations/operation.ts";
import type { CallOptions, Operator, Runner } from "../operations/runner.ts";
import { status } from "../status.ts";
import { now, pause, within } from "../wait.ts";
import type { OnceOptions } from "./once.ts";

/**
 * The longest pause before a function runs again. It is as long as its last run at most, and shorter with each: whoever was
 * faster has to read first what this one knows already, and who has lost often is to come next.
 */
const pauseMsMax = 250;

/** The transaction whose function runs the present code. */
const around = new AsyncLocalStorage<{ readonly operator: Operator; isOver: boolean }>();

/** How a run ended. It is of no use if what it read has changed meanwhile. */
export type Ended<Result> = { readonly kind: "done"; readonly result: Result } | { readonly kind: "changed" };

/** The time and the patience that all runs of a function share. */
export interface Attempt {
  /** Runs the caller's function. Rejects only on a timeout or cancellation, even if the function is still running. */
  act<Result>(act: () => Result | Promise<Result>): Promise<PromiseSettledResult<Awaited<Result>>>;
  /** Runs an operation with what is left of the time. */
  ask<Result>(operate: (options: CallOptions) => Promise<Result>): Promise<Result>;
}

/** Runs it until what it read has not changed meanwhile. Whatever else goes wrong ends it, an unknown outcome first of all. */
export async function repeat<Result>(
  { runner, operator, name }: { readonly runner: Runner; readonly operator: Operator; readonly name: string },
  options: CallOptions,
  runOnce: (attempt: Attempt) => Promise<Ended<Result>>,
): Promise<Result> {
  if ((options as OnceOptions | null)?.idempotencyKey !== undefined) {
    throw invalid(`${name} cannot take an idempotencyKey, because a function's result cannot be replayed; use txn`);
  }
  requireOptions(options);
  const outer = around.getStore();
  if (outer?.isOver === false && outer.operator === operator) {
    throw invalid(
      `this ${name} would happen again whenever the transaction around it runs again; use what that was given`,
    );
  }
  return await runner.stoppable(name, options, async (timeoutMs, stop, interruption) => {
    const endBy = now() + timeoutMs;
    // What is begun in the last moment trades the certainty that nothing was applied for a slim chance.
    const startBy = endBy - reserveMs({ kind: "write", startMs: timeoutMs });
    const late = (why: string): QuorateError => outOfTime(name, timeoutMs, why);
    const attempt: Attempt = {
      async act(act) {
        const mark = { operator, isOver: false };
        const acting = around.run(mark, async () => act());
        const waited = await within(Promise.allSettled([acting]), startBy - now(), stop);
        mark.isOver = true;
        if (waited.kind === "value") return waited.value[0];
        throw waited.kind === "stopped" ? interruption("not-applied") : late("its function has not returned");
      },
      async ask(operate) {
        try {
          return await operate({ timeoutMs: Math.max(1, endBy - now()), signal: stop });
        } catch (error) {
          // Whether that was the caller's signal or the end of the client is not known there.
          const isStopped =
            error instanceof QuorateError && error.reason === "CANCELLED" && error.outcome !== "applied";
          throw isStopped ? interruption(error.outcome) : error;
        }
      },
    };
    for (let runs = 1; ; runs++) {
      const beganAt = now();
      const ended = await runOnce(attempt);
      if (ended.kind === "done") return ended.result;
      const most = Math.min(pauseMsMax, (now() - beganAt) / runs);
      await pause(Math.min(Math.random() * most, startBy - now()), stop);
      if (stop.aborted) throw interruption("not-applied");
      if (now() >= startBy) throw late(`what it read was changed by others in each of ${runs} runs`);
    }
  });
}

function outOfTime(name: string, timeoutMs: number, why: string): QuorateError {
  return new QuorateError(`the ${name} did not end within ${timeoutMs} ms: ${why}; nothing was applied`, {
    reason: "DEADLINE",
    outcome: "not-applied",
    retryable: true,
    code: status.DEADLINE_EXCEEDED,
  });
}
