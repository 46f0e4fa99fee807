import { type StoreId, majority } from "@quorate/synod";
import type { Configuration } from "../configuration.ts";
import { decidersOf } from "../roles.ts";

/**
 * The results of one member's health probes in one survey, which is a round in which every member probes the other
 * nodes.
 */
export interface SurveyReport {
  readonly observer: StoreId;
  /** The process id of the probing member, used to detect its restarts. */
  readonly process: string;
  /** For each probed store, whether it responded within the probe timeout. */
  readonly reached: ReadonlyMap<StoreId, boolean>;
  /** The probed stores, including the observer's own, whose disks are full. */
  readonly full?: readonly StoreId[];
}

/** How long a probing member has continuously reached, or failed to reach, a store. */
interface Contact {
  readonly isReachable: boolean;
  readonly forMs: number;
}

/** What one member has seen of the other members and the standbys. */
export interface Observation {
  readonly observer: StoreId;
  readonly process: string;
  /** The time of the member's latest report, on the clock of the voter that collects the reports. */
  readonly atMs: number;
  readonly contacts: ReadonlyMap<StoreId, Contact>;
}

/** The state of one store according to a majority of the members, and how long it has been in that state. */
export interface NodeHealth {
  readonly state: "reachable" | "unreachable" | "unknown";
  readonly forMs: number;
}

/** Returns the interval between rounds of health probes, which is also the timeout of each probe. */
export function surveyIntervalMs(replaceAfterMs: number): number {
  return Math.min(1_000, Math.ceil(replaceAfterMs / 4));
}

/**
 * Adds the reports of one round of health probes to the observations (G6). A failed probe counts for at most its
 * timeout, so time in which a member was not probing never counts as downtime. The count restarts if the probing member
 * restarts, or if several of its reports are missing, because the store may have recovered in the meantime.
 */
export function recordSurvey(
  observations: readonly Observation[],
  reports: readonly SurveyReport[],
  { nowMs, timeoutMs }: { readonly nowMs: number; readonly timeoutMs: number },
): readonly Observation[] {
  const recent = observations.filter(({ atMs }) => nowMs - atMs <= 3 * timeoutMs + 1_000);
  const updated = reports.map(({ observer, process, reached }): Observation => {
    const previous = recent.find((each) => each.observer === observer && each.process === process);
    const creditMs = Math.min(timeoutMs, nowMs - (previous?.atMs ?? nowMs));
    const contacts = [...reached].map(([store, isReachable]): [StoreId, Contact] => {
      const contact = previous?.contacts.get(store);
      return [store, { isReachable, forMs: contact?.isReachable === isReachable ? contact.forMs + creditMs : 0 }];
    });
    return { observer, process, atMs: nowMs, contacts: new Map(contacts) };
  });
  return [...recent.filter(({ observer }) => !reports.some((report) => report.observer === observer)), ...updated];
}

/** Returns the health of a store according to a majority of the members (G6). */
export function nodeHealthOf(
  view: { readonly configuration: Configuration; readonly observations: readonly Observation[] },
  store: StoreId,
): NodeHealth {
  const contacts = decidersOf(view.configuration).map((member) => {
    const contact = findContact(view.observations, member.store, store);
    // A member with a slow disk misses itself. With that vote, one broken link would suffice to replace it (G6).
    return member.store === store && contact?.isReachable === false ? undefined : contact;
  });
  const needed = majority(contacts.length);
  for (const state of ["reachable", "unreachable"] as const) {
    const agreeing = contacts.flatMap((each) => (each?.isReachable === (state === "reachable") ? [each.forMs] : []));
    const forMs = agreeing.toSorted((a, b) => b - a)[needed - 1];
    if (forMs !== undefined) return { state, forMs };
  }
  return { state: "unknown", forMs: 0 };
}

/** Returns whether an observer reached a store in its latest report. */
export function hasReached(observations: readonly Observation[], observer: StoreId, store: StoreId): boolean {
  return findContact(observations, observer, store)?.isReachable === true;
}

function findContact(observations: readonly Observation[], observer: StoreId, store: StoreId): Contact | undefined {
  return observations.find((each) => each.observer === observer)?.contacts.get(store);
}
