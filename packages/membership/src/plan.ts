import type { ChangeRequest, ProbeResponse, ChangeRejection, Target } from "./change.ts";
import { findChange } from "./change-record.ts";
import { type Configuration, type Member, type NodeId, type Stable, levelOf, findMember } from "./configuration.ts";
import { featureLevels, supports } from "./level.ts";
import { validateRoleLayout, roleFields, roleOf } from "./roles.ts";
import { breaksEncryption } from "./transport-checks.ts";

/** The plan for one requested member. */
export type PlanEntry =
  /** An existing member keeps its store and address. A suspended voter appears as a voter, because it is restored. */
  | { readonly kind: "keep"; readonly member: Member }
  /**
   * The node must be probed. `present` is the existing member with the same name, if any. If `replaced` is true, that
   * member gets a new store; otherwise it keeps its store, and only its address may change.
   */
  | {
      readonly kind: "probe";
      readonly target: Target;
      readonly present: Member | undefined;
      readonly replaced: boolean;
    };

/** The result of {@link planChange}. */
export type Plan =
  | { readonly kind: "refused"; readonly refusal: ChangeRejection }
  /** The members are already as requested. */
  | { readonly kind: "unchanged"; readonly entries: readonly PlanEntry[] }
  | { readonly kind: "change"; readonly entries: readonly PlanEntry[] };

type Rejected = Extract<Plan, { readonly kind: "refused" }>;

/** Validates a request and plans each requested member, without contacting any node. */
export function planChange(current: Configuration, request: ChangeRequest): Plan {
  if (current.kind === "joint") {
    const target = current.new.map(({ node }) => node).join(", ");
    const detail = `a membership change to ${target} has been in progress since epoch ${current.epoch}`;
    return rejectWith("RECONFIG_IN_PROGRESS", detail);
  }
  const unmet = checkIdentity(current, request) ?? checkExpectedEpoch(current, request.expectedEpoch);
  if (unmet !== undefined) return unmet;
  const problem = validateTargets(request);
  if (problem !== undefined) return rejectWith("INVALID_ARGUMENT", problem);
  const targets = request.target.map((target) => resolveRole(current.members, target));
  const rejection = checkRoles(current, targets, request.replace);
  if (rejection !== undefined) return rejection;
  const entries = targets.map((target) => planMember(current.members, target, request.replace));
  const unencrypted = request.allowDegraded === true ? undefined : checkEncryption(current.members, entries);
  return unencrypted ?? { kind: keepsAllMembers(current.members, entries) ? "unchanged" : "change", entries };
}

/** Rejects an id that cannot be recorded, or is already. The change builds on `current`, so no other can take it (R57). */
function checkIdentity(current: Stable, { identity }: ChangeRequest): Rejected | undefined {
  if (identity === undefined) return undefined;
  if (!supports(current, "changeRecords")) {
    const detail = `a change ID requires format level ${featureLevels.changeRecords}, but the cluster is at level ${levelOf(current)}; upgrade the cluster, or omit the ID`;
    return rejectWith("MEMBER_OUTDATED", detail);
  }
  const earlier = findChange(current, identity.id);
  return earlier && rejectWith("INVALID_ARGUMENT", `the change of epoch ${earlier.epoch} has the ID ${earlier.id}`);
}

/** Rejects a request that was made for other members. Backups, upgrades and failovers keep `since`, and do not count. */
export function checkExpectedEpoch(
  { epoch, since = epoch }: Configuration,
  expected: number | undefined,
): Rejected | undefined {
  if (expected === undefined || (since <= expected && expected <= epoch)) return undefined;
  return rejectWith("EPOCH_MISMATCH", `expected epoch ${expected}, but the current epoch is ${epoch}`);
}

/**
 * Rejects a new node without TLS in a cluster with TLS (R31). It precedes the probe, whose connection presents this
 * node's credentials. A member may move to any address, because that is how a cluster turns TLS off.
 */
export function checkEncryption(members: readonly Member[], entries: readonly PlanEntry[]): Rejected | undefined {
  for (const entry of entries) {
    if (entry.kind === "keep" || (entry.present !== undefined && !entry.replaced)) continue;
    const { node, address } = entry.target;
    if (!breaksEncryption(members, address)) continue;
    const detail = `${node} at ${address} would receive the cluster's data unencrypted, but every member uses TLS; start it with a certificate and an https:// URL`;
    return rejectWith("UNSAFE_RECONFIG", detail);
  }
  return undefined;
}

/** Returns whether a plan leaves all members as they are. It never does while a voter is suspended (R12). */
function keepsAllMembers(members: readonly Member[], entries: readonly PlanEntry[]): boolean {
  return listsSameMembers(members, entries) && !members.some(({ role }) => role === "suspended");
}

/** Returns whether a plan keeps the store and address of every member, and adds none. */
export function listsSameMembers(members: readonly Member[], entries: readonly PlanEntry[]): boolean {
  return entries.length === members.length && entries.every(({ kind }) => kind === "keep");
}

/** Returns the target with the role that it will have. The role is omitted for a voter. */
function resolveRole(members: readonly Member[], { node, address, role }: Target): Target {
  const wanted = role ?? members.find((member) => member.node === node)?.role;
  return { node, address, ...roleFields(wanted === "suspended" ? "voter" : wanted) };
}

/** Checks the requested roles against the format level, the supported layouts and the existing stores (R12, W3). */
function checkRoles(current: Stable, targets: readonly Target[], replace: readonly NodeId[]): Rejected | undefined {
  const problem = validateRoleLayout(targets);
  if (problem !== undefined) return rejectWith("INVALID_ARGUMENT", problem);
  if (!supports(current, "roles") && targets.some(({ role }) => role !== undefined)) {
    const detail = `a witness requires format level ${featureLevels.roles}, but the cluster is at level ${levelOf(current)}; retry when the cluster has raised its level`;
    return rejectWith("MEMBER_OUTDATED", detail);
  }
  for (const { node, role } of targets) {
    const present = current.members.find((member) => member.node === node);
    if (present === undefined || replace.includes(node) || (present.role === "witness") === (role === "witness"))
      continue;
    const [from, to] = [roleOf(present), role ?? "voter"];
    const detail = `${node} needs a new store to change its role from ${from} to ${to}; restart it with an empty data directory, and replace it with the role ${to}`;
    return rejectWith("INVALID_ARGUMENT", detail);
  }
  return undefined;
}

/** Validates a probe response (R10, R12). Returns the resulting member, or the reason why the node cannot join. */
export function validateProbeResponse(
  { target, present, replaced }: PlanEntry & { readonly kind: "probe" },
  response: ProbeResponse,
  {
    current,
    cluster,
    version,
  }: { readonly current: Configuration; readonly cluster: string; readonly version: number },
): { readonly kind: "member"; readonly member: Member } | Rejected {
  const label = `${target.node} at ${target.address}`;
  if (response.cluster !== undefined && response.cluster !== cluster) {
    return rejectWith("CLUSTER_ID_MISMATCH", `${label} belongs to cluster ${response.cluster}, not ${cluster}`);
  }
  if (response.version !== version) {
    const detail = `${label} uses wire and storage format version ${response.version}, but this cluster uses version ${version}`;
    return rejectWith("STORE_MISMATCH", detail);
  }
  const { level: known = 1 } = response;
  if (known < levelOf(current)) {
    return rejectWith("MEMBER_OUTDATED", `${label} ${outdatedReleaseMessage(known, levelOf(current))}`);
  }
  const { node, address, role } = target;
  const member: Member = { node, store: response.store, address, ...roleFields(role) };
  const owner = findMember(current, response.store);
  if (owner !== undefined) {
    if (present?.store === owner.store && !replaced && response.node === target.node) return { kind: "member", member };
    const detail = `${label} has store ${response.store}, which already belongs to member ${owner.node}`;
    return rejectWith("MEMBER_EXISTS", detail);
  }
  if (response.node !== target.node) {
    return rejectWith("STORE_MISMATCH", `the node at ${target.address} is named ${response.node}, not ${target.node}`);
  }
  if (response.stage !== "blank" || response.cluster !== undefined) {
    const detail = `${label} must have a blank (empty) store to join, but the stage of its store ${response.store} is "${response.stage}"`;
    return rejectWith("STORE_MISMATCH", detail);
  }
  if (response.role === "witness" && target.role !== "witness") {
    const detail = `${label} was started as a witness and cannot join as a voter; request the role witness, or restart it as a voter`;
    return rejectWith("INVALID_ARGUMENT", detail);
  }
  if (present !== undefined && !replaced) {
    const detail =
      `${label} has store ${response.store}, but member ${present.node} has store ${present.store}; ` +
      `replace ${present.node} if its store is lost`;
    return rejectWith("STORE_MISMATCH", detail);
  }
  return { kind: "member", member };
}

/** Returns the message for a node whose release does not support a format level (R26). */
export function outdatedReleaseMessage(known: number, level: number): string {
  return `runs a release that supports format levels up to ${known}, but level ${level} is required`;
}

/** Returns the names of the requested members. */
export function namesOf(entries: readonly PlanEntry[]): readonly NodeId[] {
  return entries.map((entry) => (entry.kind === "keep" ? entry.member.node : entry.target.node));
}

function planMember(members: readonly Member[], target: Target, replace: readonly NodeId[]): PlanEntry {
  const present = members.find(({ node }) => node === target.node);
  const replaced = replace.includes(target.node);
  if (present !== undefined && !replaced && present.address === target.address) {
    const { node, store, address } = present;
    return { kind: "keep", member: { node, store, address, ...roleFields(target.role) } };
  }
  return { kind: "probe", target, present, replaced };
}

function validateTargets({ target }: ChangeRequest): string | undefined {
  if (target.length === 0) return "the member list must contain at least one member";
  for (const field of ["node", "address"] as const) {
    const seen = new Set<string>();
    for (const entry of target) {
      if (entry[field] === "") return `an entry in the member list has an empty ${field}`;
      if (seen.has(entry[field])) return `the member list contains the ${field} ${entry[field]} twice`;
      seen.add(entry[field]);
    }
  }
  return undefined;
}

function rejectWith(reason: ChangeRejection["reason"], detail: string): Rejected {
  return { kind: "refused", refusal: { reason, detail } };
}
