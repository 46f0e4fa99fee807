import { OperationError } from "@quorate/replica";
import type { BaseContext } from "./context.ts";
import { ServiceError } from "./error.ts";

/** A task counts as failing for this long after an error, and logs at most one error in this time. */
const recentMs = 60_000;

/** The unexpected errors of background tasks, which retry indefinitely and have no caller to report to. */
export class TaskErrors {
  readonly #node: Pick<BaseContext, "clock" | "log">;
  readonly #tasks = new Map<string, { readonly failedAtMs: number; readonly loggedAtMs: number }>();

  constructor(node: Pick<BaseContext, "clock" | "log">) {
    this.#node = node;
  }

  /** The tasks that have failed recently. */
  get failing(): readonly string[] {
    const sinceMs = this.#node.clock.now() - recentMs;
    return [...this.#tasks].filter(([, { failedAtMs }]) => failedAtMs > sinceMs).map(([task]) => task);
  }

  /**
   * Records an error unless it is a routine one, such as a timeout or a lost quorum, which is reported elsewhere.
   * `task` is a constant that completes "could not".
   */
  report(task: string, error: unknown, fields: object = {}): void {
    if (error instanceof OperationError || error instanceof ServiceError) return;
    const { clock, log } = this.#node;
    const [nowMs, loggedAtMs = Number.NEGATIVE_INFINITY] = [clock.now(), this.#tasks.get(task)?.loggedAtMs];
    const shouldLog = nowMs - loggedAtMs >= recentMs;
    this.#tasks.set(task, { failedAtMs: nowMs, loggedAtMs: shouldLog ? nowMs : loggedAtMs });
    if (shouldLog) log.error({ err: error, ...fields }, `could not ${task}; it will be retried`);
  }

  /** Returns `result`, and reports its error if it rejects. */
  observe<Result>(task: string, result: Promise<Result>, fields?: object): Promise<Result> {
    result.catch((error: unknown) => this.report(task, error, fields));
    return result;
  }
}
