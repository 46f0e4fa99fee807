import { MultiMap } from "@quorate/primitives";
import type { Tag } from "@quorate/services/internal";
import type { Timeline } from "./timeline.ts";

/** An instance that is still busy after this long, and after this many runs, is kept busy by its recurring alarms. */
const busyMsMax = 60_000;
const busyRunsMax = 10;
/** This many consecutive checks without pending work stand in for a period without writes. */
const emptyChecksMin = 5;

/** Lets one wait for pending work end, although recurring alarms keep writing and creating work. */
export class RecurringWork {
  readonly #time: Timeline;
  readonly #beganAtMs: number;
  /** The due times seen during this wait, by register and alarm name. */
  readonly #dueTimes = new MultiMap<string, number>();
  #hasRun = false;
  #emptyChecks = 0;

  constructor(time: Timeline) {
    this.#time = time;
    this.#beganAtMs = time.wallMs;
  }

  /** Returns the part of an instance's work to wait for. It excludes runs that became due after the wait began. */
  select(register: string, tag: Tag): Tag {
    const alarms = Object.entries(tag.alarms ?? {});
    for (const [name, { at }] of alarms.filter(([, { schedule }]) => schedule !== undefined)) {
      const key = JSON.stringify([register, name]);
      this.#dueTimes.add(key, at);
      const runs = this.#dueTimes.get(key).size - 1;
      this.#hasRun ||= runs > 0;
      if (runs >= busyRunsMax && this.#time.wallMs >= this.#beganAtMs + busyMsMax) return {};
    }
    const awaited = alarms.filter(([, { at, schedule }]) => schedule === undefined || at <= this.#beganAtMs);
    return { ...tag, alarms: Object.fromEntries(awaited) };
  }

  /** Records whether a check found no work. Returns whether the wait may end even if the cluster is being written to. */
  recordCheck(isEmpty: boolean): boolean {
    this.#emptyChecks = isEmpty ? this.#emptyChecks + 1 : 0;
    return this.#hasRun && this.#emptyChecks >= emptyChecksMin;
  }
}
