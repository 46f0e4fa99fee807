import type { ChangeRequest, ProbeAnswer, Refusal, Target } from "./change.ts";
import { type Configuration, type Member, type NodeId, type Stable, levelOf, memberWith } from "./configuration.ts";
import { rolesLevel } from "./level.ts";
import { layoutProblem, roleFields, roleOf } from "./roles.ts";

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
  | { readonly kind: "refused"; readonly refusal: Refusal }
  /** The members are already as requested. */
  | { readonly kind: "unchanged"; readonly entries: readonly PlanEntry[] }
  | { readonly kind: "change"; readonly entries: readonly PlanEntry[] };

/** Validates a request and plans each requested member, without contacting any node. */
export function planChange(current: Configuration, request: ChangeRequest): Plan {
  if (current.kind === "joint") {
    const target = current.new.map(({ node }) => node).join(", ");
    return refused(
      "RECONFIG_IN_PROGRESS",
      `a membership change to ${target} has been in progress since epoch ${current.epoch}`,
    );
  }
  const { expectedEpoch } = request;
  if (expectedEpoch !== undefined && expectedEpoch !== current.epoch) {
    return refused("EPOCH_MISMATCH", `expected epoch ${expectedEpoch}, but the current epoch is ${current.epoch}`);
  }
  const problem = targetProblem(request);
  if (problem !== undefined) return refused("INVALID_ARGUMENT", problem);
  const targets = request.target.map((target) => withRole(current.members, target));
  const refusal = rolesRefusal(current, targets, request.replace);
  if (refusal !== undefined) return { kind: "refused", refusal };
  const entries = targets.map((target) => planEntry(current.members, target, request.replace));
  return { kind: keepsAll(current.members, entries) ? "unchanged" : "change", entries };
}

/** Returns whether a plan leaves all members as they are. It never does while a voter is suspended (R12). */
export function keepsAll(members: readonly Member[], entries: readonly PlanEntry[]): boolean {
  if (members.some(({ role }) => role === "suspended")) return false;
  return entries.length === members.length && entries.every(({ kind }) => kind === "keep");
}

/** Returns the target with the role that it will have. The role is omitted for a voter. */
function withRole(members: readonly Member[], { node, address, role }: Target): Target {
  const wanted = role ?? members.find((member) => member.node === node)?.role;
  return { node, address, ...roleFields(wanted === "suspended" ? "voter" : wanted) };
}

/** Checks the requested roles against the format level, the supported layouts and the existing stores (R12, W3). */
function rolesRefusal(current: Stable, targets: readonly Target[], replace: readonly NodeId[]): Refusal | undefined {
  const problem = layoutProblem(targets);
  if (problem !== undefined) return { reason: "INVALID_ARGUMENT", detail: problem };
  const level = levelOf(current);
  if (level < rolesLevel && targets.some(({ role }) => role !== undefined)) {
    const detail = `a witness requires format level ${rolesLevel}, but the cluster is at level ${level}; run \`quorate upgrade\` first`;
    return { reason: "MEMBER_OUTDATED", detail };
  }
  for (const { node, role } of targets) {
    const present = current.members.find((member) => member.node === node);
    if (present === undefined || replace.includes(node) || (present.role === "witness") === (role === "witness"))
      continue;
    const [from, to] = [roleOf(present), role ?? "voter"];
    const detail = `${node} needs a new store to change its role from ${from} to ${to}; restart it with an empty data directory, and replace it with the role ${to}`;
    return { reason: "INVALID_ARGUMENT", detail };
  }
  return undefined;
}

/** Validates a probe response (R10, R12). Returns the resulting member, or the reason why the node cannot join. */
export function judgeProbe(
  { target, present, replaced }: PlanEntry & { readonly kind: "probe" },
  answer: ProbeAnswer,
  {
    current,
    cluster,
    version,
  }: {
    readonly current: Configuration;
    readonly cluster: string;
    readonly version: number;
  },
): { readonly kind: "member"; readonly member: Member } | { readonly kind: "refused"; readonly refusal: Refusal } {
  const who = `${target.node} at ${target.address}`;
  if (answer.cluster !== undefined && answer.cluster !== cluster) {
    return refused("CLUSTER_ID_MISMATCH", `${who} belongs to cluster ${answer.cluster}, not ${cluster}`);
  }
  if (answer.version !== version) {
    return refused(
      "STORE_MISMATCH",
      `${who} uses wire and storage format version ${answer.version}, but this cluster uses version ${version}`,
    );
  }
  const { level: known = 1 } = answer;
  if (known < levelOf(current)) {
    return refused("MEMBER_OUTDATED", `${who} ${outdated(known, levelOf(current))}`);
  }
  const member: Member = {
    node: target.node,
    store: answer.store,
    address: target.address,
    ...roleFields(target.role),
  };
  const owner = memberWith(current, answer.store);
  if (owner !== undefined) {
    if (present?.store === owner.store && !replaced && answer.node === target.node) return { kind: "member", member };
    return refused("MEMBER_EXISTS", `${who} has store ${answer.store}, which already belongs to member ${owner.node}`);
  }
  if (answer.node !== target.node) {
    return refused("STORE_MISMATCH", `the node at ${target.address} is named ${answer.node}, not ${target.node}`);
  }
  if (answer.stage !== "blank" || answer.cluster !== undefined) {
    return refused(
      "STORE_MISMATCH",
      `${who} must have a blank (empty) store to join, but the stage of its store ${answer.store} is "${answer.stage}"`,
    );
  }
  if (answer.role === "witness" && target.role !== "witness") {
    const detail = `${who} was started as a witness and cannot join as a voter; request the role witness, or restart it as a voter`;
    return refused("INVALID_ARGUMENT", detail);
  }
  if (present !== undefined && !replaced) {
    const detail =
      `${who} has store ${answer.store}, but member ${present.node} has store ${present.store}; ` +
      `replace ${present.node} if its store is lost`;
    return refused("STORE_MISMATCH", detail);
  }
  return { kind: "member", member };
}

/** Returns the message for a node whose release does not support a format level (R26). */
export function outdated(known: number, level: number): string {
  return `runs a release that supports format levels up to ${known}, but level ${level} is required`;
}

/** Returns the names of the requested members. */
export function namesOf(entries: readonly PlanEntry[]): readonly NodeId[] {
  return entries.map((entry) => (entry.kind === "keep" ? entry.member.node : entry.target.node));
}

function planEntry(members: readonly Member[], target: Target, replace: readonly NodeId[]): PlanEntry {
  const present = members.find(({ node }) => node === target.node);
  const replaced = replace.includes(target.node);
  if (present !== undefined && !replaced && present.address === target.address) {
    const { node, store, address } = present;
    return { kind: "keep", member: { node, store, address, ...roleFields(target.role) } };
  }
  return { kind: "probe", target, present, replaced };
}

function targetProblem({ target }: ChangeRequest): string | undefined {
  if (target.length === 0) return "the member list must contain at least one member";
  for (const part of ["node", "address"] as const) {
    const seen = new Set<string>();
    for (const entry of target) {
      if (entry[part] === "") return `an entry in the member list has an empty ${part}`;
      if (seen.has(entry[part])) return `the member list contains the ${part} ${entry[part]} twice`;
      seen.add(entry[part]);
    }
  }
  return undefined;
}

function refused(reason: Refusal["reason"], detail: string): { kind: "refused"; refusal: Refusal } {
  return { kind: "refused", refusal: { reason, detail } };
}
