import type { Configuration } from "@quorate/membership";
import {
  type AutopilotAction,
  type AutopilotAttempt,
  type AutopilotSettings,
  type AutopilotView,
  attemptOutcomeOf,
  findMember,
  nodeHealthOf,
  voterCountOf,
} from "@quorate/membership/internal";
import type { StoreId } from "@quorate/synod";
import { decodeJson } from "../../store/base/commands.ts";

// The stored form of autopilot, and its changes. Settings and attempts share one register, so that a voter starts a
// change only under the settings that it decided with, and only one voter does. Pure.

/**
 * The register of the autopilot state, which exists only while autopilot is on. It is outside the prefixes that clients
 * can reach (`kv/`, `machine/` and `time/`).
 */
export const autopilotRegister = "autopilot/state";

/** The maximum number of stored attempts. Older ones are dropped. */
const attemptsMax = 16;

export interface StoredAttempt extends AutopilotAttempt {
  readonly id: string;
  /** The name of the voter that started the change. */
  readonly coordinator: string;
  /** When the attempt started, as Unix time in milliseconds. For display only. */
  readonly startedMs: number;
  readonly error?: string | undefined;
}

export interface AutopilotState {
  readonly cluster: string;
  readonly settings: AutopilotSettings;
  /** The members that are leaving permanently. */
  readonly leaving: readonly StoreId[];
  /** The process that added each entry of `leaving`. A stored state may lack it. */
  readonly leavingProcesses?: Readonly<Record<StoreId, string>> | undefined;
  /** The recent attempts to change the membership, oldest first. */
  readonly attempts: readonly StoredAttempt[];
}

/** Decodes the state. State that another cluster wrote is ignored, so autopilot is off after a restore. */
export function decodeState(payload: Uint8Array | undefined, cluster: string | undefined): AutopilotState | undefined {
  const state = payload && decodeJson<AutopilotState>(payload);
  return state?.cluster === cluster ? state : undefined;
}

/** Brings the state up to date with a configuration that is at least as recent. */
export function reconcileState(
  state: AutopilotState,
  configuration: Configuration,
  ageOf: (attempt: StoredAttempt) => number,
): AutopilotState {
  const { settings } = state;
  const hasShrunk = configuration.kind === "stable" && voterCountOf(configuration) <= settings.voters;
  const attempts = state.attempts.map((attempt) => {
    if (attempt.outcome !== "running") return attempt;
    const outcome = attemptOutcomeOf(attempt, configuration, ageOf(attempt));
    return { ...attempt, outcome, error: outcome === "failed" ? "the change was aborted or never started" : undefined };
  });
  return {
    ...filterLeavingFlags(state, (store) => findMember(configuration, store) !== undefined),
    settings: { ...settings, mayShrink: settings.mayShrink && !hasShrunk },
    attempts,
  };
}

/** Flags a member as leaving on behalf of `process`, or clears its flag if `process` is undefined. */
export function withLeavingFlag(state: AutopilotState, store: StoreId, process: string | undefined): AutopilotState {
  if (process === undefined) return filterLeavingFlags(state, (each) => each !== store);
  const leaving = state.leaving.includes(store) ? state.leaving : [...state.leaving, store];
  return { ...state, leaving, leavingProcesses: { ...state.leavingProcesses, [store]: process } };
}

type Surveyed = Pick<AutopilotView, "configuration" | "observations">;

/**
 * Clears the leaving flags of members that have restarted since they set them. A suspended voter cannot do so itself
 * (G7).
 */
export function clearStaleLeavingFlags(
  state: AutopilotState,
  { observations }: Pick<Surveyed, "observations">,
): AutopilotState {
  return filterLeavingFlags(state, (store) => {
    const flaggingProcess = state.leavingProcesses?.[store];
    return (
      flaggingProcess === undefined ||
      observations.every(({ observer, process }) => observer !== store || process === flaggingProcess)
    );
  });
}

/**
 * Returns the members whose leaving flag is confirmed: the process that set the flag reported in the latest round of
 * health probes, or a majority could not reach it (G7).
 */
export function confirmedLeavingStores(state: AutopilotState, view: Surveyed): readonly StoreId[] {
  const hasReported = (store: StoreId): boolean => view.observations.some(({ observer }) => observer === store);
  return clearStaleLeavingFlags(state, view).leaving.filter(
    (store) => hasReported(store) || nodeHealthOf(view, store).state === "unreachable",
  );
}

function filterLeavingFlags(state: AutopilotState, isKept: (store: StoreId) => boolean): AutopilotState {
  const leaving = state.leaving.filter(isKept);
  const processes = Object.entries(state.leavingProcesses ?? {}).filter(([store]) =>
    leaving.includes(store as StoreId),
  );
  return { ...state, leaving, leavingProcesses: processes.length === 0 ? undefined : Object.fromEntries(processes) };
}

export function withAttempt(state: AutopilotState, attempt: StoredAttempt): AutopilotState {
  const { cause, add, remove } = attempt.action;
  const action = { cause, ...(add && { add: identityOf(add) }), ...(remove && { remove: identityOf(remove) }) };
  return { ...state, attempts: [...state.attempts, { ...attempt, action }].slice(-attemptsMax) };
}

/** Records the outcome of an attempt. Without one, the attempt is forgotten and causes no backoff. */
export function withOutcome(
  state: AutopilotState,
  id: string,
  result: Pick<StoredAttempt, "outcome" | "error"> | undefined,
): AutopilotState {
  const attempts = state.attempts.flatMap((attempt) => {
    if (attempt.id !== id) return [attempt];
    return result === undefined ? [] : [{ ...attempt, outcome: result.outcome, error: result.error }];
  });
  return { ...state, attempts };
}

function identityOf({ node, store, address }: Required<AutopilotAction>["add"]): Required<AutopilotAction>["add"] {
  return { node, store, address };
}
