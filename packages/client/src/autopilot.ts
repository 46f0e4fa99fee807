import { services } from "@quorate/protos/calls";
import type { AutopilotActionReceived, AutopilotStatusResponseReceived } from "@quorate/protos/contract";
import { parseUint64 } from "./input/integer.ts";
import { describeValue, invalidArgument, requireOnly, requireOptions } from "./input/validate.ts";
import type { CallOptions, Runner } from "./operations/runner.ts";

/** The settings of autopilot. */
export interface AutopilotSettings {
  /** The target number of voters, from 1 to 9. A new target must be odd, 2, or the current number of voters. */
  readonly voters: number;
  /** How long a voter must be unreachable from a majority before it is replaced, from 1 second to 24 hours. */
  readonly replaceAfterMs: number;
}

/** One membership change by autopilot: an addition, a removal, or both. */
export interface AutopilotAction {
  readonly cause: "dead" | "leaving" | "grow" | "shrink" | "spread";
  /** The name of the standby to promote. */
  readonly add?: string;
  /** The name of the voter to remove. */
  readonly remove?: string;
}

/** A member or standby, as autopilot sees it. */
export interface AutopilotNode {
  readonly name: string;
  readonly role: "voter" | "suspended" | "witness" | "standby";
  readonly zone?: string;
  /** Whether a majority of the members can reach the node. */
  readonly health: "reachable" | "unreachable" | "unknown";
  /** How long the node has been unreachable from a majority of the members. */
  readonly silentMs: number;
  /** Why a standby cannot be promoted now, or that a member is leaving. */
  readonly note?: string;
}

/** A membership change that autopilot started. */
export interface AutopilotAttempt {
  readonly action: AutopilotAction;
  readonly outcome: "running" | "done" | "failed";
  /** The name of the voter that started the change. */
  readonly coordinator: string;
  /** The Unix time at which the change started, on the coordinator's clock. */
  readonly startedMs: number;
  /** The cause of a failure. */
  readonly error?: string;
}

/** The status of autopilot, as one voter sees it. */
export interface AutopilotStatus {
  /** `idle`: there is nothing to do. `waiting`: time must pass. `blocked`: an operator must act. */
  readonly state: "off" | "paused" | "idle" | "waiting" | "blocked" | "changing";
  /** The cause of the state, as a stable code such as `no-standby`. See docs/operations/autopilot.md. */
  readonly reason: string;
  /** What autopilot will do next and why, for humans. */
  readonly explanation: string;
  /** Absent if autopilot is off. */
  readonly settings?: AutopilotSettings;
  /** The change that is running, or that is planned if nothing else happens. */
  readonly next?: AutopilotAction;
  /** In state `waiting`: the remaining time, if it is known. */
  readonly waitMs?: number;
  /** The members and standbys. Empty if autopilot is off. */
  readonly nodes: readonly AutopilotNode[];
  /** The most recent attempts, oldest first. */
  readonly history: readonly AutopilotAttempt[];
}

/**
 * Configures autopilot, which promotes standbys to keep the target number of voters. Every method resolves with the
 * resulting status. All but `status` require an administrator.
 */
export interface Autopilot {
  /** Reports the settings, and what autopilot will do next and why. */
  status(options?: CallOptions): Promise<AutopilotStatus>;
  /**
   * Turns autopilot on, or changes its settings. An omitted setting keeps its value; the initial defaults are the current
   * number of voters and 5 minutes. A `voters` below the current number allows autopilot to remove voters.
   */
  set(
    settings: { readonly [Name in keyof AutopilotSettings]?: number | undefined },
    options?: CallOptions,
  ): Promise<AutopilotStatus>;
  /** Stops autopilot from starting membership changes. A change that has already started continues. */
  pause(options?: CallOptions): Promise<AutopilotStatus>;
  /** Lets a paused autopilot start membership changes again. */
  resume(options?: CallOptions): Promise<AutopilotStatus>;
  /** Turns autopilot off, and deletes its settings and history. */
  disable(options?: CallOptions): Promise<AutopilotStatus>;
}

export function createAutopilotApi(runner: Runner): Autopilot {
  const call = async (
    rpc: "Status" | "Set" | "Pause" | "Resume" | "Disable",
    request: object,
    options: CallOptions = {},
  ) => {
    requireOptions(options);
    const [name, method] = [`autopilot.${rpc.toLowerCase()}`, services.Autopilot[rpc]];
    const kind = rpc === "Status" ? "read" : "write";
    return autopilotStatusOf(await runner.runUnary(name, kind, method, request, options));
  };
  return {
    status: (options) => call("Status", {}, options),
    set: async (settings, options) => call("Set", requireSettings(settings), options),
    pause: (options) => call("Pause", {}, options),
    resume: (options) => call("Resume", {}, options),
    disable: (options) => call("Disable", {}, options),
  };
}

/** Rejects values that protobuf encoding would alter. The node checks the ranges. */
function requireSettings(settings: Parameters<Autopilot["set"]>[0]): object {
  requireOnly(settings, { voters: true, replaceAfterMs: true });
  const given = Object.entries(settings).filter(([, value]) => value !== undefined);
  for (const [name, value = 0] of given) {
    if (Number.isInteger(value) && value > 0 && value < 2 ** 32) continue;
    throw invalidArgument(`${name} must be a positive 32-bit integer, got ${describeValue(value)}`);
  }
  return Object.fromEntries(given);
}

function autopilotStatusOf(response: AutopilotStatusResponseReceived): AutopilotStatus {
  const { state, reason, explanation, voters, replaceAfterMs, next, waitMs, nodes, history } = response;
  return {
    state: state as AutopilotStatus["state"],
    reason,
    explanation,
    ...(voters > 0 && { settings: { voters, replaceAfterMs: parseUint64(replaceAfterMs) } }),
    ...(next !== null && { next: actionOf(next) }),
    ...(waitMs !== undefined && { waitMs: parseUint64(waitMs) }),
    nodes: nodes.map(({ name, role, zone, health, silentMs, note }) => ({
      name,
      role: role as AutopilotNode["role"],
      ...(zone !== "" && { zone }),
      health: health as AutopilotNode["health"],
      silentMs: parseUint64(silentMs),
      ...(note !== "" && { note }),
    })),
    history: history.map(({ action, outcome, coordinator, startedMs, error }) => ({
      action: actionOf(action ?? { cause: "", add: "", remove: "" }),
      outcome: outcome as AutopilotAttempt["outcome"],
      coordinator,
      startedMs: parseUint64(startedMs),
      ...(error !== "" && { error }),
    })),
  };
}

function actionOf({ cause, add, remove }: AutopilotActionReceived): AutopilotAction {
  return { cause: cause as AutopilotAction["cause"], ...(add !== "" && { add }), ...(remove !== "" && { remove }) };
}
