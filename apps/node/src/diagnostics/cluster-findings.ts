import type { Examined, Member, NodeStatus } from "@quorate/client";
import { majority } from "@quorate/synod";
import { parseListenUrl, isLoopback } from "@quorate/services/base/url";
import { type Finding, Findings, certificateFindings, hostFindings } from "./finding.ts";
import { mutualTrustFindings, securityFindings } from "./security.ts";
import type { Survey } from "./survey.ts";

/** All that one node says of itself, and when. */
export interface Patient extends Examined {
  readonly status: NodeStatus;
  /** Whether it reaches a quorum. */
  readonly isServing: boolean;
  /** How far its clock is ahead of that of whoever asked, and how much of that may be the way there and back. */
  readonly aheadMs: number;
  readonly unsureMs: number;
}

/** How the client words a certificate from an unknown CA, or one outside its validity period. */
const badCertificate = /was issued by|has an issuer|expired on|is not valid until/;

/** Clocks that differ by less do no harm. */
const aheadMsMax = 1_000;
const aheadMsNoted = 200;

/**
 * Judges what the nodes of a cluster said. Pure; what must be done comes first. `here` names a node that is yet to be
 * started where this runs: its clock is compared, too.
 */
export function clusterFindings(survey: Survey<Patient>, here?: string): readonly Finding[] {
  const patients = survey.answers.map(({ answer }) => answer).toSorted((a, b) => (a.member < b.member ? -1 : 1));
  const own = patients.filter(({ clusterId }) => clusterId === survey.newest.clusterId);
  const alive = aliveIn(survey, own);
  const all = [
    ...memberFindings(survey, own, alive),
    ...changeFindings(survey.newest, own, alive),
    ...clockFindings(own, here === undefined ? [] : [{ member: here, aheadMs: 0, unsureMs: 0 }]),
    ...likenessFindings(own),
    ...patients.flatMap((patient) => nodeFindings(patient, survey.newest, own)),
  ];
  const order = ["must", "note", "ok"];
  return all.toSorted((a, b) => order.indexOf(a.urgency) - order.indexOf(b.urgency));
}

/** The stores that answer, here or only to the others, and those whose older release cannot be examined. */
function aliveIn({ newest, silent }: Survey<Patient>, own: readonly Patient[]): ReadonlySet<string> {
  const unheard = everyone(newest).filter(({ peerUrl }) => {
    const reason = silent.find(({ endpoint }) => endpoint === peerUrl)?.error.reason;
    const isReached = own.every(({ unreached }) => !unreached.includes(peerUrl));
    return reason === "UNIMPLEMENTED" || (reason === "UNREACHABLE" && isReached);
  });
  return new Set([...own, ...unheard].map(({ storeId }) => storeId));
}

function memberFindings(
  { newest, answers, silent }: Survey<Patient>,
  own: readonly Patient[],
  alive: ReadonlySet<string>,
): readonly Finding[] {
  const findings = new Findings("cluster");
  const members = everyone(newest);
  const heard = new Set(own.map(({ storeId }) => storeId));
  for (const { name, peerUrl, storeId } of members.filter((member) => !heard.has(member.storeId))) {
    const error = silent.find(({ endpoint }) => endpoint === peerUrl)?.error;
    const other = answers.find(({ endpoint }) => endpoint === peerUrl)?.answer;
    const why = other !== undefined ? `${peerUrl} is another store` : (error?.message ?? `${peerUrl} was not asked`);
    if (!alive.has(storeId)) {
      const todo = `start it again; if its machine or disk is lost, replace it: \`quorate member replace ${name} NEW --peer-urls URL\``;
      findings.must("members", `${name} does not answer: ${why}`, todo);
    } else if (error?.reason === "UNIMPLEMENTED") {
      findings.note(
        "members",
        `${name} runs an older release, which cannot be examined`,
        "start the newer one there, too",
      );
    } else if (error !== undefined && badCertificate.test(error.message)) {
      // The others still reach it only because their connections are older than its certificate.
      const todo =
        "renew its certificate with a trusted CA before any node restarts, or add its CA to --cacert and to every node";
      findings.must("certificate", `${name} presents a certificate that is not accepted: ${why}`, todo);
    } else {
      const todo =
        "run this where it can be reached, or name an address of it that leads there from here with --endpoints";
      findings.note("members", `${name} answers the others, and not this command: ${why}`, todo);
    }
  }
  for (const { endpoint, error } of silent) {
    if (members.some(({ peerUrl }) => peerUrl === endpoint)) continue;
    findings.must("endpoints", `${endpoint}: ${error.message}`, "correct --endpoints, or start the node");
  }
  majorityFindings(findings, newest.members, alive, "");
  if (newest.joint) majorityFindings(findings, newest.joining, alive, " to come");
  return findings.all;
}

/** Whether those who are alive can decide, and still could with one less. */
function majorityFindings(
  findings: Findings,
  members: readonly Member[],
  alive: ReadonlySet<string>,
  which: string,
): void {
  const count = members.length;
  const needed = majority(count);
  const answering = members.filter(({ storeId }) => alive.has(storeId)).length;
  const said = `${answering} of ${count} ${count === 1 ? `member${which} answers` : `members${which} answer`}`;
  if (answering < needed) {
    findings.must(
      "quorum",
      `${said}, and ${needed} are needed: nothing is read or written`,
      "bring the others back first; if their directories are lost for good: `quorate rescue --help`",
    );
  } else if (needed === count) {
    findings.note("spare", `${said}: the loss of one stops the cluster`, "have three members: `quorate member add`");
  } else findings.ok("spare", `${said}, and ${needed} are needed`);
}

function changeFindings(newest: Patient, own: readonly Patient[], alive: ReadonlySet<string>): readonly Finding[] {
  const findings = new Findings("cluster");
  const { joint, epoch, members, joining } = newest;
  if (joint) {
    const to = joining.map(({ name }) => name).join(", ");
    const missing = everyone(newest).filter(({ storeId }) => !alive.has(storeId));
    const found = `the members are changing from ${members.map(({ name }) => name).join(", ")} to ${to}`;
    const look = "see `quorate reconfig status`; `quorate reconfig abort` goes back";
    if (missing.length === 0) findings.note("change", found, look);
    else findings.must("change", `${found}, and ${missing.map(({ name }) => name).join(", ")} does not answer`, look);
  } else findings.ok("change", `no change of members is under way, epoch ${epoch}`);
  const levels = own.map(({ status }) => status);
  const begun = levels.filter(({ level, storeLevel }) => storeLevel > level && level > 0);
  if (begun.length > 0) {
    const who = begun.map(({ member }) => member).join(", ");
    findings.must("formats", `an upgrade was begun on ${who} and not completed`, "run `quorate upgrade` again");
  } else findings.ok("formats", `formats of level ${newest.status.level} are in use`);
  return findings.all;
}

type Clock = Pick<Patient, "member" | "aheadMs" | "unsureMs">;

/** Compares all clocks with the one in the middle of the members'. */
function clockFindings(own: readonly Clock[], others: readonly Clock[]): readonly Finding[] {
  const findings = new Findings("cluster");
  const middle = own.toSorted((a, b) => a.aheadMs - b.aheadMs)[Math.floor((own.length - 1) / 2)];
  const compared = [...own, ...others].filter((clock) => clock !== middle);
  if (middle === undefined || compared.length === 0) return [];
  const todo = "keep the clocks by NTP, such as chrony: alarms ring when a majority's clocks have passed their time";
  for (const { member, aheadMs, unsureMs } of compared) {
    const differsMs = aheadMs - middle.aheadMs;
    const surelyMs = Math.abs(differsMs) - unsureMs - middle.unsureMs;
    if (surelyMs < aheadMsNoted) continue;
    const found = `the clock of ${member} is ${seconds(differsMs)} ${differsMs > 0 ? "ahead of" : "behind"} that of ${middle.member}`;
    if (surelyMs >= aheadMsMax) findings.must("clocks", found, todo);
    else findings.note("clocks", found, todo);
  }
  if (findings.all.length === 0) findings.ok("clocks", "the clocks of the members agree");
  return findings.all;
}

/** What should be the same everywhere. */
function likenessFindings(own: readonly Patient[]): readonly Finding[] {
  const findings = new Findings("cluster");
  const versions = grouped(own, ({ status }) => status.version);
  if (versions.size > 1) {
    findings.note(
      "versions",
      listed(versions),
      "complete the roll-out: an upgrade of the formats waits for the last one",
    );
  } else findings.ok("versions", `all run ${[...versions.keys()].join()}`);
  const machines = new Set(own.flatMap(({ status }) => status.machines));
  for (const machine of machines) {
    const without = own.filter(({ status }) => !status.machines.includes(machine)).map(({ member }) => member);
    if (without.length === 0) continue;
    const todo = "start every node with the same --machines";
    findings.must(
      "machines",
      `${without.join(", ")} ${without.length === 1 ? "lacks" : "lack"} the machine ${machine}`,
      todo,
    );
  }
  return findings.all;
}

function nodeFindings(patient: Patient, newest: Patient, own: readonly Patient[]): readonly Finding[] {
  const { member, clusterId, status, host, stage, isServing, room } = patient;
  const findings = new Findings(member);
  if (clusterId !== newest.clusterId) {
    const found = `it belongs to cluster ${clusterId}, and ${newest.member} to ${newest.clusterId}`;
    findings.must("cluster", found, "correct --endpoints: they lead to different clusters");
  }
  if (stage === "retired")
    findings.must("member", "it was removed from its cluster", "stop it, and name a member with --endpoints");
  else if (!isServing) {
    findings.must(
      "quorum",
      "it reaches no quorum, or is stopping",
      "bring a majority of the members back, and the network between them",
    );
  } else findings.ok("quorum", "a quorum answers it");
  reachFindings(findings, patient, everyone(newest), own);
  const standing = status.standings.find(({ storeId }) => storeId === status.storeId);
  if (standing?.state === "catching up") {
    const todo =
      "wait until it has caught up before you stop another member; if it does not, look at its disk and its peers";
    findings.must(
      "behind",
      `it still copies what it missed${standing.missing > 0 ? `, ${standing.missing} registers known` : ""}`,
      todo,
    );
  }
  const { waiting, blockedBy } = status.collection;
  if (blockedBy.length > 0) {
    findings.note(
      "deleted keys",
      `${waiting} wait to leave the disk until ${blockedBy.join(", ")} answers`,
      "bring it back, or remove it",
    );
  }
  if (room !== "ample")
    findings.must("space", "its disk is full: it takes no more data", "delete keys, or make room on the disk");
  if (status.insecure)
    findings.note(
      "encryption",
      "it listens beyond loopback without encryption",
      "let only the cluster's network reach it",
    );
  const shown = certificateFindings(member, patient.certificates, patient.wallMs);
  const security = [...securityFindings(member, patient.security), ...mutualTrustFindings(patient, own)];
  return [...findings.all, ...shown, ...security, ...(host === undefined ? [] : hostFindings(member, host))];
}

/** Whether the others find it, and it those that answer: the rest is lost for everybody. */
function reachFindings(
  findings: Findings,
  { unreached, storeId }: Patient,
  members: readonly Member[],
  own: readonly Patient[],
): void {
  const alive = members.filter((member) => own.some((patient) => patient.storeId === member.storeId));
  const missed = alive.filter(({ peerUrl }) => unreached.includes(peerUrl));
  if (missed.length > 0) {
    const whom = missed.map(({ name, peerUrl }) => `${name} at ${peerUrl}`).join(", ");
    findings.must(
      "peers",
      `it does not reach ${whom}`,
      "open the port between them; see that the --advertise-url is right",
    );
  } else if (alive.length > 1) findings.ok("peers", "it reaches every other member that answers");
  const self = members.find((one) => one.storeId === storeId);
  const isLocal = ({ peerUrl }: Member): boolean => isLoopback(parseListenUrl(peerUrl));
  if (self === undefined || !isLocal(self) || members.every(isLocal)) return;
  const todo = "start it with an --advertise-url that the other machines reach";
  findings.must("address", `the others look for it at ${self.peerUrl}, which leads each of them to itself`, todo);
}

function everyone({ members, joining }: Examined): readonly Member[] {
  const present = new Set(members.map(({ storeId }) => storeId));
  return [...members, ...joining.filter(({ storeId }) => !present.has(storeId))];
}

function grouped(own: readonly Patient[], key: (patient: Patient) => string): ReadonlyMap<string, readonly string[]> {
  const groups = new Map<string, string[]>();
  for (const patient of own) groups.set(key(patient), [...(groups.get(key(patient)) ?? []), patient.member]);
  return groups;
}

function listed(groups: ReadonlyMap<string, readonly string[]>): string {
  return [...groups].map(([value, names]) => `${names.join(", ")}: ${value}`).join("; ");
}

function seconds(ms: number): string {
  const count = Math.abs(ms) / 1_000;
  return `${count < 10 ? Number(count.toFixed(1)) : Math.round(count)} s`;
}
