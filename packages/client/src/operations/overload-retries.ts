import { Semaphore, withJitter } from "@quorate/primitives";
import type { SessionFailure } from "@quorate/protos/contract";
import type { QuorateError } from "../error.ts";
import { overloadRetriesMax, overloadWaitersMax } from "../limits.ts";
import type { Platform } from "../platform.ts";
import { sleep, waitWithTimeout } from "../wait.ts";

/** While a node refuses requests for keys, the client sends this many new ones for each that succeeds. */
const sendsPerSuccess = 2;

/** Operations with a short timeout are never retried, so one is sent this often to find out whether the node has recovered. */
const probeMs = 250;

/** The retries of one operation. */
export interface RetryTurn {
  /** Waits until the operation may be sent again. Resolves with false if its turn did not come in time. */
  wait(delayMs: number, stop: AbortSignal): Promise<boolean>;
  /** Call it when the operation has ended. */
  end(): void;
}

/** The time after which a node has asked for a refused request to be repeated, if it has. */
export function retryAfterMsOf({
  reason,
  metadata,
}: Pick<QuorateError | SessionFailure, "reason" | "metadata">): number | undefined {
  return reason === "OVERLOADED" ? Number(metadata["retryAfterMs"]) || undefined : undefined;
}

/**
 * Slows a client down while a node refuses its operations. A refusal is not free for the node, and if all refused
 * operations were retried, they would keep the load high for a whole timeout after new calls have slowed down.
 */
export class OverloadRetries {
  readonly #platform: Platform;
  readonly #turns = new Semaphore(overloadRetriesMax);
  #operations = 0;
  #refusal: SessionFailure | undefined;
  #throttlesUntil = 0;
  #probedAt = 0;
  #credit = 0;

  constructor(platform: Platform) {
    this.#platform = platform;
  }

  recordSuccess(): void {
    if (this.#refusal === undefined) return;
    if (this.#platform.now() >= this.#throttlesUntil) this.#refusal = undefined;
    this.#credit = Math.min(overloadWaitersMax, this.#credit + sendsPerSuccess);
  }

  /** The other lanes are not throttled, because slow machines or large values must not delay small requests. */
  recordFailure(failure: SessionFailure): void {
    const delayMs = retryAfterMsOf(failure);
    if (delayMs === undefined || failure.metadata["lane"] !== "keys" || failure === this.#refusal) return;
    const now = this.#platform.now();
    if (this.#refusal === undefined) this.#credit = 0;
    this.#refusal = failure;
    // Long enough for the retries, which show whether the node is still overloaded.
    this.#throttlesUntil = now + 4 * delayMs;
  }

  /**
   * Returns the node's latest refusal if a new operation on a key should be treated as refused, without sending it. A
   * node that is silent has not recovered, so while other operations run, only a success ends this.
   */
  refuseLocally(now: number, isAlone: boolean): SessionFailure | undefined {
    if (isAlone && now >= this.#throttlesUntil) this.#refusal = undefined;
    if (this.#refusal === undefined) return undefined;
    if (this.#credit > 0) this.#credit--;
    else if (now >= Math.max(this.#throttlesUntil, this.#probedAt + probeMs)) this.#probedAt = now;
    else return this.#refusal;
    return undefined;
  }

  /**
   * Call it at an operation's first refusal. Returns undefined if too many operations are waiting already. No turn comes
   * after `lastTurnAt`: on an overloaded node, a write with little time left would end with an unknown outcome.
   */
  begin(lastTurnAt: number): RetryTurn | undefined {
    if (this.#operations >= overloadWaitersMax) return undefined;
    this.#operations++;
    const platform = this.#platform;
    const [granted, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    let isQueued = false;
    return {
      wait: async (delayMs, stop) => {
        const pauseMs = withJitter(2 * delayMs, 1 / 2, platform.random());
        if (platform.now() + pauseMs > lastTurnAt) return false;
        await sleep(platform, pauseMs, stop);
        if (isQueued) return true;
        isQueued = true;
        void this.#turns.run(() => (granted.resolve(), ended.promise));
        return (await waitWithTimeout(platform, granted.promise, lastTurnAt - platform.now(), stop)).kind !== "late";
      },
      end: () => {
        this.#operations--;
        ended.resolve();
      },
    };
  }
}
