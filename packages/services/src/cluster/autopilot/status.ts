import { decidersOf, hasWitness, roleOf, type Role } from "@quorate/membership";
import {
  type AutopilotAction,
  type AutopilotDecision,
  type AutopilotView,
  type Obstacle,
  nodeHealthOf,
  findPromotionObstacle,
  suspendedIn,
  voterCountOf,
} from "@quorate/membership/internal";
import type { StoreId } from "@quorate/synod";
import { formatDurationMs } from "../../store/base/units.ts";
import type { AutopilotState } from "./content.ts";

interface ActionStatus {
  readonly cause: AutopilotAction["cause"];
  readonly add?: string | undefined;
  readonly remove?: string | undefined;
}

/** The status of autopilot, in the form of `AutopilotStatusResponse`. */
export interface AutopilotStatus {
  readonly state: "off" | Exclude<AutopilotDecision["state"], "ready">;
  readonly reason: "off" | Exclude<AutopilotDecision, { state: "ready" }>["reason"];
  readonly explanation: string;
  /** The target number of voters; 0 if autopilot is off. */
  readonly voters: number;
  readonly replaceAfterMs: number;
  readonly next?: ActionStatus | undefined;
  readonly waitMs?: number | undefined;
  readonly nodes: readonly {
    readonly name: string;
    readonly role: "voter" | "suspended" | "witness" | "standby";
    readonly zone?: string | undefined;
    readonly health: "reachable" | "unreachable" | "unknown";
    readonly silentMs: number;
    readonly note?: string | undefined;
  }[];
  readonly history: readonly {
    readonly action: ActionStatus;
    readonly outcome: "running" | "done" | "failed";
    readonly coordinator: string;
    readonly startedMs: number;
    readonly error?: string | undefined;
  }[];
}

const diskFull = "its disk is full";

export const offStatus: AutopilotStatus = {
  state: "off",
  reason: "off",
  explanation: "autopilot is off; turn it on with `quorate autopilot set`",
  voters: 0,
  replaceAfterMs: 0,
  nodes: [],
  history: [],
};

export function buildAutopilotStatus(
  state: AutopilotState,
  view: AutopilotView,
  decision: AutopilotDecision,
): AutopilotStatus {
  const reported =
    decision.state === "ready" ? ({ ...decision, state: "changing", reason: "change-in-progress" } as const) : decision;
  const describeNode = (name: string, role: Role | "standby", store: StoreId, zone?: string, note?: string) => {
    const { state: health, forMs } = nodeHealthOf(view, store);
    return { name, role, zone, health, silentMs: health === "unreachable" ? Math.round(forMs) : 0, note };
  };
  const members = decidersOf(view.configuration);
  const remaining = members.filter(({ store }) => store !== decision.next?.remove?.store);
  return {
    state: reported.state,
    reason: reported.reason,
    explanation: explainDecision(view, reported),
    voters: state.settings.voters,
    replaceAfterMs: state.settings.replaceAfterMs,
    next: decision.next && actionStatusOf(decision.next),
    waitMs: "waitMs" in reported ? Math.ceil(reported.waitMs ?? 0) : undefined,
    nodes: [
      ...members.map((member) => {
        const disk = view.full?.includes(member.store) ? diskFull : undefined;
        const note = view.leaving.includes(member.store) ? "leaving" : disk;
        return describeNode(member.node, roleOf(member), member.store, view.zones.get(member.node), note);
      }),
      ...view.candidates.map((standby) => {
        const isPromoted = standby.store === decision.next?.add?.store;
        const note = isPromoted ? undefined : describeObstacle(findPromotionObstacle(view, standby, remaining));
        return describeNode(standby.node, "standby", standby.store, standby.zone, note);
      }),
    ],
    history: state.attempts.map(({ action, outcome, coordinator, startedMs, error }) => {
      return { action: actionStatusOf(action), outcome, coordinator, startedMs, error };
    }),
  };
}

/** Describes an action as a verb phrase. */
export function describeAction({ cause, add, remove }: AutopilotAction): string {
  const [standby, voter] = [add?.node ?? "a standby", remove?.node];
  switch (cause) {
    case "dead":
      return `replace the unreachable voter ${voter} with ${standby}`;
    case "leaving":
      return `replace the leaving voter ${voter} with ${standby}`;
    case "spread":
      return `replace ${voter} with ${standby} to spread the voters over more zones`;
    case "grow":
      return `promote ${standby} to reach the target number of voters`;
    case "shrink":
      return `remove ${voter} to reach the lowered target`;
  }
}

function explainDecision(view: AutopilotView, decision: Exclude<AutopilotDecision, { state: "ready" }>): string {
  const { configuration, settings } = view;
  const action = decision.next && describeAction(decision.next);
  const plannedAction = `will ${action} in ${formatDurationMs(decision.waitMs ?? 0)}`;
  const count = voterCountOf(configuration);
  switch (decision.reason) {
    case "healthy": {
      const layout = hasWitness(configuration)
        ? `${count} voters and a witness`
        : `${count} of ${settings.voters} voters`;
      return `nothing to do: the cluster has ${layout}, and all members are reachable`;
    }
    case "above-target":
      return `nothing to do: the cluster has ${count} voters, more than the target of ${settings.voters}; to remove the others, run \`quorate autopilot set --voters ${settings.voters}\``;
    case "paused":
      return `paused; after \`quorate autopilot resume\`, ${action ? `the next change is to ${action}` : "no change is due"}`;
    case "change-in-progress":
      return action
        ? `a change is in progress to ${action}`
        : "waiting for a membership change that autopilot did not start";
    case "observing":
      return `waiting for a majority of the members to report which nodes they reach${action ? `, in order to ${action}` : ""}`;
    case "voter-unreachable":
      if (decision.next?.add !== undefined || decision.next?.cause === "shrink")
        return `${plannedAction}, unless it returns`;
      return `${plannedAction}, but no standby is available yet; start one with \`quorate start --role standby\``;
    case "witness-unreachable":
      return "the witness is unreachable, and autopilot does not replace a witness; restart it, or run `quorate member replace`";
    case "disk-full": {
      const names = decidersOf(configuration).flatMap(({ node, store }) => (view.full?.includes(store) ? [node] : []));
      return `the disk of ${names.join(", ")} is full; free space there, or run \`quorate member replace\``;
    }
    case "degraded": {
      const suspended = suspendedIn(configuration);
      return suspended
        ? `waiting for the suspended voter ${suspended.node} to return`
        : "waiting until all members reach each other";
    }
    case "rate-limited":
      return `${plannedAction}: the members and the standby must be stable for ${formatDurationMs(settings.replaceAfterMs)} first`;
    case "backoff":
      return `${plannedAction}: the last attempt failed`;
    case "no-standby":
      return `cannot ${action}: no standby is available; start one with \`quorate start --role standby\``;
    case "too-few-standbys":
      return `cannot grow to ${settings.voters} voters: one standby would only make the number even; start another`;
  }
}

function describeObstacle(obstacle: Obstacle | undefined): string | undefined {
  if (obstacle?.kind === "missing-machines") return `lacks the state machines ${obstacle.machines.join(", ")}`;
  if (obstacle?.kind === "never-promote")
    return obstacle.isUnencrypted ? "has an http:// URL, but every member uses TLS" : "started with --never-promote";
  if (obstacle?.kind === "disk-full") return diskFull;
  if (obstacle?.kind === "unreachable" && obstacle.isDiskSlow) return "its disk is slow or hung";
  if (obstacle?.kind === "conflict") return `can only replace ${obstacle.member.node}, which has its name or URL`;
  if (obstacle?.kind === "backoff")
    return `its promotion failed; eligible again in ${formatDurationMs(obstacle.waitMs)}`;
  return undefined;
}

function actionStatusOf({ cause, add, remove }: AutopilotAction): ActionStatus {
  return { cause, add: add?.node, remove: remove?.node };
}
