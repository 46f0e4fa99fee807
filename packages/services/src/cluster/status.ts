import { type Progress, levelOf, votersOf } from "@quorate/membership";
import { type CollectionStatus, type MemberReplicationLag, OperationError } from "@quorate/replica";
import type { NodeRole } from "./directory/local-role.ts";
import { type ClusterContext, currentMembership } from "./header.ts";
import { runningChange } from "./membership.ts";
import type { HostDiagnostics } from "./host.ts";
import { failuresToleratedBy } from "./tolerance.ts";
import { ServiceError } from "../base/error.ts";
import type { Machines } from "../actors/transitions/hosted-machine.ts";
import type { AlarmScheduler } from "../actors/alarms/alarm-scheduler.ts";
import type { AuthContext } from "../auth/context.ts";

/** The dependencies of the node's status. */
export interface StatusContext extends ClusterContext {
  readonly version: string;
  /** Whether the node listens beyond loopback without TLS. */
  readonly insecure: boolean;
  readonly machines: Machines;
  readonly alarms: AlarmScheduler;
  readonly host: Pick<HostDiagnostics, "unreached">;
}

/** The dependencies of health checks. */
export type HealthContext = ClusterContext & Pick<AuthContext, "access">;

/** The status of a node, from local information only. */
export interface NodeStatus {
  readonly name: string;
  readonly version: string;
  readonly clusterId: string | null;
  readonly storeId: string;
  readonly stage: "blank" | "forming" | "joining" | "member" | "retired";
  readonly epoch: number;
  readonly joint: boolean;
  readonly members: number;
  /** The format level of the cluster; 0 before the node has joined one. */
  readonly level: number;
  /** The format level recorded in the store. A release that does not support it refuses to open the store. */
  readonly storeLevel: number;
  /** The membership change that this node coordinates or has learned of. */
  readonly change: Progress | null;
  /** A description of how the last change that this node coordinated ended. */
  readonly lastChange: string | null;
  readonly registers: number;
  readonly durableSequence: number;
  readonly pendingOperations: number;
  /** The number of registers in the local store that an unfinished transaction has locked. */
  readonly held: number;
  /** The number of instances in the local store that have a pending alarm. */
  readonly alarms: number;
  readonly collection: CollectionStatus;
  /** The replica lag of each member according to this node; empty during a joint configuration. */
  readonly standings: readonly ReplicationLagInfo[];
  readonly insecure: boolean;
  readonly machines: readonly string[];
  /** Null if the node is neither a member nor a registered standby. */
  readonly role: NodeRole | null;
  /** The node's failure domain. */
  readonly zone: string | null;
  /** How many more members can fail before the cluster stops serving; null if this node does not know. */
  readonly failuresTolerated: number | null;
  /** Whether a voter is suspended, so that there is one current copy of the data. */
  readonly degraded: boolean;
}

/**
 * The replica lag of a member. `whole`: it has everything that a majority has. `catching up`: it may lack data and is
 * copying it. `unheard`: it did not respond to the last request, so the other fields are out of date.
 */
export interface ReplicationLagInfo {
  readonly name: string;
  readonly storeId: string;
  readonly state: "whole" | "catching up" | "unheard";
  /** The number of registers that the member is known to lack. */
  readonly missing: number;
  /**
   * Milliseconds since the member's store was last compared with a majority; null if that has not happened since it
   * started.
   */
  readonly comparedMs: number | null;
}

function toReplicationLagInfo(lag: MemberReplicationLag): ReplicationLagInfo {
  const { node, store, isBehind, missing, comparedMs, answers } = lag;
  const state = !answers ? "unheard" : isBehind ? "catching up" : "whole";
  return { name: node, storeId: store, state, missing, comparedMs: comparedMs ?? null };
}

export function buildNodeStatus(node: StatusContext): NodeStatus {
  const replica = node.replica();
  const status = replica.status();
  const { configuration } = status;
  const view = node.role?.view;
  const { epoch, joint, members, joining } = currentMembership(node);
  return {
    name: node.name,
    version: node.version,
    clusterId: status.cluster ?? view?.cluster ?? null,
    storeId: status.store,
    stage: status.stage.kind,
    epoch,
    joint,
    members: new Set([...members, ...joining].map(({ store }) => store)).size,
    level: configuration === undefined ? (view?.level ?? 0) : levelOf(configuration),
    storeLevel: status.level ?? 1,
    change: runningChange(replica)?.progress ?? null,
    lastChange: status.lastChange ?? null,
    registers: status.registers,
    durableSequence: status.durableSequence,
    pendingOperations: status.pendingOperations,
    held: status.held ?? 0,
    alarms: node.alarms.size,
    collection: status.collection,
    standings: status.standings.map(toReplicationLagInfo),
    insecure: node.insecure,
    machines: [...node.machines.keys()],
    role: node.role?.current === "standby" ? "standby" : (status.role ?? null),
    zone: node.role?.zone ?? null,
    failuresTolerated: failuresToleratedBy(status, node.host.unreached()) ?? null,
    degraded: members.some(({ role }) => role === "suspended"),
  };
}

/** The timeout of a readiness probe. A slower quorum is of no use to clients. */
export const readyMsMax = 1_000;

/**
 * Resolves if this node is a member and a quorum read succeeds before the deadline. Otherwise rejects with the cause.
 */
export async function checkReady(node: HealthContext, deadline: number): Promise<void> {
  const replica = node.replica();
  const { stage, configuration } = replica.status();
  // A standby keeps proxying while it is promoted.
  if (stage.kind === "joining" && node.role?.relays !== true) {
    throw new ServiceError(
      "NOT_READY",
      `${node.name} is not a member yet: the membership change that adds it is not committed`,
    );
  }
  try {
    // Any register would prove the quorum. Reading the users, which rarely change, also keeps the user index up to date
    // (R27).
    await node.access.ask(deadline);
  } catch (error) {
    if (!(error instanceof OperationError) || error.reason !== "NO_QUORUM" || configuration === undefined) throw error;
    const voters = votersOf(configuration).map((voter) => voter.node);
    throw new ServiceError(
      "NO_QUORUM",
      `${node.name} cannot reach a quorum of ${voters.join(", ")}: the read timed out`,
    );
  }
}

/**
 * Like {@link checkReady}, and also requires that this node has caught up, that no voter is suspended, and that the
 * cluster tolerates a failure despite any full disks. Only then is it safe to stop the next node (R29, R31).
 */
export async function checkFullyHealthy(node: HealthContext, deadline: number): Promise<void> {
  await checkReady(node, deadline);
  const status = node.replica().status();
  const { standings, store } = status;
  const { members } = currentMembership(node);
  const full = members.filter((member) => status.full?.includes(member.store)).map((member) => member.node);
  const degradedError = (cause: string): ServiceError =>
    new ServiceError("NOT_READY", `${node.name} is serving, but the cluster is degraded: ${cause}`);
  if (full.length > 0 && failuresToleratedBy(status, []) === 0) {
    throw degradedError(`the disk of ${full.join(", ")} is full; free space there`);
  }
  const suspended = members.find(({ role }) => role === "suspended");
  if (suspended !== undefined) {
    throw degradedError(`${suspended.node} is suspended, so there is one current copy of the data`);
  }
  const own = standings.find((standing) => standing.store === store);
  if (own === undefined || !own.answers || !own.isBehind) return;
  const known = own.missing === 0 ? "" : `; ${own.missing} keys remain`;
  throw new ServiceError("NOT_READY", `${node.name} is serving, but still catching up with the other members${known}`);
}
