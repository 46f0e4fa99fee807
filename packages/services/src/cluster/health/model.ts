import { type Configuration, type Member, failuresTolerated, membersOf } from "@quorate/membership";
import type { ReplicaStatus } from "@quorate/replica";
import { type StoreId, majority } from "@quorate/synod";
import { formatDurationMs } from "../../store/base/units.ts";
import type { NodeCondition } from "./condition.ts";
import type { DiskFault } from "./disk-check.ts";
import { describeIndexing } from "./indexing.ts";
import type { MemberReport } from "./survey.ts";

// The one definition of health (R38). The probes, `endpoint health`, `doctor`, the log and the metrics report its result,
// and membership changes are judged by it.

/** The kinds of problem, as the API and the metrics name them. */
export const problemKinds = [
  "disk-stalled",
  "disk-slow",
  "disk-full",
  "memory-low",
  "sandbox-failed",
  "suspended",
  "catching-up",
  "partitioned",
  "unreachable",
  "incompatible",
  "code-differs",
  "code-not-loaded",
  "indexing",
  "task-failing",
  "alarm-delayed",
] as const;

export interface HealthProblem {
  readonly kind: (typeof problemKinds)[number];
  /** The name of the node that has the problem. Empty if it belongs to no single node. */
  readonly member: string;
  readonly message: string;
  readonly advice: string;
  /** Whether the reporting node is unhealthy because of it. Otherwise it is a warning. */
  readonly unhealthy: boolean;
}

export interface Health {
  readonly problems: readonly HealthProblem[];
  /** How many more members can fail before the cluster stops serving. Undefined if this node is not a member. */
  readonly failuresTolerated: number | undefined;
  /** The members from which this node gets no response. */
  readonly unreachable: readonly StoreId[];
}

/** Everything that one node knows about health. */
export interface HealthFacts {
  readonly name: string;
  readonly status: Pick<
    ReplicaStatus,
    "store" | "stage" | "configuration" | "unreachable" | "full" | "standings" | "index"
  >;
  /** The current members, which a standby knows without having a configuration. */
  readonly members: readonly Member[];
  readonly condition: NodeCondition;
  /** The addresses of the members to which this node has no connection. */
  readonly disconnected: readonly string[];
  /** The reports of the latest survey. */
  readonly reports: readonly MemberReport[];
  /** The voters that do not respond to the heartbeats of a standby, which takes no part in surveys. */
  readonly lostVoters: readonly Member[];
}

type Cause = Omit<HealthProblem, "unhealthy">;

/** The facts about the members. Without `store`, they are those of an observer that is not one of them. */
type MemberFacts = Pick<HealthFacts, "reports" | "disconnected"> & {
  readonly status: Partial<Pick<ReplicaStatus, "store" | "unreachable" | "full">>;
  readonly condition?: NodeCondition;
};

/** What is known of one member. */
export interface MemberState extends Member {
  readonly isSelf: boolean;
  readonly condition: NodeCondition | undefined;
  /** Why the member cannot complete a durable write. */
  readonly diskProblem: Cause | undefined;
  /** The other members from which it gets no response. */
  readonly misses: readonly StoreId[];
  readonly isRunning: boolean;
  /** Whether a membership change in progress adds, removes or moves it. */
  readonly isChanging: boolean;
}

/** The disks and links of a set of members, and the failures that it tolerates. */
export interface MembersHealth {
  readonly members: readonly MemberState[];
  readonly tolerated: number;
  readonly networkProblems: readonly HealthProblem[];
}

/** Derives the health of the members of a configuration, which may be a proposed one. */
export function assessMembers(configuration: Configuration, facts: MemberFacts): MembersHealth {
  const members = membersOf(configuration).map((member, _, all) => ({
    ...stateOf(member, all, facts),
    isChanging: isChangedBy(configuration, member),
  }));
  const tolerated = countTolerated(configuration, members);
  const networkProblems = members.flatMap((member) => findNetworkProblems(member, members, tolerated));
  return { members, tolerated, networkProblems };
}

/** Derives the health of a node and of its cluster. */
export function assessHealth(facts: HealthFacts): Health {
  const { name, condition, status } = facts;
  const { configuration, stage } = status;
  const redundancy = findRedundancyProblems(facts).map((cause) => ({ ...cause, unhealthy: true }));
  if (configuration === undefined || stage.kind !== "member") {
    // A standby needs neither its disk nor its sandbox to relay calls.
    // A node outside any cluster has no deployed code to load.
    const code = facts.members.length === 0 ? { ...condition, deployment: undefined } : condition;
    const lost = facts.lostVoters.map(({ node }) => describeUnreachable(node));
    const causes = [describeDisk(name, condition.disk, false), describeSandbox(name, code), ...lost];
    const problems = [...redundancy, ...causes.flatMap((cause) => (cause ? [{ ...cause, unhealthy: false }] : []))];
    return { problems, failuresTolerated: undefined, unreachable: facts.lostVoters.map(({ store }) => store) };
  }
  const { members, tolerated, networkProblems } = assessMembers(configuration, facts);
  const problems = [
    ...members.flatMap((member) => findLocalProblems(member, tolerated)),
    ...redundancy,
    ...findIndexing(facts),
    ...networkProblems,
    ...findCodeDifferences(members),
  ];
  return { problems, failuresTolerated: tolerated, unreachable: members.find(({ isSelf }) => isSelf)?.misses ?? [] };
}

function isChangedBy(configuration: Configuration, { store, address }: Member): boolean {
  const lists = configuration.kind === "stable" ? [] : [configuration.old, configuration.new];
  return lists.some((list) => !list.some((each) => each.store === store && each.address === address));
}

function stateOf(member: Member, members: readonly Member[], facts: MemberFacts): Omit<MemberState, "isChanging"> {
  const { status, reports, disconnected } = facts;
  const isSelf = member.store === status.store;
  const report = reports.find(({ observer }) => observer === member.store);
  const condition = isSelf ? facts.condition : report?.condition;
  const isMissed = ({ store, address }: Member): boolean =>
    report?.reached.get(store) === false ||
    (isSelf && (disconnected.includes(address) || status.unreachable?.includes(store) === true));
  const isReached = reports.some(({ reached }) => reached.get(member.store));
  // A connection that closed after the survey is newer evidence than its reports.
  const wasConnected = reports.some(({ observer, reached }) => observer === status.store && reached.get(member.store));
  const hasStopped = wasConnected && disconnected.includes(member.address);
  return {
    ...member,
    isSelf,
    condition,
    diskProblem: describeDisk(member.node, condition?.disk, status.full?.includes(member.store) === true),
    misses: members.filter((other) => other !== member && isMissed(other)).map(({ store }) => store),
    isRunning: isSelf || (!hasStopped && (report !== undefined || isReached)),
  };
}

/** A member counts while it can write and reaches a majority. The one that reaches the fewest of those decides. */
function countTolerated(configuration: Configuration, members: readonly MemberState[]): number {
  const working = members.filter(
    ({ diskProblem, misses }) =>
      diskProblem === undefined && members.length - misses.length >= majority(members.length),
  );
  const toleratedBy = ({ misses }: MemberState): number =>
    failuresTolerated(configuration, ({ store }) => !misses.includes(store) && working.some((m) => m.store === store));
  if (!members.some((member) => member.isSelf || (member.isRunning && working.includes(member)))) return 0;
  return Math.min(...members.filter((member) => member.isSelf || working.includes(member)).map(toleratedBy));
}

function findLocalProblems({ node, isSelf, diskProblem, condition }: MemberState, tolerated: number): HealthProblem[] {
  const sandbox = condition && describeSandbox(node, condition);
  return [
    ...(diskProblem ? [{ ...diskProblem, unhealthy: isSelf || tolerated === 0 }] : []),
    ...(sandbox ? [{ ...sandbox, unhealthy: isSelf }] : []),
  ];
}

/** Describes why a node cannot complete a durable write, if it cannot. */
export function describeDisk(member: string, fault: DiskFault | undefined, isFull: boolean): Cause | undefined {
  const [disk, duration] = [`the disk of ${member}`, formatDurationMs(fault?.ms ?? 0)];
  if (fault?.kind === "stalled") {
    const advice = `check the device, or replace ${member} with \`quorate member replace\`; a restart does not help`;
    return {
      kind: "disk-stalled",
      member,
      message: `${disk} is hung: a write has been waiting for ${duration}`,
      advice,
    };
  }
  if (isFull) return { kind: "disk-full", member, message: `${disk} is full`, advice: "free space there" };
  const advice = "reduce other I/O on that disk, or use a faster one";
  return fault && { kind: "disk-slow", member, message: `${disk} is slow: a sync has taken ${duration}`, advice };
}

function describeSandbox(member: string, { sandbox, deployment }: NodeCondition): Cause | undefined {
  if (deployment?.problem !== undefined) {
    const message = `${member} serves no state machines, because ${deployment.problem}`;
    // A rollback changes the code of the whole cluster, and helps only if a deployment has failed to load.
    const advice = deployment.failedHash
      ? "the node keeps trying; fix the cause, or run `quorate machines rollback`"
      : "the node keeps trying, which requires a quorum";
    return { kind: "code-not-loaded", member, message, advice };
  }
  if (sandbox === undefined) return undefined;
  const message = `the sandbox for state machines cannot start on ${member}: ${sandbox}`;
  const advice = `fix the cause, or deploy working code with \`quorate machines ${deployment?.hash ? "deploy" : "reload"}\``;
  return { kind: "sandbox-failed", member, message, advice };
}

/** While the data has fewer current copies than it should, the next member must not be stopped (R29, R31). */
function findRedundancyProblems({ name, members, status }: HealthFacts): readonly Cause[] {
  const causes: Cause[] = [];
  const advice = "do not stop another member yet";
  const suspended = members.find(({ role }) => role === "suspended");
  if (suspended !== undefined) {
    const message = `${suspended.node} is suspended, so there is one current copy of the data`;
    causes.push({ kind: "suspended", member: suspended.node, message, advice });
  }
  const own = status.standings.find(({ store }) => store === status.store);
  if (own?.answers === true && own.isBehind) {
    const known = own.missing === 0 ? "" : `, with ${own.missing} ${own.missing === 1 ? "key" : "keys"} remaining`;
    const message = `${name} is still catching up with the other members${known}`;
    causes.push({ kind: "catching-up", member: name, message, advice });
  }
  return causes;
}

function findIndexing({ name, status }: HealthFacts): readonly HealthProblem[] {
  const message = describeIndexing(name, status.index);
  const advice = "it votes meanwhile, but runs no background work; wait before you stop another member";
  return message === undefined ? [] : [{ kind: "indexing", member: name, message, advice, unhealthy: true }];
}

function describeUnreachable(member: string): Cause {
  const advice = "restart or replace it before you stop another member";
  return { kind: "unreachable", member, message: `${member} is unreachable`, advice };
}

function findNetworkProblems(target: MemberState, members: readonly MemberState[], tolerated: number): HealthProblem[] {
  const { node: member, address, store } = target;
  const observers = members.filter(({ misses }) => misses.includes(store));
  // Probes wait for the disk.
  if (observers.length === 0 || target.condition?.disk !== undefined) return [];
  if (!target.isRunning) {
    // That member fails its own check. The others must pass theirs, or none could be restarted until it returns.
    return [{ ...describeUnreachable(member), unhealthy: false }];
  }
  const message = `${observers.map(({ node }) => node).join(", ")} cannot reach ${member} at ${address}, although it is running`;
  const advice = `check the network and the firewall in both directions, and the disk, load and --advertise-url of ${member}`;
  // Both ends of a broken link fail, unless most members miss the target, which is then the one at fault.
  const isOwnLink = observers.length < majority(members.length) && observers.some(({ isSelf }) => isSelf);
  // The links of a node that joins or leaves are opened and closed meanwhile. The change itself checks them before its
  // commit (R31), so until then they fail only that node.
  const self = members.find(({ isSelf }) => isSelf);
  const isExcused =
    self?.isChanging === false && (target.isChanging || observers.every(({ isChanging }) => isChanging));
  const unhealthy = !isExcused && (tolerated === 0 || target.isSelf || isOwnLink);
  return [{ kind: "partitioned", member, message, advice, unhealthy }];
}

/** A difference is only a warning, because a deployment by rolling restart waits for each node to be healthy. */
function findCodeDifferences(members: readonly MemberState[]): readonly HealthProblem[] {
  const voters = members.flatMap(({ node, role, condition }) =>
    role === "witness" || condition === undefined ? [] : [{ node, ...condition }],
  );
  // Nodes converge on deployed code by themselves, and report it if they cannot.
  if (voters.some(({ deployment }) => deployment !== undefined && deployment.hash !== "")) return [];
  const names = new Set(voters.flatMap(({ machines }) => machines.map(({ name }) => name)));
  return [...names].toSorted().flatMap((name): HealthProblem[] => {
    const loaded = voters.map((voter) => ({ ...voter, code: voter.machines.find((each) => each.name === name) }));
    const differs = loaded.some((one) =>
      loaded.some(
        ({ code, fingerprintMethod }) =>
          one.code?.version !== code?.version ||
          (one.fingerprintMethod === fingerprintMethod && one.code?.fingerprint !== code?.fingerprint),
      ),
    );
    if (!differs) return [];
    const groups = Map.groupBy(loaded, ({ code }) =>
      code === undefined ? "not loaded" : `version ${code.version} with fingerprint ${code.fingerprint}`,
    );
    const found = [...groups].map(([code, group]) => `${code} on ${group.map(({ node }) => node).join(", ")}`);
    const message = `the code of state machine ${name} differs between the members: ${found.join("; ")}`;
    const advice =
      "give every node the same --machines files and packages, and run `quorate machines reload`; restart embedded nodes";
    return [{ kind: "code-differs", member: "", message, advice, unhealthy: false }];
  });
}
