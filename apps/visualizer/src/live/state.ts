import { messageOf } from "@quorate/primitives";
import { StrangeAnswer } from "./decode.ts";
import { type Metrics, parseMetrics } from "./metrics.ts";
import type { ApiResponse, PollResult, Member, Membership, NodeStatus } from "./node-api.ts";
import { type MetricsHistory, emptyHistory, appendReading, extractReading } from "./readings.ts";

/** The displayed state of a node, as of its last response. */
export interface LiveState {
  readonly status: NodeStatus | undefined;
  readonly membership: Membership | undefined;
  /** Why the last request for the membership failed. */
  readonly membershipProblem: string | undefined;
  /** Whether the node can serve requests, itself or through a voter. */
  readonly isReady: boolean;
  /** Whether this node's stream to each other member is up, by the member's URL. */
  readonly peers: ReadonlyMap<string, boolean>;
  /** Whether this node runs autopilot. Only a voter does. */
  readonly runsAutopilot: boolean;
  readonly track: MetricsHistory;
  /** The most recent configurations that this page has observed, newest first. */
  readonly seen: readonly SeenConfiguration[];
  readonly answeredAtMs: number | undefined;
  /** The node's reason for not reporting its status or metrics. */
  readonly refusal: string | undefined;
  readonly failure: Failure | undefined;
}

/** The cause and start time of a polling failure. */
export interface Failure {
  /** `silent`: there is no response. `stranger`: the server is not a node. */
  readonly kind: "silent" | "stranger";
  readonly sinceMs: number;
  readonly detail: string;
}

/** A configuration and the time at which the page first observed it. */
export interface SeenConfiguration extends Membership {
  readonly atMs: number;
  /** Whether it ended a joint configuration by restoring the old members. */
  readonly isAbort: boolean;
}

export type LiveEvent =
  | { readonly kind: "looked"; readonly look: PollResult; readonly atMs: number }
  | { readonly kind: "members"; readonly response: ApiResponse<Membership> | undefined; readonly atMs: number }
  | { readonly kind: "failed"; readonly error: unknown; readonly atMs: number };

const seenMax = 20;

export const initialState: LiveState = {
  status: undefined,
  membership: undefined,
  membershipProblem: undefined,
  isReady: false,
  peers: new Map(),
  runsAutopilot: false,
  track: emptyHistory,
  seen: [],
  answeredAtMs: undefined,
  refusal: undefined,
  failure: undefined,
};

/** The state after an event. Reported values are kept until the node reports newer ones. */
export function reduceLiveState(state: LiveState, event: LiveEvent): LiveState {
  if (event.kind === "looked") return applyPollResult(state, event.look, event.atMs);
  if (event.kind === "members") return applyMembership(state, event.response, event.atMs);
  const { error, atMs } = event;
  const kind = error instanceof StrangeAnswer ? "stranger" : "silent";
  const sinceMs = state.failure?.kind === kind ? state.failure.sinceMs : (state.answeredAtMs ?? atMs);
  return { ...state, failure: { kind, sinceMs, detail: messageOf(error) } };
}

function applyPollResult(state: LiveState, { status, metrics }: PollResult, atMs: number): LiveState {
  const refused = [status, metrics].find((response) => response.kind === "refused");
  return {
    ...state,
    ...(metrics.kind === "ok" && applyMetrics(state, parseMetrics(metrics.value), atMs)),
    ...(status.kind === "ok" && { status: status.value, answeredAtMs: atMs }),
    refusal: refused?.detail,
    failure: undefined,
  };
}

/** `response` is undefined if there was none. */
function applyMembership(state: LiveState, response: ApiResponse<Membership> | undefined, atMs: number): LiveState {
  if (response?.kind !== "ok") return { ...state, membershipProblem: response?.detail ?? "no response" };
  const membership = response.value;
  return {
    ...state,
    membership,
    membershipProblem: undefined,
    seen: recordConfiguration(state.seen, membership, atMs),
  };
}

function applyMetrics({ track }: LiveState, metrics: Metrics, atMs: number): Partial<LiveState> {
  const peers = metrics.get("quorate_network_peer_up") ?? [];
  return {
    isReady: metrics.get("quorate_node_ready")?.[0]?.value === 1,
    peers: new Map(peers.map(({ labels, value }) => [labels["peer"] ?? "", value === 1])),
    runsAutopilot: (metrics.get("quorate_autopilot_state") ?? []).length > 0,
    track: appendReading(track, extractReading(metrics, atMs)),
  };
}

function recordConfiguration(
  seen: readonly SeenConfiguration[],
  membership: Membership,
  atMs: number,
): readonly SeenConfiguration[] {
  const [latest] = seen;
  if (latest !== undefined && latest.epoch === membership.epoch && latest.joint === membership.joint) return seen;
  const describe = (set: readonly Member[]) =>
    String(set.map(({ storeId, role, peerUrl }) => [storeId, role, peerUrl]));
  const members = describe(membership.members);
  const followsJoint = latest?.joint === true && !membership.joint && membership.epoch === latest.epoch + 1;
  const isAbort = followsJoint && members === describe(latest.members) && members !== describe(latest.joining);
  return [{ ...membership, atMs, isAbort }, ...seen].slice(0, seenMax);
}

/** The union of both sets: leaving, staying and joining members. */
export function allMembersOf({ members, joining, joint }: Membership): readonly MemberInSets[] {
  if (!joint) return members.map((member) => ({ ...member, part: "member" }));
  const inOld = new Set(members.map(({ storeId }) => storeId));
  const inNew = new Set(joining.map(({ storeId }) => storeId));
  // A returning voter stays suspended until the change is committed.
  const previousRoleOf = ({ storeId, role }: Member) =>
    members.find((member) => member.storeId === storeId)?.role ?? role;
  return [
    ...members.filter(({ storeId }) => !inNew.has(storeId)).map((member) => ({ ...member, part: "leaving" as const })),
    ...joining
      .filter(({ storeId }) => inOld.has(storeId))
      .map((member) => ({ ...member, role: previousRoleOf(member), part: "staying" as const })),
    ...joining.filter(({ storeId }) => !inOld.has(storeId)).map((member) => ({ ...member, part: "joining" as const })),
  ];
}

/** A member and its part in the change in progress; `member` if there is no change. */
export interface MemberInSets extends Member {
  readonly part: "member" | "leaving" | "staying" | "joining";
}
