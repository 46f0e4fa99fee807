import type { OptionNames } from "@quorate/primitives";
import type {
  ChangeProgressReceived,
  ChangeReceived,
  MemberReceived,
  MemberWatchResponseReceived,
  ResponseHeaderReceived,
} from "@quorate/protos/contract";
import { services } from "@quorate/protos/calls";
import type { Method } from "./connection/method.ts";
import { QuorateError, withMessage, createError, invokeCallback } from "./error.ts";
import { parseUint64 } from "./input/integer.ts";
import { requireUrlArgument } from "./input/url.ts";
import {
  describeValue,
  invalidArgument,
  requireEpoch,
  requireBooleans,
  requireOnly,
  requireOptions,
  requireText,
} from "./input/validate.ts";
import type { CallOptions, Runner } from "./operations/runner.ts";

/**
 * The role of a node. A `voter` stores the data. A `suspended` voter was failed over and has not caught up yet. A
 * `witness` votes only on the configuration. A `standby` is not a member: it relays requests and can be promoted.
 */
export type MemberRole = "voter" | "suspended" | "witness" | "standby";

/** A member of the cluster, or a standby. */
export interface Member {
  readonly name: string;
  /** The ID of the member's store. */
  readonly storeId: string;
  /** The URL at which other nodes reach the member. */
  readonly peerUrl: string;
  /** What the node does in the cluster. */
  readonly role?: MemberRole;
  /** The node's failure domain, if it has one. */
  readonly zone?: string;
  /** Present for a standby that must not be promoted. */
  readonly neverPromote?: true;
}

/** A member of the set that `reconfigure` changes to. A {@link Member} from `members()` is valid. */
export interface TargetMember {
  readonly name: string;
  readonly peerUrl: string;
  /**
   * By default a current member keeps its role and a new node becomes a voter. `suspended` is equivalent to `voter`,
   * and `standby` is rejected.
   */
  readonly role?: MemberRole | undefined;
}

/** The result of `members()` is a valid target, although its other fields have no effect. */
const memberNames: OptionNames<Member> = {
  name: true,
  peerUrl: true,
  role: true,
  storeId: true,
  zone: true,
  neverPromote: true,
};

/** The current cluster configuration. */
export interface Members {
  readonly clusterId: string;
  /** The epoch (sequence number) of the configuration. */
  readonly epoch: number;
  /** Whether a membership change is in progress, so that a quorum needs a majority of both member sets. */
  readonly joint: boolean;
  /** The current members. During a membership change, the old member set. */
  readonly members: readonly Member[];
  /** During a membership change, the complete new member set. */
  readonly joining: readonly Member[];
  /** The registered standbys. Absent if there are none. */
  readonly standbys?: readonly Member[];
  /** The store IDs of the members that the responding node cannot reach. Absent if there are none. */
  readonly unreachable?: readonly string[];
  /** The store IDs of the members whose disks are too full for new data. Absent if there are none. */
  readonly diskFull?: readonly string[];
  /** Present if the cluster has ever had a standby, a zone or a witness. */
  readonly usesRoles?: true;
  /**
   * How many more members can fail, in the worst case, before the cluster stops serving. Absent if the responding node
   * does not know.
   */
  readonly failuresTolerated?: number;
}

/** The progress of a membership change. */
export interface Progress {
  /** `PROBING`, `JOINT`, `CATCH_UP`, `COMMITTING`, `ADOPTING`, and finally `DONE` or `ABORTED`. */
  readonly phase: ChangeProgressReceived["phase"];
  /** The number of keys processed so far. */
  readonly keysDone: number;
  /** The estimated total number of keys. */
  readonly keysTotal: number;
  /** The bytes of keys and values copied. */
  readonly bytesDone: number;
  /** In phase `CATCH_UP`: the recent growth of `bytesDone`. Absent at first. */
  readonly bytesPerSecond?: number;
  /** In phase `CATCH_UP`: how long the remaining keys take at the recent rate. Absent while none are being copied. */
  readonly remainingMs?: number;
  readonly epoch: number;
  /** In phase `DONE`: the members of the new set that have not confirmed the new configuration or did not answer, if any. */
  readonly silent?: readonly string[];
  /** In phase `DONE`: the cluster's storage format level. */
  readonly level?: number;
  /** In phase `DONE` of a dry run: what the change would do. */
  readonly preview?: ChangePreview;
  /** The ID of the change, from phase `JOINT` on. Absent if no member changes, and below format level 8. */
  readonly changeId?: string;
  /** In phases `DONE` and `ABORTED`: the result, if there is a `changeId`. */
  readonly result?: MembershipChange;
}

/** A membership change that has begun. Every member reports the same, whichever node coordinated it. */
export interface MembershipChange {
  readonly id: string;
  /**
   * A `COMMITTED` change can no longer abort. It is `DONE` once the responding node knows that a majority of the new
   * members has adopted it, and only then can the removed nodes be turned off.
   */
  readonly state: "RUNNING" | "COMMITTED" | "DONE" | "ABORTED";
  /** The epoch of its joint configuration. The next epoch commits or aborts it. */
  readonly epoch: number;
  /** The names of the requested members. */
  readonly members: readonly string[];
  /** The members that join. One whose store is replaced is in both `added` and `removed`. */
  readonly added: readonly string[];
  readonly removed: readonly string[];
  /** The members that keep their store at another URL. */
  readonly moved: readonly string[];
  /** If it was aborted: on request, or because of a silent node, data that a node did not store, or a safety check. */
  readonly abortCause?: "REQUESTED" | "UNREACHABLE" | "COPY_FAILED" | "UNSAFE";
  /** If it was aborted: the cause for a human reader. */
  readonly detail?: string;
}

/** The members and their changes, as `watchMembers` reports them. */
export interface MembershipState extends Pick<Members, "clusterId" | "epoch" | "joint" | "members" | "joining"> {
  /** The store IDs of the members that the responding node cannot reach. */
  readonly unreachable: readonly string[];
  /** Undefined unless a change is in progress. */
  readonly progress: Progress | undefined;
  /** The last eight membership changes, oldest first. */
  readonly changes: readonly MembershipChange[];
}

/** What a membership change would do. */
export interface ChangePreview {
  /** How many more members can fail before the cluster stops serving, given the current links and disks. */
  readonly failuresToleratedBefore: number;
  /** The same for the new members. */
  readonly failuresToleratedAfter: number;
  /** The names of the voters that would receive a copy of the data. */
  readonly copyTo: readonly string[];
  /** The estimated number of keys that each of them would receive, including internal and recently deleted keys. */
  readonly keysToCopy: number;
  /** The size of that data on the coordinator's disk. Absent if it is unknown. */
  readonly bytesToCopy?: number;
}

/** Options for a membership change. `timeoutMs` defaults to ten minutes. */
export interface ChangeOptions extends CallOptions {
  /**
   * Makes a retry safe: if one of the last eight changes has this ID, the call follows that change instead of starting
   * one, and ends as it does. Up to 64 letters, digits, dots, dashes, underscores or colons. Requires format level 8.
   */
  readonly changeId?: string | undefined;
  /** Rejects with `EPOCH_MISMATCH` if another membership change has begun since this epoch. */
  readonly expectedEpoch?: number | undefined;
  /** Probes the nodes and validates the change without applying it. The result has a `preview`. */
  readonly dryRun?: boolean | undefined;
  /**
   * Applies the change even if a new member would be missing data, or if failed members, links or disks make it
   * unsafe. By default such a change is rejected or aborted, and the old member set stays in effect.
   */
  readonly allowDegraded?: boolean | undefined;
  /**
   * Called for each progress report. Reports restart from the first phase if the client fails over to another endpoint
   * before the change has started.
   */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

const changeOptionNames = { changeId: true, expectedEpoch: true, dryRun: true, allowDegraded: true, onProgress: true };

/** Options for adding or replacing a member. */
export interface NewMemberOptions extends ChangeOptions {
  /**
   * The role of the new node. By default an added node is a voter, and a replacement takes the role of the member that
   * it replaces. A witness requires exactly two voters.
   */
  readonly role?: "voter" | "witness" | undefined;
}

/** The status of the current membership change, if any. */
export interface ReconfigurationStatus {
  readonly clusterId: string;
  /** The epoch (sequence number) of the configuration. */
  readonly epoch: number;
  readonly inProgress: boolean;
  /** Undefined unless a change is in progress. */
  readonly progress: Progress | undefined;
  /** The member set before the change. */
  readonly old: readonly Member[];
  /** The member set after the change. */
  readonly new: readonly Member[];
  /** The last eight membership changes, oldest first. They are recorded from format level 8 on. */
  readonly changes: readonly MembershipChange[];
  /** A human-readable result of the last membership change that the responding node coordinated, if any. */
  readonly lastEnd?: string;
}

/**
 * The membership operations of a client. After a change with an unknown outcome, `reconfigurationStatus` and `members`
 * report the responding node's view. With `expectedEpoch`, the change can continue until a later epoch is stable, so
 * the nodes involved must be left unchanged until then.
 */
export class Cluster {
  private readonly runner: Runner;

  constructor(runner: Runner) {
    this.runner = runner;
  }

  async members(options: CallOptions = {}): Promise<Members> {
    requireOptions(options);
    const method = services.Cluster.MemberList;
    const response = await this.runner.runUnary("members", "read", method, {}, options);
    const { header, members, joining, joint, standbys, failuresTolerated, unreachable, diskFull, usesRoles } = response;
    return {
      ...headerOf(header),
      joint,
      members: members.map(memberOf),
      joining: joining.map(memberOf),
      ...(standbys.length === 0 ? {} : { standbys: standbys.map(memberOf) }),
      ...(failuresTolerated === undefined ? {} : { failuresTolerated }),
      ...(unreachable.length > 0 && { unreachable }),
      ...(diskFull.length > 0 && { diskFull }),
      ...(usesRoles && { usesRoles }),
    };
  }

  async reconfigurationStatus(options: CallOptions = {}): Promise<ReconfigurationStatus> {
    requireOptions(options);
    const method = services.Cluster.ReconfigurationStatus;
    const response = await this.runner.runUnary("reconfigurationStatus", "read", method, {}, options);
    return {
      ...headerOf(response.header),
      inProgress: response.inProgress,
      progress: response.inProgress && response.progress !== null ? progressOf(response.progress) : undefined,
      old: response.old.map(memberOf),
      new: response.new.map(memberOf),
      changes: response.changes.map(changeOf),
      ...(response.lastEnd === "" ? {} : { lastEnd: response.lastEnd }),
    };
  }

  async abortReconfiguration(options: CallOptions = {}): Promise<Omit<Members, "joint" | "joining">> {
    requireOptions(options);
    const method = services.Cluster.Abort;
    const { header, members } = await this.runner.runUnary("abortReconfiguration", "write", method, {}, options);
    return { ...headerOf(header), members: members.map(memberOf) };
  }

  async addMember(name: string, peerUrl: string, given: NewMemberOptions = {}): Promise<Progress> {
    const request = { name: requireText("name", name), peerUrl: requireUrlArgument(peerUrl) };
    const { role, options } = extractRoleOption(given);
    if (role === "witness") {
      return this.runChange("addMember", services.Cluster.MemberChange, { add: { ...request, role } }, options);
    }
    return this.runChange("addMember", services.Cluster.MemberAdd, request, options);
  }

  async removeMember(name: string, options: ChangeOptions = {}): Promise<Progress> {
    const request = { name: requireText("name", name) };
    return this.runChange("removeMember", services.Cluster.MemberRemove, request, options);
  }

  async replaceMember(
    oldName: string,
    newName: string,
    peerUrl: string,
    given: NewMemberOptions = {},
  ): Promise<Progress> {
    const request = {
      oldName: requireText("oldName", oldName),
      newName: requireText("newName", newName),
      peerUrl: requireUrlArgument(peerUrl),
    };
    const { role, options } = extractRoleOption(given);
    if (role !== undefined) {
      const replace = { oldName, member: { name: newName, peerUrl: request.peerUrl, role } };
      return this.runChange("replaceMember", services.Cluster.MemberChange, { replace }, options);
    }
    return this.runChange("replaceMember", services.Cluster.MemberReplace, request, options);
  }

  async reconfigure(members: readonly TargetMember[], options: ChangeOptions = {}): Promise<Progress> {
    if (!Array.isArray(members) || members.length === 0)
      throw invalidArgument(`\`members\` must be a non-empty array, got ${describeValue(members)}`);
    for (const [index, member] of members.entries()) requireOnly(member, memberNames, `members[${index}]`);
    const request = {
      members: members.map(({ name, peerUrl, role }: TargetMember) => ({
        name: requireText("name", name),
        peerUrl: requireUrlArgument(peerUrl),
        ...(role === undefined ? {} : { role: requireRole(role === "suspended" ? "voter" : role) }),
      })),
    };
    // Only MemberChange accepts a witness.
    if (request.members.some(({ role }) => role === "witness")) {
      return this.runChange("reconfigure", services.Cluster.MemberChange, { set: request }, options);
    }
    return this.runChange("reconfigure", services.Cluster.Reconfigure, request, options);
  }

  async upgrade(options: ChangeOptions = {}): Promise<Progress> {
    return this.runChange("upgrade", services.Cluster.Upgrade, {}, options);
  }

  private async runChange<Request extends object>(
    name: string,
    method: Method<Request & { options?: object }, ChangeProgressReceived>,
    request: Request,
    given: ChangeOptions,
  ): Promise<Progress> {
    requireOptions(given, changeOptionNames);
    const { changeId, expectedEpoch, dryRun: _, allowDegraded: __, onProgress, ...options } = given;
    const [dryRun, allowDegraded] = [readBooleanOption(given, "dryRun"), readBooleanOption(given, "allowDegraded")];
    const epoch = requireEpoch(expectedEpoch);
    const fullRequest = {
      ...request,
      options: {
        dryRun,
        allowDegraded,
        ...(epoch === undefined ? {} : { expectedEpoch: epoch }),
        ...(changeId !== undefined && { changeId: requireText("changeId", changeId) }),
      },
    };
    const seen: { last?: ChangeProgressReceived } = {};
    try {
      await this.runner.runMembershipChange(name, method, fullRequest, options, (message) => {
        seen.last = message;
        if (onProgress !== undefined) invokeCallback(onProgress, progressOf(message));
      });
    } catch (error) {
      // After DONE the change is complete, so a broken stream does not matter.
      if (seen.last?.phase === "DONE") return progressOf(seen.last);
      throw error instanceof QuorateError && error.outcome === "unknown" ? withInProgressHint(error) : error;
    }
    const { last } = seen;
    if (last !== undefined && (last.phase === "DONE" || (dryRun && last.phase !== "ABORTED"))) return progressOf(last);
    throw unfinishedChangeError(last);
  }
}

/** Accepts null and numbers. A string is rejected, because "false" would count as true. */
function readBooleanOption(options: ChangeOptions, name: "dryRun" | "allowDegraded"): boolean {
  const given: unknown = options[name] ?? false;
  if (typeof given !== "number") requireBooleans({ [name]: given });
  return Boolean(given);
}

function extractRoleOption(given: NewMemberOptions): { role: NewMemberOptions["role"]; options: ChangeOptions } {
  requireOptions(given, { ...changeOptionNames, role: true });
  const { role, ...options } = given;
  return { role: role === undefined ? undefined : requireRole(role), options };
}

function requireRole(role: unknown): "voter" | "witness" {
  if (role === "voter" || role === "witness") return role;
  const hint = role === "standby" ? "; a standby registers itself when it starts" : "";
  throw invalidArgument(`\`role\` must be "voter" or "witness", got ${describeValue(role)}${hint}`);
}

/** A change that has started continues after its caller disconnects. */
function withInProgressHint(error: QuorateError): QuorateError {
  return withMessage(error, `${error.message}; the membership change may still be in progress`);
}

function unfinishedChangeError(last: ChangeProgressReceived | undefined): QuorateError {
  if (last?.phase === "ABORTED") {
    return createError("RECONFIG_ABORTED", "the membership change was aborted; the old member set remains in effect");
  }
  const message = `the node stopped reporting progress before the membership change finished (last phase: ${last?.phase ?? "none"})`;
  return withInProgressHint(createError("OUTCOME_UNKNOWN", message, { outcome: "unknown" }));
}

function headerOf(header: ResponseHeaderReceived | null): { readonly clusterId: string; readonly epoch: number } {
  return { clusterId: header?.clusterId ?? "", epoch: parseUint64(header?.epoch ?? "0") };
}

export function memberOf(member: MemberReceived): Member {
  const { name, storeId, peerUrl, neverPromote } = member;
  return { name, storeId, peerUrl, ...roleAndZoneOf(member), ...(neverPromote === true && { neverPromote }) };
}

/** Returns a member's role and zone, omitting those that the node did not report. */
export function roleAndZoneOf({ role, zone }: Pick<MemberReceived, "role" | "zone">): Pick<Member, "role" | "zone"> {
  return { ...(role === "" ? {} : { role: role as MemberRole }), ...(zone === "" ? {} : { zone }) };
}

export function membershipStateOf(received: MemberWatchResponseReceived): MembershipState {
  const { header, joint, members, joining, unreachable, progress, changes } = received;
  const sets = { joint, members: members.map(memberOf), joining: joining.map(memberOf), unreachable };
  return {
    ...headerOf(header),
    ...sets,
    progress: progress ? progressOf(progress) : undefined,
    changes: changes.map(changeOf),
  };
}

function changeOf({ id, state, epoch, abortCause, detail, ...names }: ChangeReceived): MembershipChange {
  const change = { id, state: state as MembershipChange["state"], epoch: parseUint64(epoch), ...names };
  return abortCause === "ABORT_CAUSE_UNSPECIFIED" ? change : { ...change, abortCause, detail };
}

function previewOf(received: NonNullable<ChangeProgressReceived["preview"]>): ChangePreview {
  const { failuresToleratedBefore = 0, failuresToleratedAfter = 0, copyTo, keysToCopy, bytesToCopy } = received;
  return {
    failuresToleratedBefore,
    failuresToleratedAfter,
    copyTo,
    keysToCopy: parseUint64(keysToCopy),
    ...(bytesToCopy !== undefined && { bytesToCopy: parseUint64(bytesToCopy) }),
  };
}

function progressOf(received: ChangeProgressReceived): Progress {
  const { phase, keysDone, keysTotal, bytesDone, bytesPerSecond, remainingMs, epoch, silent, level, preview } =
    received;
  return {
    phase,
    keysDone: parseUint64(keysDone),
    keysTotal: parseUint64(keysTotal),
    bytesDone: parseUint64(bytesDone),
    ...(bytesPerSecond !== undefined && { bytesPerSecond: parseUint64(bytesPerSecond) }),
    ...(remainingMs !== undefined && { remainingMs: parseUint64(remainingMs) }),
    epoch: parseUint64(epoch),
    ...(silent.length === 0 ? {} : { silent }),
    ...(preview && { preview: previewOf(preview) }),
    ...(received.changeId !== "" && { changeId: received.changeId }),
    ...(received.result && { result: changeOf(received.result) }),
    ...(level === "0" ? {} : { level: parseUint64(level) }),
  };
}
