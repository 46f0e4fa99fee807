import type { AutopilotStatus, Examined, Member, NodeMachines, NodeStatus } from "@quorate/client";
import { oldestServedLevel } from "@quorate/membership";
import { isOutdated } from "@quorate/membership/internal";
import { isLoopback, parseListenUrl } from "@quorate/services/values";
import { diagnoseAdmission } from "./admission-findings.ts";
import { type Finding, Findings, diagnoseCertificates, diagnoseHost } from "./finding.ts";
import { diagnoseHealth, diagnoseStandbyCode } from "./health-findings.ts";
import { diagnoseAutopilot, diagnoseQuorum, diagnoseStandbys, diagnoseZones } from "./layout-findings.ts";
import {
  type ClusterCondition,
  canReconfigure,
  damagedStoreMetadata,
  isVoter,
  memberRecoveryAdvice,
  namesOf,
} from "./recovery-advice.ts";
import { diagnoseMutualTrust, toSecurityFindings } from "./security.ts";
import type { Survey } from "./survey.ts";

/** Everything that one node reported about itself. */
export interface NodeReport extends Examined {
  readonly status: NodeStatus;
  /** Whether the node can reach a quorum. */
  readonly isServing: boolean;
  /** How far the node's clock is ahead of the caller's. `unsureMs` is the uncertainty due to the round trip. */
  readonly aheadMs: number;
  readonly unsureMs: number;
}

/** The nodes' reports, and the state that only a cluster with a quorum can report. */
export interface ClusterReport extends Survey<NodeReport> {
  readonly standbys?: readonly Member[];
  /** Autopilot's status, or the error of the request for it. */
  readonly autopilot?: AutopilotStatus | Error;
  /** The code of every node. It is requested only if there are standbys. */
  readonly code?: readonly NodeMachines[];
}

/** Matches the client's messages for a certificate from an unknown CA or outside its validity period. */
const badCertificate = /was issued by|has an issuer|expired on|is not valid until/;

/** The clock skew at which a finding requires action, and the lower skew at which it is informational. */
const skewMsMax = 1_000;
const skewMsNoted = 200;

/**
 * Derives findings from the nodes' reports, most urgent first, without side effects. `localNodeName` names a node that
 * will be started on this host, so that the local clock is compared too.
 */
export function diagnoseCluster(survey: ClusterReport, localNodeName?: string): readonly Finding[] {
  const allReports = survey.answers.map(({ answer }) => answer).toSorted((a, b) => (a.member < b.member ? -1 : 1));
  const reports = allReports.filter(({ clusterId }) => clusterId === survey.newest.clusterId);
  const alive = runningStoreIds(survey, reports);
  const { newest, standbys = [], autopilot } = survey;
  const full = new Set(reports.filter(isDiskFull).map(({ storeId }) => storeId));
  const damaged = damagedStoreIds(survey);
  const condition = { members: newest.members, alive, full, damaged };
  // A standby does not count toward the majority of clocks that fires an alarm (R74), but it will after a promotion.
  const otherClocks = [
    ...reports.filter(isStandby),
    ...(localNodeName === undefined ? [] : [{ member: localNodeName, aheadMs: 0, unsureMs: 0 }]),
  ];
  const tolerated = reports.flatMap(({ isServing, status }) =>
    isServing && status.health ? (status.failuresTolerated ?? []) : [],
  );
  const all = [
    ...diagnoseHealth(reports.map(({ status }) => status)),
    ...diagnoseStandbyCode(survey.code ?? []),
    ...checkMembers(survey, reports, condition),
    ...diagnoseQuorum(newest, alive, full, newest.joint ? undefined : Math.min(...tolerated), damaged),
    ...diagnoseZones(newest.joint ? newest.joining : newest.members),
    ...diagnoseStandbys(standbys, alive),
    ...(autopilot === undefined
      ? []
      : autopilot instanceof Error
        ? [autopilotUnavailableFinding(autopilot)]
        : diagnoseAutopilot(autopilot)),
    ...checkPendingChanges(newest, reports, condition),
    ...checkClockSkew(
      reports.filter((report) => !isStandby(report)),
      otherClocks,
    ),
    ...checkMatchingSoftware(reports),
    ...checkStoredMachines(reports),
    ...allReports.flatMap((report) => checkNode(report, newest, reports, damaged.size > 0)),
  ];
  const order = ["must", "note", "ok"];
  return all.toSorted((a, b) => order.indexOf(a.urgency) - order.indexOf(b.urgency));
}

/** The disk check fails a moment before the store notices that another program has filled the disk. */
function isDiskFull({ room, host }: NodeReport): boolean {
  return room !== "ample" || host?.problem?.includes("ENOSPC") === true;
}

function hasStalledDisk({ member, health }: NodeStatus): boolean {
  return health?.problems.some((each) => each.kind === "disk-stalled" && each.member === member) === true;
}

/** The readiness check tests the index last, so such a node has reached a quorum. */
function waitsOnlyForIndex({ health }: NodeStatus): boolean {
  return health?.notReady?.message.includes("is indexing") === true;
}

function isStandby({ status }: NodeReport): boolean {
  return status.role === "standby";
}

function autopilotUnavailableFinding({ message }: Error): Finding {
  const found = `the status of autopilot is unavailable: ${message}`;
  return { urgency: "note", about: "cluster", check: "autopilot", found, todo: "run `quorate autopilot status`" };
}

/** The stores that are running: those that responded, and those that only their peers can reach. */
function runningStoreIds({ newest, silent }: Survey<NodeReport>, reports: readonly NodeReport[]): ReadonlySet<string> {
  // A standby has no peer connections, so it cannot vouch for a member.
  const members = reports.filter((report) => !isStandby(report));
  const presumedRunning = allMembers(newest).filter(({ peerUrl }) => {
    const reason = silent.find(({ endpoint }) => endpoint === peerUrl)?.error.reason;
    const isReached = members.length > 0 && members.every(({ unreached }) => !unreached.includes(peerUrl));
    return reason === "UNREACHABLE" && isReached;
  });
  return new Set([...reports, ...presumedRunning].map(({ storeId }) => storeId));
}

function damagedStoreIds({ newest, silent }: Survey<NodeReport>): ReadonlySet<string> {
  const waiting = silent.filter(({ error }) => error.metadata["store"] === damagedStoreMetadata.store);
  const members = allMembers(newest).filter(({ peerUrl }) => waiting.some(({ endpoint }) => endpoint === peerUrl));
  return new Set(members.map(({ storeId }) => storeId));
}

function checkMembers(
  { newest, answers, silent, standbys = [] }: ClusterReport,
  reports: readonly NodeReport[],
  condition: ClusterCondition,
): readonly Finding[] {
  const findings = new Findings("cluster");
  const members = allMembers(newest);
  const responded = new Set(reports.map(({ storeId }) => storeId));
  for (const member of members.filter(({ storeId }) => !responded.has(storeId))) {
    const { name, peerUrl, storeId } = member;
    const error = silent.find(({ endpoint }) => endpoint === peerUrl)?.error;
    const other = answers.find(({ endpoint }) => endpoint === peerUrl)?.answer;
    const why =
      other !== undefined
        ? `a different store responds at ${peerUrl}`
        : (error?.message ?? `${peerUrl} was not contacted`);
    if (!condition.alive.has(storeId)) {
      // A member that is being added cannot be replaced.
      const todo = newest.members.includes(member)
        ? memberRecoveryAdvice(member, other !== undefined || error?.reason === "NOT_READY", condition)
        : "restart it, or wait until the membership change is aborted";
      findings.fail("members", `${name} did not respond: ${why}`, todo);
    } else if (error !== undefined && badCertificate.test(error.message)) {
      // The other members still reach this member only because their connections predate its current certificate.
      const todo =
        "renew its certificate with a trusted CA before any node restarts, or add its CA to --cacert and to every node";
      findings.fail("certificate", `${name} presents a certificate that is not accepted: ${why}`, todo);
    } else {
      const todo = "run doctor from a host that can reach the member, or add a reachable URL for it to --endpoints";
      findings.note("members", `${name} is reachable from the other members, but not from here: ${why}`, todo);
    }
  }
  for (const { endpoint, error } of silent) {
    if ([...members, ...standbys].some(({ peerUrl }) => peerUrl === endpoint)) continue;
    findings.fail("endpoints", `${endpoint}: ${error.message}`, "fix --endpoints, or start the node");
  }
  return findings.all;
}

function checkPendingChanges(
  newest: NodeReport,
  reports: readonly NodeReport[],
  condition: ClusterCondition,
): readonly Finding[] {
  const findings = new Findings("cluster");
  const { joint, epoch, members, joining } = newest;
  if (joint) {
    const missing = allMembers(newest).filter(({ storeId }) => !condition.alive.has(storeId));
    const found = `the membership is changing from ${namesOf(members)} to ${namesOf(joining)}`;
    const advice = canReconfigure(condition)
      ? "check `quorate reconfig status`, or roll back with `quorate reconfig abort`"
      : "restart the members that are down; without them the change can neither finish nor be aborted";
    if (missing.length === 0) findings.note("change", found, advice);
    else findings.fail("change", `${found}, and ${namesOf(missing)} did not respond`, advice);
  } else findings.ok("change", `no membership change is in progress, epoch ${epoch}`);
  const levels = reports.map(({ status }) => status);
  const upgrading = levels.filter(({ level, storeLevel }) => storeLevel > level && level > 0);
  if (newest.status.level > 0 && isOutdated(newest.status)) {
    const found = `writes wait until the cluster has raised its format level from ${newest.status.level} to ${oldestServedLevel}`;
    const advice = "start a majority of the members and free their disks; the level then rises by itself";
    findings.fail("formats", found, advice);
  } else if (upgrading.length > 0) {
    const found = `a format upgrade was started on ${formatMemberNames(upgrading)} but not completed`;
    findings.fail("formats", found, "run `quorate upgrade` again");
  } else findings.ok("formats", `the cluster uses format level ${newest.status.level}`);
  return findings.all;
}

type Clock = Pick<NodeReport, "member" | "aheadMs" | "unsureMs">;

/** Compares every clock with the median of the members' clocks. */
function checkClockSkew(reports: readonly Clock[], others: readonly Clock[]): readonly Finding[] {
  const findings = new Findings("cluster");
  const median = reports.toSorted((a, b) => a.aheadMs - b.aheadMs)[Math.floor((reports.length - 1) / 2)];
  const compared = [...reports, ...others].filter((clock) => clock !== median);
  if (median === undefined || compared.length === 0) return [];
  const todo =
    "synchronize the clocks with NTP, for example with chrony: an alarm fires once a majority of the clocks has passed its time";
  for (const { member, aheadMs, unsureMs } of compared) {
    const skewMs = aheadMs - median.aheadMs;
    const minimumSkewMs = Math.abs(skewMs) - unsureMs - median.unsureMs;
    if (minimumSkewMs < skewMsNoted) continue;
    const found = `the clock of ${member} is ${formatSeconds(skewMs)} ${skewMs > 0 ? "ahead of" : "behind"} that of ${median.member}`;
    if (minimumSkewMs >= skewMsMax) findings.fail("clocks", found, todo);
    else findings.note("clocks", found, todo);
  }
  if (findings.all.length === 0) findings.ok("clocks", "the members' clocks are in sync");
  return findings.all;
}

/** Checks that all members run the same version and the same state machines. */
function checkMatchingSoftware(reports: readonly NodeReport[]): readonly Finding[] {
  const findings = new Findings("cluster");
  const versions = Map.groupBy(reports, ({ status }) => status.version);
  if (versions.size > 1) {
    const found = [...versions].map(([version, group]) => `${formatMemberNames(group)}: ${version}`).join("; ");
    const todo = "complete the rolling upgrade: `quorate upgrade` requires the new release on every member";
    findings.note("versions", found, todo);
  } else findings.ok("versions", `all members run ${[...versions.keys()].join()}`);
  const machines = new Set(reports.flatMap(({ status }) => status.machines));
  for (const machine of machines) {
    // A witness runs no transitions, and a standby runs none until it is promoted (G2).
    const without = reports.filter(({ status }) => status.role !== "witness" && !status.machines.includes(machine));
    if (without.length === 0) continue;
    const found = `state machine ${machine} is not loaded on ${formatMemberNames(without)}`;
    const todo = "start every node with the same --machines, or with --allow-deploy if the code was deployed";
    if (without.every(isStandby)) findings.note("machines", `${found}, which autopilot therefore cannot promote`, todo);
    else findings.fail("machines", found, todo);
  }
  return findings.all;
}

/** Finds the state machines that have instances, but that no responding voter has loaded. */
function checkStoredMachines(reports: readonly NodeReport[]): readonly Finding[] {
  const findings = new Findings("cluster");
  const voters = reports.filter(({ status }) => isVoter(status));
  const loaded = new Set(voters.flatMap(({ status }) => status.machines));
  for (const machine of new Set(voters.flatMap(({ storedMachines = [] }) => storedMachines))) {
    if (loaded.has(machine)) continue;
    findings.fail(
      "machines",
      `state machine ${machine} has instances, but no running voter has its code, so its calls fail and its work waits`,
      "start the voters with its --machines file, or deploy it; to retire the machine, then delete its instances",
    );
  }
  return findings.all;
}

function checkNode(
  report: NodeReport,
  newest: NodeReport,
  reports: readonly NodeReport[],
  hasDamagedMembers: boolean,
): readonly Finding[] {
  const { member, clusterId, status, host, stage, isServing, room } = report;
  const findings = new Findings(member);
  if (clusterId !== newest.clusterId) {
    const found = `the node belongs to cluster ${clusterId}, but ${newest.member} belongs to ${newest.clusterId}`;
    findings.fail("cluster", found, "fix --endpoints: they belong to different clusters");
  }
  if (stage === "retired")
    findings.fail(
      "member",
      "the node was removed from its cluster",
      "stop the node, and pass a current member in --endpoints",
    );
  else if (isServing) findings.ok("quorum", "the node can reach a quorum");
  else if (stage === "joining")
    findings.note("member", "the node is receiving the data, and serves when it has joined");
  else if (!hasStalledDisk(status) && !waitsOnlyForIndex(status)) {
    findings.fail(
      "quorum",
      "the node cannot reach a quorum, or is shutting down",
      hasDamagedMembers
        ? "follow the advice for the cluster, and check the network between the nodes"
        : "restart the members that are down, and check the network between the nodes",
    );
  }
  if (!isStandby(report)) addConnectivityFindings(findings, report, newest, reports);
  if (status.role !== undefined && (status.zone !== undefined || !reports.every((each) => isVoter(each.status)))) {
    findings.ok("role", `${status.role}${status.zone === undefined ? "" : ` in zone ${status.zone}`}`);
  }
  const standing = status.standings.find(({ storeId }) => storeId === status.storeId);
  if (standing?.state === "catching up") {
    const todo =
      "do not stop another member until this one has caught up; if it makes no progress, check its disk and network";
    findings.fail(
      "behind",
      `the node is catching up${standing.missing > 0 ? `, with at least ${standing.missing} keys remaining` : ""}`,
      todo,
    );
  }
  addCollectionFindings(findings, report, newest, reports);
  if (room !== "ample") {
    // Deleting keys frees disk space only on voters that have all data.
    const todo = isVoter(status) && stage !== "joining" ? "delete keys or free up disk space" : "free up disk space";
    findings.fail("space", "the disk is full, so the node rejects new data", todo);
  }
  if (status.insecure)
    findings.note(
      "encryption",
      "the node listens on a non-loopback address without TLS",
      "enable TLS, or restrict access to the cluster's network",
    );
  const shown = diagnoseCertificates(member, report.certificates, report.wallMs);
  const security = [...toSecurityFindings(member, report.security), ...diagnoseMutualTrust(report, reports)];
  const resources = [...(host === undefined ? [] : diagnoseHost(member, host)), ...diagnoseAdmission(report)];
  return [...findings.all, ...shown, ...security, ...resources];
}

function addCollectionFindings(
  findings: Findings,
  { status }: NodeReport,
  newest: NodeReport,
  reports: readonly NodeReport[],
): void {
  const { waiting, blockedBy } = status.collection;
  // Until its next garbage collection attempt, the node keeps reporting a member that has since recovered.
  const down = blockedBy.filter((name) => !reports.some((each) => each.member === name));
  const suspended = newest.members.find(({ role }) => role === "suspended");
  if (blockedBy.length > 0 && suspended !== undefined) {
    findings.note(
      "deleted keys",
      `${waiting} tombstones cannot be garbage-collected while ${suspended.name} is suspended`,
    );
  } else if (down.length > 0) {
    findings.note(
      "deleted keys",
      `${waiting} tombstones cannot be garbage-collected without a response from ${down.join(", ")}`,
      "recover the members that are down",
    );
  }
}

/**
 * Checks a node's connectivity to the running members, and its advertised URL. Members that are down are reported
 * elsewhere.
 */
function addConnectivityFindings(
  findings: Findings,
  { unreached, storeId, status }: NodeReport,
  newest: NodeReport,
  reports: readonly NodeReport[],
): void {
  const members = allMembers(newest);
  // A node that joins may not have opened its connections yet. The health checks do, and report those that fail.
  const isJoining = (id: string): boolean => newest.joint && !newest.members.some((each) => each.storeId === id);
  const alive = members.filter((member) => reports.some((report) => report.storeId === member.storeId));
  const missed = alive.filter(
    (each) => unreached.includes(each.peerUrl) && !isJoining(each.storeId) && !isJoining(storeId),
  );
  if (missed.length > 0) {
    const whom = missed.map(({ name, peerUrl }) => `${name} at ${peerUrl}`).join(", ");
    findings.fail(
      "peers",
      `the node cannot reach ${whom}`,
      "check the firewall between the nodes, and the --advertise-url of the unreachable one",
    );
  } else if (alive.length > 1 && !status.health?.problems.some(({ kind }) => kind === "partitioned")) {
    findings.ok("peers", "the node can reach all other running members");
  }
  const self = members.find((one) => one.storeId === storeId);
  const isLocal = ({ peerUrl }: Member): boolean => isLoopback(parseListenUrl(peerUrl));
  if (self === undefined || !isLocal(self) || members.every(isLocal)) return;
  const todo = "restart the node with an --advertise-url that the other hosts can reach";
  findings.fail(
    "address",
    `the node advertises the loopback URL ${self.peerUrl}, which members on other hosts cannot reach`,
    todo,
  );
}

function allMembers({ members, joining }: Examined): readonly Member[] {
  const present = new Set(members.map(({ storeId }) => storeId));
  return [...members, ...joining.filter(({ storeId }) => !present.has(storeId))];
}

function formatSeconds(ms: number): string {
  const count = Math.abs(ms) / 1_000;
  return `${count < 10 ? Number(count.toFixed(1)) : Math.round(count)} s`;
}

function formatMemberNames(reports: readonly { readonly member: string }[]): string {
  return reports.map(({ member }) => member).join(", ");
}
