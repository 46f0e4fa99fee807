import type { Configuration, ConfigurationEntry, Member, NodeId, Progress, Target } from "@quorate/membership";
import { OperationError, type ReconfigureRequest, type Replica } from "@quorate/replica";
import type { BaseContext } from "../store/base/context.ts";
import { ServiceError, invalidArgument } from "../store/base/error.ts";
import { UrlError, isSameUrl, parsePeerUrl } from "../store/base/url.ts";
import { checkText } from "../store/kv/kv.ts";
import type { Directory } from "./directory/directory.ts";
import { type Membership, type WireMember, membershipOf, requireMembership } from "./header.ts";

/** A node that a request names. An empty or undefined role selects the default. */
interface RequestedMember {
  readonly name: string;
  readonly peerUrl: string;
  readonly role?: string | undefined;
}

/** A requested membership change. Its names and addresses are not yet validated. */
export type MembershipChange =
  | ({ readonly kind: "add" } & RequestedMember)
  | { readonly kind: "remove"; readonly name: string }
  | ({ readonly kind: "replace"; readonly oldName: string; readonly newName: string } & Omit<RequestedMember, "name">)
  | { readonly kind: "set"; readonly members: readonly RequestedMember[] }
  /** The request sets none of the changes that this release knows. */
  | { readonly kind: "missing" }
  /** Keeps the members and raises the format level (R26). */
  | { readonly kind: "upgrade" };

interface ChangeOptions {
  /** Fails with EPOCH_MISMATCH unless the current configuration has this epoch. */
  readonly expectedEpoch: number | undefined;
  /** Runs the checks and probes without changing anything. */
  readonly dryRun: boolean;
  /** Allows the change even if a new member would lack data, or the cluster could tolerate no further failure (R31). */
  readonly allowDegraded?: boolean | undefined;
}

const nameBytesMax = 64;
const membersMax = 64;
// The maximum number of attempts. Each uses this node's configuration, which a rejected attempt brings up to date.
const attemptsMax = 5;

/** Changes the membership. Resolves with the stable configuration that results. */
export async function changeMembers(
  node: BaseContext,
  change: MembershipChange,
  options: ChangeOptions,
  onProgress: (progress: Progress) => void,
  deadline: number,
): Promise<ConfigurationEntry> {
  const replica = node.replica();
  for (let attempt = 1; ; attempt++) {
    const request = buildReconfigureRequest(change, options, requireMembership(node));
    try {
      return await replica.reconfigure(request, onProgress, deadline);
    } catch (error) {
      if (!(error instanceof OperationError) || error.reason !== "EPOCH_MISMATCH") throw error;
      if (attempt >= attemptsMax || options.expectedEpoch !== undefined) throw addCurrentEpoch(error, replica);
      node.log.info({ attempt }, "the membership changed concurrently; retrying with the new configuration");
    }
  }
}

/** The running membership change, if this node knows of one. */
export function runningChange(
  replica: Replica,
): { readonly progress: Progress | undefined; readonly membership: Membership } | undefined {
  const { configuration, progress } = replica.status();
  const membership = membershipOf(configuration);
  const running = progress !== undefined && progress.phase !== "DONE" && progress.phase !== "ABORTED";
  return membership.joint || running ? { progress: running ? progress : undefined, membership } : undefined;
}

/** Validates a change and computes its target members. Pure. */
export function buildReconfigureRequest(
  change: MembershipChange,
  options: ChangeOptions,
  current: Membership,
): ReconfigureRequest {
  const { dryRun, allowDegraded } = options;
  // A target derived from the current members is valid only for their epoch. An explicit target is valid for any.
  const expectedEpoch = options.expectedEpoch ?? (change.kind === "set" ? undefined : current.epoch);
  // While another change is running, the replica rejects the request with that change's target and progress, which is
  // the most useful error.
  const target = current.joint ? current.members : computeTargetMembers(change, current.members);
  const replace = change.kind === "replace" && !current.joint ? [change.newName as NodeId] : [];
  const request = { target, replace, expectedEpoch, dryRun, allowDegraded };
  return change.kind === "upgrade" ? { ...request, upgrade: true } : request;
}

function computeTargetMembers(change: MembershipChange, members: readonly Member[]): readonly Target[] {
  switch (change.kind) {
    case "add":
      return [...members, validateNewMember(change, members)];
    case "remove": {
      const leaving = requireMember(change.name, members);
      if (members.length === 1) {
        throw new ServiceError("LAST_MEMBER", `cannot remove ${change.name}: it is the last member of the cluster`);
      }
      return members.filter((member) => member !== leaving);
    }
    case "replace": {
      const leaving = requireMember(change.oldName, members);
      const others = members.filter((member) => member !== leaving);
      const role = change.role || (leaving.role === "witness" ? "witness" : undefined);
      const successor = validateNewMember({ name: change.newName, peerUrl: change.peerUrl, role }, others);
      return members.map((member) => (member === leaving ? successor : member));
    }
    case "set":
      return parseMemberList(change.members).map((target) => withRecordedSpelling(target, members));
    case "missing":
      throw invalidArgument("change", "one of `add`, `replace` and `set` is required");
    case "upgrade":
      return members;
  }
}

/** Another spelling would count as a move, which a member that is down cannot confirm. */
function withRecordedSpelling(target: Target, members: readonly Member[]): Target {
  const recorded = members.find(({ address }) => isSameUrl(address, target.address));
  return { ...target, address: recorded?.address ?? target.address };
}

function validateNewMember(requested: RequestedMember, others: readonly Member[]): Target {
  const target = parseMember(requested);
  const existsError = ({ node, address }: Member, message: string): ServiceError =>
    new ServiceError("MEMBER_EXISTS", message, { member: node, peerUrl: address });
  const sameName = others.find(({ node }) => node === target.node);
  if (sameName !== undefined) throw existsError(sameName, `${target.node} is already a member, at ${sameName.address}`);
  const sameUrl = others.find(({ address }) => isSameUrl(address, target.address));
  if (sameUrl !== undefined)
    throw existsError(sameUrl, `${target.address} is already the address of member ${sameUrl.node}`);
  return target;
}

function requireMember(name: string, members: readonly Member[]): Member {
  checkText("name", name, nameBytesMax);
  const found = members.find(({ node }) => node === name);
  if (found !== undefined) return found;
  const names = members.map(({ node }) => node).join(",");
  throw new ServiceError("MEMBER_NOT_FOUND", `member ${JSON.stringify(name)} does not exist`, { members: names });
}

function parseMemberList(entries: readonly RequestedMember[]): readonly Target[] {
  if (entries.length === 0) throw invalidArgument("members", "`members` must not be empty");
  if (entries.length > membersMax) {
    throw invalidArgument("members", `a cluster can have at most ${membersMax} members, got ${entries.length}`);
  }
  return entries.map(parseMember);
}

function parseMember({ name, peerUrl, role = "" }: RequestedMember): Target {
  const target = { node: parseNodeName(name), address: parsePeerAddress(peerUrl) };
  if (role === "") return target;
  // A list from MemberList may name a suspended voter, which the change restores.
  if (role === "voter" || role === "suspended") return { ...target, role: "voter" };
  if (role === "witness") return { ...target, role };
  const hint = role === "standby" ? "; a standby registers itself when it starts" : "";
  throw invalidArgument("role", `the role of ${name} must be "voter" or "witness", got ${JSON.stringify(role)}${hint}`);
}

function parseNodeName(name: string): NodeId {
  checkText("name", name, nameBytesMax);
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(name)) {
    throw invalidArgument(
      "name",
      `node name must be letters, digits, dots, dashes or underscores and start with a letter or digit, got ${JSON.stringify(name)}`,
    );
  }
  return name as NodeId;
}

/** Returns the canonical form of a peer URL in a request. Throws INVALID_ARGUMENT. */
export function parsePeerAddress(text: string): string {
  try {
    return parsePeerUrl(text);
  } catch (error) {
    if (!(error instanceof UrlError)) throw error;
    throw invalidArgument("peer_url", error.message);
  }
}

function addCurrentEpoch({ reason, message, metadata, outcome }: OperationError, replica: Replica): ServiceError {
  const { epoch } = membershipOf(replica.status().configuration);
  return new ServiceError(reason, message, { ...metadata, epoch: String(epoch) }, outcome);
}

/** Returns the registered standbys in this node's copy of the directory. */
export function listWireStandbys(directory: Pick<Directory, "standbys">): readonly WireMember[] {
  return directory.standbys().map(({ name, store, url, zone, neverPromote }) => ({
    name,
    storeId: store,
    peerUrl: url,
    role: "standby",
    ...(zone === undefined ? {} : { zone }),
    ...(neverPromote && { neverPromote }),
  }));
}

/**
 * Throws if the change adds a standby that must not be promoted. The replica's probe of the new member would fail too,
 * but without this explanation.
 */
export function rejectForbiddenPromotion(directory: Pick<Directory, "standbys">, change: MembershipChange): void {
  const added = change.kind === "set" ? change.members : "peerUrl" in change ? [change] : [];
  const standby = directory
    .standbys()
    .find(({ url, neverPromote }) => neverPromote && added.some(({ peerUrl }) => peerUrl === url));
  if (standby === undefined) return;
  const message = `standby ${standby.name} was started with --never-promote; restart it without that option, or choose another node`;
  throw new ServiceError("INVALID_ARGUMENT", message);
}

/**
 * Unregisters a standby, including one that has stopped and may still return. The epoch does not change (G1). Resolves
 * with the current configuration, or with undefined if the name is a member's or is unknown.
 */
export async function unregisterStandby(
  node: BaseContext & { readonly directory: Directory },
  name: string,
  { expectedEpoch, dryRun }: ChangeOptions,
  deadline: number,
): Promise<Configuration | undefined> {
  const { directory, replica } = node;
  const isMember = (): boolean => {
    const { members, joining } = membershipOf(replica().status().configuration);
    return [...members, ...joining].some((member) => member.node === name);
  };
  if (isMember()) return undefined;
  // The read also brings this node's configuration up to date: the standby may have been promoted.
  await directory.refresh();
  const { configuration } = replica().status();
  if (configuration === undefined || isMember() || !directory.entries.some((entry) => entry.name === name)) {
    return undefined;
  }
  const { epoch } = configuration;
  if (expectedEpoch !== undefined && expectedEpoch !== epoch) {
    const message = `expected epoch ${expectedEpoch}, but the current epoch is ${epoch}`;
    throw new ServiceError("EPOCH_MISMATCH", message, { epoch: String(epoch) });
  }
  return dryRun || (await directory.remove(name, deadline)) ? configuration : undefined;
}
