import { Semaphore, withJitter } from "@quorate/primitives";
import type { QuorateError } from "../error.ts";
import { overloadRetriesMax, overloadWaitersMax } from "../limits.ts";
import type { Platform } from "../platform.ts";
import { sleep, waitWithTimeout } from "../wait.ts";

/** The retries of one operation. */
export interface RetryTurn {
  /** Waits until the operation may be sent again, or until `startBy`. */
  wait(delayMs: number, startBy: number, stop: AbortSignal): Promise<void>;
  /** Call it when the operation has ended. */
  end(): void;
}

/** The time after which a node has asked for a refused request to be repeated, if it has. */
export function retryAfterMsOf({ reason, metadata }: QuorateError): number | undefined {
  return reason === "OVERLOADED" ? Number(metadata["retryAfterMs"]) || undefined : undefined;
}

/**
 * Paces the retries of the operations that an overloaded node has refused. If all were retried, they would multiply the
 * load, and keep it high for a whole timeout after new calls have slowed down.
 */
export class OverloadRetries {
  readonly #platform: Platform;
  readonly #turns = new Semaphore(overloadRetriesMax);
  #operations = 0;

  constructor(platform: Platform) {
    this.#platform = platform;
  }

  /** Call it at an operation's first refusal. Returns undefined if too many operations are waiting already. */
  begin(): RetryTurn | undefined {
    if (this.#operations >= overloadWaitersMax) return undefined;
    this.#operations++;
    const platform = this.#platform;
    const [granted, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    let isQueued = false;
    return {
      wait: async (delayMs, startBy, stop) => {
        await sleep(
          platform,
          Math.min(withJitter(2 * delayMs, 1 / 2, platform.random()), startBy - platform.now()),
          stop,
        );
        if (!isQueued) void this.#turns.run(() => (granted.resolve(), ended.promise));
        isQueued = true;
        await waitWithTimeout(platform, granted.promise, startBy - platform.now(), stop);
      },
      end: () => {
        this.#operations--;
        ended.resolve();
      },
    };
  }
}
