import { BoundedMap, withTimeout } from "@quorate/primitives";
import type { Clock, IndexEntry, LocalIndex } from "@quorate/replica";
import type { Rights } from "../../store/auth/rights.ts";
import { ServiceError } from "../../store/base/error.ts";
import { instanceOf, machinePrefix } from "../../store/base/instance-register.ts";
import { type WaitingEffect, decodeWaiting, effectQueues } from "./effect-entries.ts";

/** The due effects of one machine, type and limit key. */
export interface BacklogGroup {
  oldest: WaitingEffect;
  instances: number;
}

/** The groups that had waited longest at the Unix time `at`, longest first. */
export interface Survey {
  readonly at: number;
  readonly groups: readonly BacklogGroup[];
}

/** The surveys for the callers that may read the same instances. */
interface Scope {
  running?: Promise<Survey> | undefined;
  last?: Survey;
  validUntilMs: number;
}

/** Transitions choose the types and the keys, so their number is not bounded otherwise. */
const groupsMax = 20;
const entriesMax = 1_000;
const scopesMax = 256;
const runningMax = 2;
/** A survey of more entries than this is reused, for a time that is proportional to their number. */
const uncachedEntriesMax = 10_000;
const validMsPerEntry = 0.06;

/** Counts the due effects with a scan of the index, in bounded memory and with a bounded share of the CPU time. */
export class BacklogSurveys {
  readonly #clock: Clock;
  readonly #scopes = new BoundedMap<string, Scope>(scopesMax);
  #runningCount = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Surveys the instances that `rights` may read, at the Unix time `at`. If that takes longer than `waitMs`, it continues
   * in the background, and the call returns the previous survey or rejects with OVERLOADED.
   */
  async read(index: LocalIndex, rights: Rights, at: number, waitMs: number): Promise<Survey> {
    const name = JSON.stringify(rights.within("read", machinePrefix));
    const scope = this.#scopes.get(name) ?? { validUntilMs: 0 };
    this.#scopes.set(name, scope);
    if (index.count(effectQueues.waiting) <= uncachedEntriesMax) {
      this.#scopes.delete(name);
      return await withTimeout(this.#clock, waitMs, surveyBacklog(index, rights, at), throwStillCounting);
    }
    if (this.#clock.now() >= scope.validUntilMs && this.#runningCount < runningMax)
      scope.running ??= this.#refresh(scope, index, surveyBacklog(index, rights, at));
    const fresh = scope.running && (await withTimeout(this.#clock, waitMs, scope.running));
    return fresh ?? scope.last ?? throwStillCounting();
  }

  async #refresh(scope: Scope, index: LocalIndex, survey: Promise<Survey>): Promise<Survey> {
    this.#runningCount++;
    try {
      scope.last = await survey;
      scope.validUntilMs = this.#clock.now() + validMsPerEntry * index.count(effectQueues.waiting);
      return scope.last;
    } finally {
      this.#runningCount--;
      scope.running = undefined;
    }
  }
}

function throwStillCounting(): never {
  throw new ServiceError("OVERLOADED", "the backlog is still being counted; try again in a few seconds");
}

async function surveyBacklog(index: LocalIndex, rights: Rights, at: number): Promise<Survey> {
  let groups = new Map<string, BacklogGroup>();
  const longest = (count: number) => [...groups].toSorted(([, a], [, b]) => a.oldest.at - b.oldest.at).slice(0, count);
  let after: IndexEntry | undefined;
  do {
    const page = await index.page({ queue: effectQueues.waiting, after, entriesMax });
    for (const entry of page) {
      if (entry.order > at || !rights.allows("read", entry.key)) continue;
      const effect = decodeWaiting(entry);
      if (!effect.isFirst) continue;
      const key = effect.limited?.limiter ?? `${instanceOf(effect.register).machine} ${effect.type}`;
      const group = groups.get(key) ?? { oldest: effect, instances: 0 };
      if (effect.at < group.oldest.at) group.oldest = effect;
      group.instances++;
      groups.set(key, group);
    }
    // A group's oldest entry comes first, so a group that is dropped here cannot become one of the longest.
    if (groups.size > entriesMax) groups = new Map(longest(groupsMax));
    after = page[entriesMax - 1];
  } while (after !== undefined);
  return { at, groups: longest(groupsMax).map(([, group]) => group) };
}
