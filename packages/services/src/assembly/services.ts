import type { Configuration, Member } from "@quorate/membership";
import type { Clock, Replica } from "@quorate/replica";
import type { Access } from "../auth/access.ts";
import type { Caller } from "../auth/caller.ts";
import type { AlarmScheduler } from "../alarms/alarm-scheduler.ts";
import type { HostDiagnostics } from "../../../../apps/node/src/diagnostics/host.ts";
import type { LeaseExpiry } from "../leases/expiry.ts";
import type { FailureLog } from "../transitions/failure-log.ts";
import type { Machines } from "../../../../apps/node/src/sandbox/hosted-machines.ts";
import type { Logger } from "../../../../apps/node/src/base/log.ts";
import type { Tracing } from "../base/tracing.ts";
import type { ByteBudget } from "../base/byte-budget.ts";
import { ServiceError } from "../base/error.ts";
import type { InFlight } from "../base/in-flight.ts";
import type { DeadlineTimer } from "../base/deadline-timer.ts";
import type { Watchers } from "../watch/watchers.ts";

/** What every service of a running node shares. */
export interface Node {
  readonly name: string;
  readonly version: string;
  /** Whether it listens beyond loopback without encryption. */
  readonly insecure: boolean;
  /** Throws NOT_READY until the store is open. */
  readonly replica: () => Replica;
  readonly clock: Clock;
  /** Whatever a caller waits for ends in time by it. */
  readonly deadlines: DeadlineTimer;
  readonly machines: Machines;
  readonly failureLog: FailureLog;
  /** The longest an operation may take. */
  readonly requestTimeoutMs: number;
  /** How long a change may fail to reach a majority of the new members. */
  readonly reconfigTimeoutMs: number;
  readonly valueBytesMax: number;
  readonly inFlight: InFlight;
  /** Bytes of large values on their way in, until they are answered. */
  readonly arriving: ByteBudget;
  /** The same on their way out, until they are sent. */
  readonly answering: ByteBudget;
  readonly watchers: Watchers;
  /** Knows the leases, and who waits for a lock here. */
  readonly leaseExpiry: LeaseExpiry;
  /** Knows what machines have set an alarm for. */
  readonly alarms: AlarmScheduler;
  /** What its machine and its peers are like, for whoever looks for a fault. */
  readonly around: HostDiagnostics;
  /** Knows the users, and decides what each may do. */
  readonly access: Access;
  /** Whoever calls, if that is to be asked: this process itself is not. */
  readonly caller?: Caller | undefined;
  /** Not there where nobody wants traces. */
  readonly tracing?: Tracing | undefined;
  readonly log: Logger;
}

/** Longest key, and longest id of a machine, in UTF-8 bytes. */
export const keyBytesMax = 1024;

/** The id of the cluster and the epoch, as every answer names them. */
export interface Header {
  /** Empty before the node belongs to a cluster. */
  readonly clusterId: string;
  readonly member: string;
  readonly epoch: number;
}

export function headerOf(node: Node): Header {
  const { cluster, configuration } = node.replica().status();
  return { clusterId: cluster ?? "", member: node.name, epoch: configuration?.epoch ?? 0 };
}

/** The members in force, and while a change runs those that are to be. */
export interface Membership {
  readonly epoch: number;
  readonly joint: boolean;
  readonly members: readonly Member[];
  readonly joining: readonly Member[];
}

/** The members as this node knows them. Throws NOT_READY while it belongs to no cluster: an empty list would be a lie. */
export function knownMembership(node: Node): Membership {
  const { configuration } = node.replica().status();
  if (configuration === undefined) throw new ServiceError("NOT_READY", `${node.name} belongs to no cluster yet`);
  return membershipOf(configuration);
}

export function membershipOf(configuration: Configuration | undefined): Membership {
  if (configuration === undefined) return { epoch: 0, joint: false, members: [], joining: [] };
  const { epoch } = configuration;
  return configuration.kind === "stable"
    ? { epoch, joint: false, members: configuration.members, joining: [] }
    : { epoch, joint: true, members: configuration.old, joining: configuration.new };
}
