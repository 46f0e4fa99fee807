import type { Rejection } from "@quorate/machine";
import { BoundedMap } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import type { Logger } from "../../store/base/context.ts";
import type { InstanceName } from "../../store/base/instance-register.ts";

/** The minimum interval between two log entries for the same failure. */
const repeatIntervalMs = 60_000;
const failuresMax = 1_000;

/** The transition and instance that failed. */
export interface TransitionSite extends InstanceName {
  readonly transition: string;
}

/** The message of a failed transition, for both the log and the client. */
export function formatTransitionFailure({ machine, transition }: TransitionSite, message: string): string {
  return `${machine}.${transition} failed: ${message}`;
}

/** Logs failures in machine code, without repeating the same one. */
export class FailureLog {
  readonly #clock: Clock;
  readonly #log: Logger;
  /** When each failure was last logged. */
  readonly #loggedAt = new BoundedMap<string, number>(failuresMax);
  readonly #loggedThrows = new Set<string>();

  constructor(clock: Clock, log: Logger) {
    this.#clock = clock;
    this.#log = log;
  }

  /** Clears the record of logged failures, so that the failures of reloaded code are logged again. */
  reset(): void {
    this.#loggedAt.clear();
    this.#loggedThrows.clear();
  }

  /** Logs a failed transition. A deliberate rejection is not logged. */
  report(site: TransitionSite, rejection: Rejection): void {
    const { message, code, isMistake, stack } = rejection;
    // A rejection with a reason comes from the node, not from the code of the machine.
    if (code !== undefined || "reason" in rejection) return;
    const name = `${site.machine}.${site.transition}`;
    const fields = stack === undefined ? site : { ...site, err: Object.assign(new Error(message), { stack }) };
    if (isMistake === true) return this.error(fields, formatTransitionFailure(site, message));
    // A thrown error counts as a rejection for compatibility, but it may be a bug in the machine, so it is logged once.
    if (this.#loggedThrows.has(name)) return;
    this.#loggedThrows.add(name);
    const advice = "treated as a rejection; use reject(code) if that is intended";
    this.#log.warn(fields, `${name} threw an error: ${message} (${advice})`);
  }

  /** Logs an error, unless the same message was logged within the last minute. */
  error(fields: object, message: string): void {
    this.#logUnlessRecent("error", fields, message);
  }

  /** Logs a warning, unless the same message was logged within the last minute. */
  warn(fields: object, message: string): void {
    this.#logUnlessRecent("warn", fields, message);
  }

  #logUnlessRecent(level: "warn" | "error", fields: object, message: string): void {
    const now = this.#clock.now();
    if (now - (this.#loggedAt.get(message) ?? -repeatIntervalMs) < repeatIntervalMs) return;
    this.#loggedAt.set(message, now);
    this.#log[level](fields, message);
  }
}
