import type { Clock } from "@quorate/replica";
import type { Logger } from "../base/context.ts";

/** An operation that was performed or attempted. */
export interface AuditEntry {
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

  constructor(clock: Clock, log: Logger) {
    this.#clock = clock;
    this.#log = log;
  }

  allowed(entry: AuditEntry): void {
    this.#log.info({ audit: "allowed", ...toLogFields(entry) }, "administrative operation allowed");
  }

  /** Logs a denied request. It is rate-limited, so that a flood of requests cannot flood the log. */
  refused(entry: AuditEntry, reason: string): void {
    if (this.#lines === 0) this.#clock.after(secondMs, () => this.#logSuppressedCount());
    if (this.#lines++ < linesMax) this.#log.warn({ audit: "refused", reason, ...toLogFields(entry) }, "request denied");
  }

  #logSuppressedCount(): void {
    if (this.#lines > linesMax)
      this.#log.warn(
        { audit: "refused", more: this.#lines - linesMax },
        "audit log rate limit reached; some denied requests of the last second were not logged",
      );
    this.#lines = 0;
  }
}

function toLogFields({ user, from, call, on }: AuditEntry): object {
  const what = on === undefined ? {} : { on: on.slice(0, charactersMax) };
  return { user: user?.slice(0, charactersMax) ?? null, from, call, ...what };
}
