import { type ClaimedEffectReceived, services } from "@quorate/protos/calls";
import { isTracingEnabled, runInConsumerSpan } from "../connection/tracing.ts";
import { QuorateError } from "../error.ts";
import type { Runner } from "../operations/runner.ts";
import { sleep, waitWithTimeout } from "../wait.ts";
import type { WorkSettings } from "./options.ts";
import {
  type Failed,
  type Outcome,
  successOutcome,
  errorOutcome,
  intendedErrorOf,
  timeoutOutcome,
  undeliverableOutcome,
} from "./outcome.ts";

/**
 * How long an effect handler may keep running after its signal is aborted, before it stops counting towards the
 * worker's concurrency limit.
 */
export const abortGraceMs = 5_000;
/**
 * If reporting an effect's result fails, the report is retried until the attempt's timeout and for at least this long,
 * because rerunning the handler costs more. The upper limit lets another worker take over from one that cannot report.
 */
const reportMsMin = 60_000;
const reportMsMax = 60 * 60_000;
const reportPauseMs = 1_000;
/**
 * A context key through which a dispatching handler, such as that of `@quorate/xstate`, finds the handlers that the
 * user has overridden.
 */
const handlersKey = Symbol.for("quorate.handlers");

/** An effect from a poll. Its version is a number in a session, and a string in a unary call. */
export type ClaimedEffect = Omit<ClaimedEffectReceived, "version"> & { readonly version: string | number };

/** The worker that runs an attempt. */
export interface AttemptOwner {
  readonly runner: Runner;
  readonly settings: WorkSettings;
  /** Aborted when the worker has shut down. */
  readonly ended: AbortSignal;
}

/** One attempt of an effect that this worker has claimed. Runs the handler and reports its result to the cluster. */
export class EffectRun {
  readonly effect: ClaimedEffect;
  readonly #owner: AttemptOwner;
  readonly #abort = new AbortController();
  readonly #deadline: number;
  #isRunning = true;
  #hasStarted = false;
  #failureReport: Promise<void> | undefined;
  /** The handler's successful result. */
  #done: Outcome | undefined;

  /**
   * `earlier` is a previous attempt of the same effect in this worker. If it succeeded, its report arrived too late to
   * prevent this attempt, so its result is reported again instead of rerunning the handler.
   */
  constructor(owner: AttemptOwner, effect: ClaimedEffect, earlier: EffectRun | undefined) {
    if (earlier !== undefined && earlier.effect.attempt < effect.attempt) this.#done = earlier.#done;
    this.#owner = owner;
    this.effect = effect;
    this.#deadline = owner.runner.platform.now() + effect.timeoutMs;
  }

  /** Whether the handler has yet to be called, because its input is being migrated. */
  get isPreparing(): boolean {
    return this.#isRunning && !this.#hasStarted;
  }

  /** False once the handler has returned or thrown. */
  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Aborts the handler's signal, unless the handler has finished. The attempt is not reported as failed. */
  abort(why: string): void {
    if (this.#isRunning) this.#abort.abort(new DOMException(why, "AbortError"));
  }

  /** Aborts the handler's signal and reports the attempt as failed, unless the handler has finished or was aborted. */
  fail(failure: Failed, name = "AbortError"): void {
    if (!this.#isRunning || this.#abort.signal.aborted) return;
    this.#abort.abort(new DOMException(failure.message, name));
    this.#warn(this.#abort.signal.reason);
    this.#failureReport = this.#reportWithRetries(failure);
  }

  /**
   * Runs the handler and resolves when its result has been reported, or reporting was abandoned. Calls `onIdle` if
   * reporting takes longer than `abortGraceMs`. Never rejects.
   */
  async run(onIdle: () => void): Promise<void> {
    const { runner, ended } = this.#owner;
    const { platform } = runner;
    const handled = this.#done === undefined ? this.#runHandler() : Promise.resolve(this.#done);
    let waited = await waitWithTimeout(platform, handled, this.effect.timeoutMs, this.#abort.signal);
    if (waited.kind === "late") this.fail(timeoutOutcome(this.effect.timeoutMs), "TimeoutError");
    if (waited.kind !== "value") waited = await waitWithTimeout(platform, handled, abortGraceMs, ended);
    // However late an output arrives, the cluster accepts it if the effect is still pending.
    if (waited.kind !== "value") void handled.then((late) => late && this.#reportWithRetries(late));
    const outcome = waited.kind === "value" ? waited.value : undefined;
    const timer = platform.setTimeout(onIdle, abortGraceMs);
    await Promise.all([this.#failureReport, outcome && this.#reportWithRetries(outcome)]);
    platform.clear(timer);
  }

  /** Resolves with undefined if the handler threw after its signal was aborted, which is not a failure of the effect. */
  async #runHandler(): Promise<Outcome | undefined> {
    const { id, effectId, attempt, type, inputJson, usesOutput } = this.effect;
    const { signal } = this.#abort;
    let output: unknown;
    try {
      const input: unknown = inputJson === "" ? undefined : JSON.parse(inputJson);
      const { handlers, migrations, version: own } = this.#owner.settings;
      const version = Number(this.effect.version);
      const migrate = version < own ? migrations.get(type) : undefined;
      const context = { effectId, signal, attempt, id, ...(version < own && { version }), [handlersKey]: handlers };
      const handle = async (): Promise<unknown> => {
        const migrated = migrate === undefined ? input : await migrate(input, version);
        // The attempt may have lost its claim and its permit during the migration.
        if (migrate !== undefined) signal.throwIfAborted();
        this.#hasStarted = true;
        return await handlers.get(type)?.(migrated, context);
      };
      output = await (isTracingEnabled() ? this.#runTraced(handle) : handle());
    } catch (error) {
      if (signal.aborted) return undefined;
      this.#warn(intendedErrorOf(error));
      return errorOutcome(error);
    } finally {
      this.#isRunning = false;
    }
    try {
      this.#done = successOutcome(usesOutput ? output : undefined);
    } catch (error) {
      this.#warn(error);
      this.#done = undeliverableOutcome(error);
    }
    return this.#done;
  }

  #runTraced(handle: () => Promise<unknown>): Promise<unknown> {
    const [{ machine }, { id, effectId, attempt, type, traceparent }] = [this.#owner.settings, this.effect];
    const attributes = { "quorate.instance": id, "quorate.effect.id": effectId, "quorate.effect.attempt": attempt };
    return runInConsumerSpan(`${machine} effect ${type}`, traceparent, attributes, handle);
  }

  async #reportWithRetries(first: Outcome): Promise<void> {
    const { runner, ended } = this.#owner;
    const { platform } = runner;
    const giveUpAt = Math.max(Math.min(this.#deadline, platform.now() + reportMsMax), platform.now() + reportMsMin);
    for (let outcome: Outcome | undefined = first; outcome !== undefined && !ended.aborted;) {
      try {
        return await this.#sendOutcome(outcome);
      } catch (error) {
        const reason = error instanceof QuorateError ? error.reason : "";
        if (ended.aborted || reason === "CLIENT_CLOSED") return;
        this.#warn(error);
        if (reason === "INVALID_ARGUMENT" || reason === "VALUE_TOO_LARGE") outcome = fallbackOutcome(outcome, error);
        else if (platform.now() >= giveUpAt) return;
        else await sleep(platform, reportPauseMs, ended);
      }
    }
  }

  async #sendOutcome(outcome: Outcome): Promise<void> {
    const { runner, settings, ended: signal } = this.#owner;
    const { id, effectId, claim } = this.effect;
    const name = "effect result";
    const { machine, version } = settings;
    if (outcome.kind === "done") {
      const { outputJson } = outcome;
      const operation = { kind: "completeEffect", machine, version, id, effectId, claim, outputJson } as const;
      await runner.operate(name, "write", operation, { signal });
    } else {
      const request = { ...outcome, machine, version, id, claim };
      await runner.runUnary(name, "idempotent", services.Effect.Fail, request, { signal });
    }
  }

  #warn(error: unknown): void {
    const { id, effectId, name, type, attempt } = this.effect;
    this.#owner.settings.report(error, { id, effectId, name, type, attempt });
  }
}

/** Returns the outcome to report instead of one that the node rejected as invalid or too large. */
function fallbackOutcome(outcome: Outcome, error: unknown): Outcome | undefined {
  if (outcome.kind === "done") return outcome.isPlaceholder ? undefined : undeliverableOutcome(error);
  return outcome.dataJson === "" ? undefined : { ...outcome, dataJson: "" };
}
