import type { Clock } from "@quorate/replica";
import type { Logger } from "../base/context.ts";

/** An operation that was performed or attempted. */
export interface Act {
  /** The user name; undefined if the caller is not authenticated. */
  readonly user: string | undefined;
  /** The caller's address. */
  readonly from: string;
  /** The name of the operation; `on` is its subject. */
  readonly call: string;
  readonly on?: string | undefined;
}

/** The maximum number of denials logged per second. Further ones are only counted. */
const linesMax = 20;
const secondMs = 1_000;
/** Names and keys are truncated, because each may be a kilobyte long. */
const charactersMax = 200;

/** Logs one line for each denied request and each administrative operation (R27). */
export class Audit {
  readonly #clock: Clock;
  readonly #log: Logger;
  #lines = 0;
  #more = 0;

  constructor(clock: Clock, log: Logger) {
    this.#clock = clock;
    this.#log = log;
  }

  allowed(act: Act): void {
    this.#log.info({ audit: "allowed", ...shown(act) }, "administrative operation allowed");
  }

  /** Rate-limited, so that a flood of requests cannot flood the log. */
  refused(act: Act, reason: string): void {
    if (this.#lines === 0) this.#clock.after(secondMs, () => this.#count());
    if (this.#lines++ < linesMax) this.#log.warn({ audit: "refused", reason, ...shown(act) }, "request denied");
    else this.#more++;
  }

  #count(): void {
    if (this.#more > 0)
      this.#log.warn(
        { audit: "refused", more: this.#more },
        "audit log rate limit reached; some denied requests of the last second were not logged",
      );
    this.#lines = 0;
    this.#more = 0;
  }
}

function shown({ user, from, call, on }: Act): object {
  const what = on === undefined ? {} : { on: on.slice(0, charactersMax) };
  return { user: user?.slice(0, charactersMax) ?? null, from, call, ...what };
}
