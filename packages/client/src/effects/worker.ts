import { backoffMs } from "@quorate/primitives";
import { services } from "@quorate/protos/calls";
import { offAbort, onAbort } from "../abort.ts";
import type { CallResult } from "../connection/method.ts";
import { QuorateError } from "../error.ts";
import { describeValue, invalidArgument, requireOnly } from "../input/validate.ts";
import { longPoll } from "../leases/long-poll.ts";
import { heartbeatMs, missedHeartbeatsMax, timeoutMsMax } from "../limits.ts";
import type { Runner } from "../operations/runner.ts";
import { mayTakeEffect, withUnknownOutcome } from "../operations/sent-attempts.ts";
import type { Timer } from "../platform.ts";
import { sleep, waitWithTimeout } from "../wait.ts";
import { EffectRun, type AttemptOwner, type ClaimedEffect, abortGraceMs } from "./attempt.ts";
import { type WorkSettings, countMax } from "./options.ts";
import { claimLost } from "./outcome.ts";

/** Runs the effects of one state machine until it, or its client, is closed. */
export interface Worker extends AsyncDisposable {
  /**
   * Stops claiming effects, lets running handlers continue for `graceMs` (default: 0), and then aborts their signals.
   * Results that arrive within 5 more seconds are reported. The other effects return to the cluster without using up an
   * attempt. A later call waits for the same shutdown, and can shorten it with its own `graceMs`. A handler must not await
   * this method, which waits for the handler.
   */
  close(options?: { readonly graceMs?: number | undefined }): Promise<void>;
}

/**
 * How long a worker at its concurrency limit waits for a handler to finish, before it starts a poll that it may have to
 * cancel.
 */
const slotWaitMs = 250;
const pauseMsMin = 100;
const pauseMsMax = 5_000;
/**
 * On shutdown, the timeout for reporting the last results, and separately for releasing the effects that are still
 * claimed.
 */
const closingMs = 2_000;
/** The fraction of the TTL that remains on the lease when a poll returns. */
const safeTtlFraction = 0.9;
/** A failover fails one short poll. After this many in a row, the worker reports the error and pauses them. */
const shortPollFailuresMax = 3;
const shortPollPauseMs = 60_000;

interface Polled {
  readonly effects: readonly ClaimedEffect[];
  readonly cancelled: readonly string[];
}

const openWorkers = new WeakMap<Runner, Set<Worker>>();

/** Closes the workers of a client. Returns undefined if it has none. */
export function closeWorkers(runner: Runner): Promise<unknown> | undefined {
  const workers = [...(openWorkers.get(runner) ?? [])];
  return workers.length === 0 ? undefined : Promise.all(workers.map((worker) => worker.close()));
}

/** See {@link Worker}. One loop polls for effects, renews the worker's lease and learns of cancellations (R34). */
export class PollingWorker implements Worker {
  readonly #runner: Runner;
  readonly #settings: WorkSettings;
  readonly #id: string;
  /** The attempts that are running or reporting their result, keyed by claim. */
  readonly #attempts = new Map<string, { readonly attempt: EffectRun; readonly finished: Promise<void> }>();
  /** The attempts whose effect is still claimed by this worker. */
  readonly #claimed = new Set<EffectRun>();
  /** The attempts that count towards the concurrency limit. */
  readonly #active = new Set<EffectRun>();
  readonly #ended = new AbortController();
  readonly #owner: AttemptOwner;
  readonly #unregisterFromClient: () => void;
  readonly #polling: Promise<void>;
  /** Interrupts the current poll, or the wait between polls. */
  #interrupt = new AbortController();
  #isWaitingForSlot = false;
  #renewedAt = 0;
  #pollCount = 0;
  /** Whether the last poll returned effects. */
  #isBusy = false;
  #shortPollFailures = 0;
  #shortPollsResumeAt = 0;
  #expiry: Timer | undefined;
  #closed: Promise<void> | undefined;
  #isClosing = false;
  /** Ends the grace period of `close`. */
  readonly #graceOver = new AbortController();
  readonly #onAbort = (): void => void this.close();

  constructor(runner: Runner, settings: WorkSettings) {
    this.#runner = runner;
    this.#settings = settings;
    this.#id = runner.platform.uuid();
    this.#owner = { runner, settings, ended: this.#ended.signal };
    this.#unregisterFromClient = runner.addCloseListener("worker", () => this.#end("the client was closed"));
    if (settings.signal?.aborted === true) this.#end("the worker was closed");
    else onAbort(settings.signal, this.#onAbort);
    if (!this.#ended.signal.aborted) openWorkers.getOrInsert(runner, new Set()).add(this);
    this.#polling = this.#pollUntilEnded();
  }

  async close(options: { readonly graceMs?: number | undefined } = {}): Promise<void> {
    requireOnly(options, { graceMs: true });
    const { graceMs = 0 } = options;
    if (typeof graceMs !== "number" || !(graceMs >= 0 && graceMs <= timeoutMsMax)) {
      throw invalidArgument(`graceMs must be a number between 0 and ${timeoutMsMax}, got ${describeValue(graceMs)}`);
    }
    const { platform } = this.#runner;
    const shortens = this.#closed !== undefined && options.graceMs !== undefined;
    const timer = shortens ? platform.setTimeout(() => this.#graceOver.abort(), graceMs) : undefined;
    await (this.#closed ??= this.#shutDown(graceMs).finally(() => openWorkers.get(this.#runner)?.delete(this)));
    platform.clear(timer);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #shutDown(graceMs: number): Promise<void> {
    const { platform } = this.#runner;
    const { signal } = this.#ended;
    if (signal.aborted) return;
    this.#isClosing = true;
    this.#interrupt.abort();
    const finished = Promise.all([...this.#attempts.values()].map((each) => each.finished));
    if (graceMs > 0) await waitWithTimeout(platform, finished, graceMs, this.#graceOver.signal);
    for (const { attempt } of this.#attempts.values()) attempt.abort("the worker was closed");
    await waitWithTimeout(platform, finished, abortGraceMs + closingMs, signal);
    this.#end("the worker was closed");
    await this.#polling;
    // Release all claimed effects by polling with an empty `running` list. If this fails, they are released when the
    // worker's lease expires.
    const release = { ...this.#buildPollRequest(0), running: [], waitMs: 0 };
    const options = { timeoutMs: closingMs };
    await this.#runner
      .runUnary("worker shutdown", "read", services.Effect.Poll, release, options)
      .catch(() => undefined);
  }

  #end(why: string): void {
    this.#ended.abort();
    this.#graceOver.abort();
    this.#interrupt.abort();
    this.#runner.platform.clear(this.#expiry);
    for (const { attempt } of this.#attempts.values()) attempt.abort(why);
    this.#unregisterFromClient();
    offAbort(this.#settings.signal, this.#onAbort);
  }

  async #pollUntilEnded(): Promise<void> {
    const { platform } = this.#runner;
    for (let failures = 0; !this.#ended.signal.aborted;) {
      const { signal } = (this.#interrupt = new AbortController());
      try {
        await this.#poll(signal);
        failures = 0;
      } catch (error) {
        if (signal.aborted) continue;
        if (error instanceof QuorateError && error.reason === "CLIENT_CLOSED")
          return this.#end("the client was closed");
        this.#settings.report(error);
        const pauseMs = backoffMs(pauseMsMin, failures++, this.#claimed.size > 0 ? slotWaitMs : pauseMsMax);
        await sleep(platform, pauseMs * (1 - platform.random() / 2), signal);
      }
    }
  }

  async #poll(signal: AbortSignal): Promise<void> {
    const { concurrency, ttlMs } = this.#settings;
    const free = Math.min(concurrency - this.#active.size, countMax - this.#attempts.size);
    const limit = this.#isClosing ? 0 : free;
    this.#isWaitingForSlot = limit === 0;
    if (limit === 0) {
      const dueInMs = this.#renewedAt + ttlMs / 5 - this.#runner.platform.now();
      await sleep(this.#runner.platform, this.#claimed.size > 0 ? Math.min(slotWaitMs, dueInMs) : slotWaitMs, signal);
      if (signal.aborted) return;
    }
    const earlier = new Map([...this.#attempts.values()].map(({ attempt }) => [attempt.effect.effectId, attempt]));
    // A poll without capacity must be cancellable, so it is never a short one.
    const isShort = this.#isBusy && limit > 0 && this.#runner.platform.now() >= this.#shortPollsResumeAt;
    const polled = isShort ? await this.#pollInSession(limit, signal) : await this.#longPoll(limit, signal);
    this.#isBusy = polled !== undefined && polled.effects.length > 0;
    if (polled === undefined) return;
    const { effects, cancelled } = polled;
    if (this.#ended.signal.aborted) return;
    for (const claim of cancelled) this.#cancelAttempt(this.#attempts.get(claim)?.attempt, "the effect was cancelled");
    if (!this.#isClosing) for (const effect of effects) this.#startAttempt(effect, earlier.get(effect.effectId));
    this.#recordRenewal();
    // The next poll confirms that the handlers have started (R36), and building it should not delay them.
    if (effects.length > 0) await new Promise<void>((resolve) => this.#runner.platform.defer(resolve));
  }

  #longPoll(limit: number, signal: AbortSignal): Promise<Polled> {
    const { ttlMs } = this.#settings;
    const endsAt = this.#claimed.size > 0 ? this.#renewedAt + ttlMs / 5 : Number.POSITIVE_INFINITY;
    const request = this.#buildPollRequest(limit);
    let mayHaveClaimed = false;
    const onAbandoned = (result: CallResult<unknown>): void => {
      mayHaveClaimed ||= mayTakeEffect(result);
      // A repeated request is a new poll, which releases the permits of the response that was lost.
      request.sequence = ++this.#pollCount;
    };
    const wait = { name: "effect poll", method: services.Effect.Poll, request, endsAt, onAbandoned };
    return longPoll(this.#runner, wait, { signal }).catch((error: unknown) => {
      throw mayHaveClaimed
        ? withUnknownOutcome(error, "the poll may have claimed effects, which the next poll releases")
        : error;
    });
  }

  /** Makes a short poll, which costs less than a unary call. After an error, a long poll finds a node or the cause. */
  async #pollInSession(limit: number, signal: AbortSignal): Promise<Polled | undefined> {
    // A frozen node must be detected in time to renew the lease elsewhere. Slower rounds need long polls.
    const timeoutMs = Math.min(Math.floor(this.#settings.ttlMs / 3), missedHeartbeatsMax * heartbeatMs);
    const operation = {
      kind: "pollEffects",
      ...this.#buildPollRequest(limit),
      waitMs: Math.floor(timeoutMs / 4),
    } as const;
    try {
      const polled = await this.#runner.operate("effect poll", "write", operation, { timeoutMs, signal });
      this.#shortPollFailures = 0;
      return polled;
    } catch (error) {
      if (!signal.aborted && ++this.#shortPollFailures >= shortPollFailuresMax) {
        this.#shortPollsResumeAt = this.#runner.platform.now() + shortPollPauseMs;
        this.#settings.report(error);
      }
      return undefined;
    }
  }

  #buildPollRequest(limit: number) {
    const { machine, version, handlers, ttlMs } = this.#settings;
    const running = [...this.#claimed].map(({ effect: { id, claim }, isRunning, isPreparing }) => ({
      id,
      claim,
      finished: !isRunning,
      preparing: isPreparing,
    }));
    return {
      machine,
      version,
      types: [...handlers.keys()],
      limit,
      worker: this.#id,
      ttlMs,
      running,
      sequence: ++this.#pollCount,
    };
  }

  /**
   * Records a lease renewal and restarts the timer that fails the claimed attempts before the cluster can reassign
   * their effects to another worker.
   */
  #recordRenewal(): void {
    const { platform } = this.#runner;
    this.#renewedAt = platform.now();
    platform.clear(this.#expiry);
    if (this.#claimed.size === 0 || this.#ended.signal.aborted) return;
    this.#expiry = platform.setTimeout(() => {
      for (const attempt of this.#claimed) attempt.fail(claimLost);
    }, safeTtlFraction * this.#settings.ttlMs);
  }

  #cancelAttempt(attempt: EffectRun | undefined, why: string): void {
    if (attempt !== undefined && this.#claimed.delete(attempt)) attempt.abort(why);
  }

  #startAttempt(effect: ClaimedEffect, earlier: EffectRun | undefined): void {
    const attempt = new EffectRun(this.#owner, effect, earlier);
    const releaseSlot = (): void => {
      this.#active.delete(attempt);
      if (this.#isWaitingForSlot && !this.#isClosing) this.#interrupt.abort();
    };
    this.#claimed.add(attempt);
    this.#active.add(attempt);
    // The attempt is registered before its handler starts, because a handler may close the worker.
    const finished = Promise.resolve()
      .then(() => attempt.run(releaseSlot))
      .finally(() => {
        this.#attempts.delete(effect.claim);
        this.#claimed.delete(attempt);
        releaseSlot();
      });
    this.#attempts.set(effect.claim, { attempt, finished });
  }
}
