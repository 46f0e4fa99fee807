import type { Rejection } from "@quorate/machine";
import type { Clock } from "@quorate/replica";
import type { Logger } from "../base/context.ts";

/** A mistake is logged again after this long at the earliest. */
const silenceMs = 60_000;
const mistakesMax = 1_000;

/** Where something went wrong. */
export interface Place {
  readonly machine: string;
  readonly transition: string;
  readonly id: string;
}

/** A mistake as its author and whoever asked hear of it. */
export function failureOf({ machine, transition }: Place, message: string): string {
  return `${machine}.${transition} failed: ${message}`;
}

/** Tells the log what is wrong with the code of machines: each thing once, however often it happens. */
export class FailureLog {
  readonly #clock: Clock;
  readonly #log: Logger;
  /** When each mistake was said. */
  readonly #said = new Map<string, number>();
  readonly #throwing = new Set<string>();

  constructor(clock: Clock, log: Logger) {
    this.#clock = clock;
    this.#log = log;
  }

  /** A refusal that the machine means is no complaint. */
  hear(place: Place, { message, code, isMistake, stack }: Rejection): void {
    if (code !== undefined) return;
    const name = `${place.machine}.${place.transition}`;
    const facts = stack === undefined ? place : { ...place, err: Object.assign(new Error(message), { stack }) };
    if (isMistake === true) return this.#mistake(facts, failureOf(place, message));
    // So said machines no before there was `reject`; but what they call may throw as well, and means nothing by it.
    if (this.#throwing.has(name)) return;
    this.#throwing.add(name);
    const advice = "taken for a refusal; say reject(code) where it is one";
    this.#log.warn(facts, `${name} threw an error: ${message} (${advice})`);
  }

  #mistake(facts: object, message: string): void {
    const now = this.#clock.now();
    if (now - (this.#said.get(message) ?? -silenceMs) < silenceMs) return;
    this.#said.delete(message);
    this.#said.set(message, now);
    const [oldest] = this.#said.keys();
    if (this.#said.size > mistakesMax && oldest !== undefined) this.#said.delete(oldest);
    this.#log.error(facts, message);
  }
}
