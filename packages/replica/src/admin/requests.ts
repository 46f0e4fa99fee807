import type { ChangeIdentity, Member, NodeId, Target } from "@quorate/membership";
import { fnv1a } from "@quorate/primitives";
import { type OperationError, notAppliedError } from "../api/error.ts";
import type { ReconfigureRequest } from "../api/replica.ts";
import { encodeText } from "../encoding/text.ts";
import type { AdminHost, Membership } from "./host.ts";

// Validates the requests for membership changes, and computes their target members. Pure.

type AddressParser = Pick<AdminHost, "parseAddress" | "isSameAddress">;

/** A node that a request names. An empty or undefined role selects the default. */
export interface RequestedMember {
  readonly name: string;
  readonly peerUrl: string;
  readonly role?: string | undefined;
}

/** A requested membership change. Its names and addresses are not yet validated. */
export type MembershipChange =
  | ({ readonly kind: "add" } & RequestedMember)
  | { readonly kind: "remove"; readonly name: string }
  | ({ readonly kind: "replace"; readonly oldName: string; readonly newName: string } & Omit<RequestedMember, "name">)
  | { readonly kind: "set"; readonly members: readonly RequestedMember[]; readonly keepStores?: boolean }
  /** The request sets none of the changes that this release knows. */
  | { readonly kind: "missing" }
  /** Keeps the members and raises the format level (R26). */
  | { readonly kind: "upgrade" };

/** The validated options of a change. */
export type ChangeOptions = Pick<ReconfigureRequest, "expectedEpoch" | "dryRun" | "allowDegraded" | "identity">;

/** The options of a change as they are received. */
export interface ReceivedOptions {
  readonly expectedEpoch?: string | undefined;
  readonly dryRun?: boolean;
  readonly allowDegraded?: boolean;
  readonly changeId?: string;
}

const nameBytesMax = 64;
const membersMax = 64;

/** Validates the options of a change. */
export function parseChangeOptions(change: MembershipChange, received: ReceivedOptions | null): ChangeOptions {
  const { expectedEpoch: epoch, dryRun = false, allowDegraded = false, changeId: id = "" } = received ?? {};
  const expectedEpoch = epoch === undefined ? undefined : Number(epoch);
  if (!Number.isSafeInteger(expectedEpoch ?? 0))
    throw invalidArgument("expected_epoch", `expected_epoch must be at most ${Number.MAX_SAFE_INTEGER}, got ${epoch}`);
  if (!/^[\w.:-]{0,64}$/.test(id)) {
    const message = `change_id must be at most 64 letters, digits, dots, dashes, underscores or colons, got ${JSON.stringify(id.slice(0, 80))}`;
    throw invalidArgument("change_id", message);
  }
  // Neither a dry run nor an upgrade is recorded, and both can be repeated.
  const isRecorded = id !== "" && !dryRun && change.kind !== "upgrade";
  return { expectedEpoch, dryRun, allowDegraded, ...(isRecorded && { identity: identityOf(id, change) }) };
}

/** The digest only detects the accidental reuse of an id. It is stored, so its result must not change. */
function identityOf(id: string, change: MembershipChange): ChangeIdentity {
  const format = ({ name, peerUrl, role }: RequestedMember) =>
    `${name}=${peerUrl}${role === "witness" ? " witness" : ""}`;
  const parts: string[] = [change.kind];
  if (change.kind === "set") parts.push(...change.members.map(format).toSorted());
  if (change.kind === "add") parts.push(format(change));
  if (change.kind === "remove") parts.push(change.name);
  if (change.kind === "replace") parts.push(change.oldName, format({ ...change, name: change.newName }));
  return { id, digest: fnv1a(parts.join()).toString(36) };
}

/** Validates a change and computes its target members. */
export function buildReconfigureRequest(
  host: AddressParser,
  change: MembershipChange,
  options: ChangeOptions,
  current: Membership,
): ReconfigureRequest {
  // A target derived from the current members is valid only for them. An explicit target is valid for any.
  const expectedEpoch = options.expectedEpoch ?? (change.kind === "set" ? undefined : current.epoch);
  // While another change is running, the replica rejects the request with that change's target and progress, which is
  // the most useful error.
  const isDerived = change.kind !== "set";
  const target = current.joint && isDerived ? current.members : computeTargetMembers(host, change, current.members);
  const replace = change.kind === "replace" && !current.joint ? [change.newName as NodeId] : [];
  const request = { ...options, target, replace, expectedEpoch };
  if (change.kind === "set" && change.keepStores !== true) return { ...request, replaceWiped: true };
  return change.kind === "upgrade" ? { ...request, upgrade: true } : request;
}

function computeTargetMembers(
  host: AddressParser,
  change: MembershipChange,
  members: readonly Member[],
): readonly Target[] {
  switch (change.kind) {
    case "add":
      return [...members, validateNewMember(host, change, members)];
    case "remove": {
      const leaving = requireMember(change.name, members);
      if (members.length === 1) {
        throw notAppliedError("LAST_MEMBER", `cannot remove ${change.name}: it is the last member of the cluster`);
      }
      return members.filter((member) => member !== leaving);
    }
    case "replace": {
      const leaving = requireMember(change.oldName, members);
      const others = members.filter((member) => member !== leaving);
      const role = change.role || (leaving.role === "witness" ? "witness" : undefined);
      const successor = validateNewMember(host, { name: change.newName, peerUrl: change.peerUrl, role }, others);
      return members.map((member) => (member === leaving ? successor : member));
    }
    case "set":
      return parseMemberList(host, change.members).map((target) => withRecordedSpelling(host, target, members));
    case "missing":
      throw invalidArgument("change", "one of `add`, `replace` and `set` is required");
    case "upgrade":
      return members;
  }
}

/** Another spelling would count as a move, which a member that is down cannot confirm. */
function withRecordedSpelling(host: AddressParser, target: Target, members: readonly Member[]): Target {
  const recorded = members.find(({ address }) => host.isSameAddress(address, target.address));
  return { ...target, address: recorded?.address ?? target.address };
}

function validateNewMember(host: AddressParser, requested: RequestedMember, others: readonly Member[]): Target {
  const target = parseMember(host, requested);
  const existsError = ({ node, address }: Member, message: string): OperationError =>
    notAppliedError("MEMBER_EXISTS", message, { member: node, peerUrl: address });
  const sameName = others.find(({ node }) => node === target.node);
  if (sameName !== undefined) throw existsError(sameName, `${target.node} is already a member, at ${sameName.address}`);
  const sameUrl = others.find(({ address }) => host.isSameAddress(address, target.address));
  if (sameUrl !== undefined)
    throw existsError(sameUrl, `${target.address} is already the address of member ${sameUrl.node}`);
  return target;
}

function requireMember(name: string, members: readonly Member[]): Member {
  checkName(name);
  const found = members.find(({ node }) => node === name);
  if (found !== undefined) return found;
  const names = members.map(({ node }) => node).join(",");
  throw notAppliedError("MEMBER_NOT_FOUND", `member ${JSON.stringify(name)} does not exist`, { members: names });
}

function parseMemberList(host: AddressParser, entries: readonly RequestedMember[]): readonly Target[] {
  if (entries.length === 0) throw invalidArgument("members", "`members` must not be empty");
  if (entries.length > membersMax) {
    throw invalidArgument("members", `a cluster can have at most ${membersMax} members, got ${entries.length}`);
  }
  return entries.map((entry) => parseMember(host, entry));
}

function parseMember(host: AddressParser, { name, peerUrl, role = "" }: RequestedMember): Target {
  const target = { node: parseNodeName(name), address: host.parseAddress(peerUrl) };
  if (role === "") return target;
  // A list from MemberList may name a suspended voter, which the change restores.
  if (role === "voter" || role === "suspended") return { ...target, role: "voter" };
  if (role === "witness") return { ...target, role };
  const hint = role === "standby" ? "; a standby registers itself when it starts" : "";
  throw invalidArgument("role", `the role of ${name} must be "voter" or "witness", got ${JSON.stringify(role)}${hint}`);
}

function parseNodeName(name: string): NodeId {
  checkName(name);
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(name)) {
    throw invalidArgument(
      "name",
      `node name must be letters, digits, dots, dashes or underscores and start with a letter or digit, got ${JSON.stringify(name)}`,
    );
  }
  return name as NodeId;
}

function checkName(name: string): void {
  if (name === "") throw invalidArgument("name", "name must not be empty");
  const bytes = encodeText(name).length;
  if (bytes <= nameBytesMax) return;
  const metadata = { field: "name", limit: String(nameBytesMax), actual: String(bytes) };
  throw notAppliedError("INVALID_ARGUMENT", `name must be at most ${nameBytesMax} bytes, got ${bytes}`, metadata);
}

/** Creates an INVALID_ARGUMENT error about one field of a request. */
export function invalidArgument(field: string, message: string): OperationError {
  return notAppliedError("INVALID_ARGUMENT", message, { field });
}
