import type { StoreId } from "@quorate/synod";
import type { Configuration, Member, NodeId } from "../configuration.ts";
import type { Observation } from "./observations.ts";

/** The operator's settings for autopilot, which replaces failed voters automatically. */
export interface AutopilotSettings {
  /** The target number of voters. */
  readonly voters: number;
  /**
   * How long a voter must be unreachable from a majority before it is replaced. Also the minimum time between
   * replacements (G6).
   */
  readonly replaceAfterMs: number;
  readonly isPaused: boolean;
  /** Whether the operator set a target below the number of voters. Nothing else lets autopilot reduce that number (G5). */
  readonly mayShrink: boolean;
}

/** A standby that autopilot may promote. */
export interface Candidate extends Pick<Member, "node" | "store" | "address"> {
  readonly zone?: string | undefined;
  /** The names of the state machines that the standby has loaded. */
  readonly machines: readonly string[];
  /** Whether the standby was started with the option that forbids its promotion. */
  readonly neverPromote?: boolean | undefined;
}

/** One membership change. It adds at most one voter and removes at most one (G5). */
export interface AutopilotAction {
  readonly cause: "dead" | "leaving" | "grow" | "shrink" | "spread";
  readonly add?: Pick<Member, "node" | "store" | "address">;
  readonly remove?: Pick<Member, "node" | "store" | "address">;
}

/** A membership change that a voter started. */
export interface AutopilotAttempt {
  readonly action: AutopilotAction;
  /** The epoch of the configuration in which autopilot decided on the action. */
  readonly epoch: number;
  readonly outcome: "running" | "done" | "failed";
}

/** The input of an autopilot decision. All durations are measured on monotonic clocks. */
export interface AutopilotView {
  readonly settings: AutopilotSettings;
  readonly configuration: Configuration;
  /** The zones of the members that have one. */
  readonly zones: ReadonlyMap<NodeId, string>;
  readonly candidates: readonly Candidate[];
  /** The names of the state machines that a candidate must run (G2). */
  readonly machines: readonly string[];
  /** The members that are leaving permanently. */
  readonly leaving: readonly StoreId[];
  /** The members and standbys whose disks were full in the latest round of health probes. */
  readonly full?: readonly StoreId[];
  /** The standbys whose disks are slow or hung. */
  readonly slow?: readonly StoreId[];
  /** The observations of the members that reported in the latest round of health probes. */
  readonly observations: readonly Observation[];
  /**
   * The membership changes that autopilot started recently, oldest first, each with the time since its outcome was
   * recorded.
   */
  readonly attempts: readonly (AutopilotAttempt & { readonly ageMs: number })[];
  /** The time since a member was last added or removed. */
  readonly settledMs: number;
}

/** Why autopilot does not act now. */
export type AutopilotReason =
  /** The voters match the settings, so there is nothing to do. */
  | "healthy"
  /** An operator added voters beyond the target. */
  | "above-target"
  | "paused"
  | "change-in-progress"
  /** A majority of the members has not yet reported health probes, or their reports do not yet cover every standby. */
  | "observing"
  /** A voter is unreachable, but not yet for `replaceAfterMs`. */
  | "voter-unreachable"
  | "witness-unreachable"
  /** A member's disk is full. */
  | "disk-full"
  /** Some members cannot reach each other, or a suspended voter has yet to return. */
  | "degraded"
  | "rate-limited"
  | "backoff"
  | "no-standby"
  /** A second standby is needed, to avoid an even number of voters. */
  | "too-few-standbys";

/** The result of an autopilot decision: the action to start now, or the reason to start none. */
export type AutopilotDecision =
  | { readonly state: "ready"; readonly next: AutopilotAction }
  | {
      /** A `waiting` state resolves by itself, whereas `blocked` requires an operator. */
      readonly state: "paused" | "idle" | "waiting" | "blocked" | "changing";
      readonly reason: AutopilotReason;
      /** The action that is running or planned. It has no `add` if it lacks a standby. */
      readonly next?: AutopilotAction | undefined;
      /** How much longer autopilot will wait, if that is known. */
      readonly waitMs?: number;
    };
