import { type Configuration, type Progress, levelOf, membersOf } from "@quorate/membership";
import { type CollectionStatus, type MemberStanding, OperationError } from "@quorate/replica";
import { runningChange } from "./membership.ts";
import { ServiceError } from "../base/error.ts";
import type { BaseContext } from "../base/context.ts";
import type { Machines } from "../transitions/hosted-machine.ts";
import type { AlarmScheduler } from "../alarms/alarm-scheduler.ts";
import type { AuthContext } from "../auth/context.ts";

/** The dependencies of the node's status. */
export interface StatusContext extends BaseContext {
  readonly version: string;
  /** Whether the node listens beyond loopback without TLS. */
  readonly insecure: boolean;
  readonly machines: Machines;
  readonly alarms: AlarmScheduler;
}

/** The dependencies of health checks. */
export type HealthContext = BaseContext & Pick<AuthContext, "access">;

/** What a node knows of itself, without asking anyone. */
export interface NodeStatus {
  readonly name: string;
  readonly version: string;
  readonly clusterId: string | null;
  readonly storeId: string;
  readonly stage: "blank" | "forming" | "joining" | "member" | "retired";
  readonly epoch: number;
  readonly joint: boolean;
  readonly members: number;
  /** The level of formats that the cluster uses; 0 before the node belongs to one. */
  readonly level: number;
  /** The level that the node's store has noted: releases that do not know it refuse the store. */
  readonly storeLevel: number;
  /** The change of members that this node runs or has heard of. */
  readonly change: Progress | null;
  /** How the last change ended that this node carried out, in words. */
  readonly lastChange: string | null;
  readonly registers: number;
  readonly durableSequence: number;
  readonly pendingOperations: number;
  /** Registers in this node's store that are part of a transaction that has not ended. */
  readonly held: number;
  /** Instances of machines in this node's store that wait for an alarm. */
  readonly alarms: number;
  readonly collection: CollectionStatus;
  /** How far each member is behind, as far as this node knows; none while two sets decide. */
  readonly standings: readonly StandingShown[];
  readonly insecure: boolean;
  readonly machines: readonly string[];
}

/**
 * Whether a member holds what the others do. `whole`: all that a majority holds. `catching up`: it may lack something, and
 * copies what it finds. `unheard`: it did not answer when it was last asked, and what is said of it is of before.
 */
export interface StandingShown {
  readonly name: string;
  readonly storeId: string;
  readonly state: "whole" | "catching up" | "unheard";
  /** Registers that it is known to lack. */
  readonly missing: number;
  /** Milliseconds since it was last compared with a majority; null if it has not been since it started. */
  readonly comparedMs: number | null;
}

function standingOf({ node, store, isBehind, missing, comparedMs, answers }: MemberStanding): StandingShown {
  const state = !answers ? "unheard" : isBehind ? "catching up" : "whole";
  return { name: node, storeId: store, state, missing, comparedMs: comparedMs ?? null };
}

export function statusOf(node: StatusContext): NodeStatus {
  const replica = node.replica();
  const status = replica.status();
  const { configuration } = status;
  return {
    name: node.name,
    version: node.version,
    clusterId: status.cluster ?? null,
    storeId: status.store,
    stage: status.stage.kind,
    epoch: configuration?.epoch ?? 0,
    joint: configuration?.kind === "joint",
    members: configuration === undefined ? 0 : membersOf(configuration).length,
    level: configuration === undefined ? 0 : levelOf(configuration),
    storeLevel: status.level ?? 1,
    change: runningChange(replica)?.progress ?? null,
    lastChange: status.lastChange ?? null,
    registers: status.registers,
    durableSequence: status.durableSequence,
    pendingOperations: status.pendingOperations,
    held: status.held ?? 0,
    alarms: node.alarms.size,
    collection: status.collection,
    standings: status.standings.map(standingOf),
    insecure: node.insecure,
    machines: [...node.machines.keys()],
  };
}

/** The longest a probe waits: a quorum that takes longer is no help to whoever asks. */
export const readyMsMax = 1_000;

/** Resolves if this node is a member and a quorum answers a read before the deadline; else throws why not. */
export async function checkReady(node: HealthContext, deadline: number): Promise<void> {
  const replica = node.replica();
  const { stage, configuration } = replica.status();
  if (stage.kind === "joining") {
    throw new ServiceError("NOT_READY", `${node.name} is not a member yet: the change that adds it is not committed`);
  }
  try {
    // The register of users is as good as any other, and hardly ever written: so this node hears of them all the time (R27).
    await node.access.ask(deadline);
  } catch (error) {
    if (!(error instanceof OperationError) || error.reason !== "NO_QUORUM" || configuration === undefined) throw error;
    throw new ServiceError(
      "NO_QUORUM",
      `${node.name} reaches no quorum of ${namesIn(configuration)}: no answer in time`,
    );
  }
}

/** {@link checkReady}, and that this node has copied what it missed: only then may the next one be stopped (R29). */
export async function checkWhole(node: HealthContext, deadline: number): Promise<void> {
  await checkReady(node, deadline);
  const { standings, store } = node.replica().status();
  const own = standings.find((standing) => standing.store === store);
  if (own === undefined || !own.answers || !own.isBehind) return;
  const known = own.missing === 0 ? "" : `, ${own.missing} registers to go`;
  throw new ServiceError(
    "NOT_READY",
    `${node.name} serves, and still copies what it missed from the other members${known}`,
  );
}

function namesIn(configuration: Configuration): string {
  return membersOf(configuration)
    .map(({ node }) => node)
    .join(", ");
}
