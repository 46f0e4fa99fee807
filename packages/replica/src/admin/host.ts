import {
  type Configuration,
  type Member,
  type Progress,
  type Role,
  failuresTolerated,
  roleOf,
} from "@quorate/membership";
import { notAppliedError } from "../api/error.ts";
import type { Clock } from "../api/ports.ts";
import type { Replica, ReplicaStatus } from "../api/replica.ts";

// This folder implements the service `quorate.v1.Cluster` for every program that serves it. Its messages are plain
// objects in the shape of cluster.proto; the program authorizes the calls, and encodes the messages and errors.

/** The current members and, during a membership change, the target members in `joining`. */
export interface Membership {
  readonly epoch: number;
  readonly joint: boolean;
  readonly members: readonly Member[];
  readonly joining: readonly Member[];
}

/** The cluster id, member name and epoch that every response carries. */
export interface Header {
  /** Empty before the node belongs to a cluster. */
  readonly clusterId: string;
  readonly member: string;
  readonly epoch: number;
}

/** A member as the API reports it. */
export interface WireMember {
  readonly name: string;
  readonly storeId: string;
  readonly peerUrl: string;
  readonly role: Role;
  readonly zone?: string;
}

/** The result of a dry run as the API reports it. */
export interface WirePreview {
  readonly failuresToleratedBefore?: number;
  readonly failuresToleratedAfter?: number;
  readonly copyTo: readonly string[];
  readonly keysToCopy: number;
  readonly bytesToCopy?: number;
}

/** What the service knows about the members. A standby has no configuration, only what a voter has told it. */
export interface MemberView {
  header(): Header;
  /** The members according to this node; none, in epoch 0, if it has no cluster yet. */
  membership(): Membership;
  zoneOf(store: Member["store"]): string | undefined;
}

/** The program that serves the service. */
export interface AdminHost extends MemberView {
  readonly clock: Clock;
  replica(): Replica;
  /** Returns the canonical form of a peer URL in a request. Throws INVALID_ARGUMENT. */
  parseAddress(text: string): string;
  /** Whether two peer URLs differ only in their spelling. A stored one may be spelled as it was typed. */
  isSameAddress(one: string, other: string): boolean;
  /** The stores that this node cannot reach, and how many more members can fail if that is known. */
  health(): { readonly unreachable: readonly string[]; readonly failuresTolerated?: number | undefined };
  /** Resolves with the size of the local store on disk, if it is known. */
  storeBytes?(): Promise<number | undefined>;
}

/** The server's end of a call that streams its responses. */
export interface ResponseStream<Response> {
  /** The number of responses that were written and not sent yet. */
  readonly unsent: number;
  isClosed(): boolean;
  onClose(listener: () => void): unknown;
  write(response: Response): void;
}

export function membershipOf(configuration: Configuration | undefined): Membership {
  if (configuration === undefined) return { epoch: 0, joint: false, members: [], joining: [] };
  const { epoch } = configuration;
  return configuration.kind === "stable"
    ? { epoch, joint: false, members: configuration.members, joining: [] }
    : { epoch, joint: true, members: configuration.old, joining: configuration.new };
}

/** The members according to this node. Throws NOT_READY, instead of returning an empty list, if it has no cluster yet. */
export function requireMembership(view: MemberView): Membership {
  const membership = view.membership();
  if (membership.epoch === 0)
    throw notAppliedError("NOT_READY", `${view.header().member} has not joined a cluster yet`);
  return membership;
}

/** The members according to this node, as the API reports them. Throws NOT_READY if it has no cluster yet. */
export function describeMembers(view: MemberView): Record<"members" | "joining", WireMember[]> & { joint: boolean } {
  const { joint, members, joining } = requireMembership(view);
  return { joint, members: toWireMembers(view, members), joining: toWireMembers(view, joining) };
}

export function toWireMembers(view: MemberView, members: readonly Member[]): WireMember[] {
  return members.map((member) => {
    const zone = view.zoneOf(member.store);
    return { ...toWireMember(member), ...(zone !== undefined && { zone }) };
  });
}

/** Converts a member to the form that the API reports, without its zone. */
export function toWireMember(member: Member): Omit<WireMember, "zone"> {
  return { name: member.node, storeId: member.store, peerUrl: member.address, role: roleOf(member) };
}

/** Derives the health from the replica's own requests, for a host that does not survey the members. */
export function healthFromReplica({ configuration, standings }: ReplicaStatus): ReturnType<AdminHost["health"]> {
  const unreachable = standings.filter(({ answers }) => !answers).map(({ store }) => store);
  // The replica does not track the members during a change.
  if (configuration?.kind !== "stable") return { unreachable };
  return { unreachable, failuresTolerated: toleratedIn(configuration, unreachable) };
}

function toleratedIn(configuration: Configuration, unreachable: readonly string[]): number {
  return failuresTolerated(configuration, ({ store }) => !unreachable.includes(store));
}

/** Builds the result of a dry run. The coordinator has no preview of a request that leaves the members as they are. */
export async function previewChange(
  host: AdminHost,
  { failuresTolerated: assessed, copyTo, members }: Progress["preview"] = { copyTo: [] },
): Promise<WirePreview> {
  const { failuresTolerated: current, unreachable } = host.health();
  const { configuration } = host.replica().status();
  const estimated =
    members && configuration?.kind === "stable" ? toleratedIn({ ...configuration, members }, unreachable) : current;
  const { before = current, after = estimated } = assessed ?? {};
  const tolerated = before !== undefined &&
    after !== undefined && { failuresToleratedBefore: before, failuresToleratedAfter: after };
  if (copyTo.length === 0) return { ...tolerated, copyTo: [], keysToCopy: 0, bytesToCopy: 0 };
  const bytesToCopy = await host.storeBytes?.();
  // One register holds the configuration.
  const keysToCopy = Math.max(0, host.replica().status().registers - 1);
  return { ...tolerated, copyTo, keysToCopy, ...(bytesToCopy !== undefined && { bytesToCopy }) };
}
