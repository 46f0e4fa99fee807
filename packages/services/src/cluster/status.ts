import { type Progress, levelOf } from "@quorate/membership";
import type { CollectionStatus, MemberReplicationLag } from "@quorate/replica";
import { type ChangeReport, reportChanges, runningProgress } from "@quorate/replica/internal";
import type { NodeRole } from "./directory/local-role.ts";
import { currentMembership } from "./header.ts";
import { type HealthContext, currentHealth } from "./health/checks.ts";
import type { HealthProblem } from "./health/model.ts";

/** The dependencies of the node's status. */
export interface StatusContext extends HealthContext {
  /** Whether the node listens beyond loopback without TLS. */
  readonly insecure: boolean;
  /** The instances in the local store that have a pending alarm. */
  readonly alarms: { readonly size: number };
}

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
  /** The last membership changes of the cluster, oldest first. */
  readonly changes: readonly ChangeReport[];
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
  /** The health problems as of the latest survey of the members. */
  readonly problems: readonly HealthProblem[];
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
  const status = node.replica().status();
  const { configuration } = status;
  const view = node.role?.view;
  const { epoch, joint, members, joining } = currentMembership(node);
  const { failuresTolerated = null, problems } = currentHealth(node);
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
    change: runningProgress(status) ?? null,
    lastChange: status.lastChange ?? null,
    changes: reportChanges(status),
    registers: status.registers,
    durableSequence: status.durableSequence,
    pendingOperations: status.pendingOperations,
    held: status.held ?? 0,
    alarms: node.alarms.size,
    collection: status.collection,
    standings: status.standings.map(toReplicationLagInfo),
    insecure: node.insecure,
    machines: [...node.code.reported.keys()],
    role: node.role?.current === "standby" ? "standby" : (status.role ?? null),
    zone: node.role?.zone ?? null,
    failuresTolerated,
    degraded: members.some(({ role }) => role === "suspended"),
    problems,
  };
}
