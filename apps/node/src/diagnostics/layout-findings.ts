import type { AutopilotStatus, Member } from "@quorate/client";
import { majority } from "@quorate/synod";
import { type Finding, Findings } from "./finding.ts";
import { type ClusterCondition, canReconfigure, quorumLossAdvice, isVoter, namesOf } from "./recovery-advice.ts";
import type { ConfigurationView } from "./survey.ts";
import { pluralize } from "../base/text.ts";

/**
 * Checks whether the running members form a quorum, and how many more failures the cluster tolerates.
 * `toleratedMax` is the number that the members themselves report.
 */
export function diagnoseQuorum(
  { members, joining, joint }: ConfigurationView,
  alive: ReadonlySet<string>,
  full: ReadonlySet<string> = new Set(),
  toleratedMax: number = Number.POSITIVE_INFINITY,
  damaged?: ReadonlySet<string>,
): readonly Finding[] {
  const findings = new Findings("cluster");
  const condition = { members, alive, full, toleratedMax, damaged };
  const voters = members.filter(isVoter);
  const [survivor] = voters;
  if (survivor !== undefined && voters.length === 1 && members.length > 1) {
    addSoleVoterFindings(findings, survivor, condition);
  } else if (!joint && voters.length === 2 && members.length === 3) {
    // With two voters and a witness, any two of them can serve: both voters, or one voter that fails over with the
    // witness (W2).
    addMajorityFindings(findings, members, condition, { noun: "member", suffix: "" });
  } else addMajorityFindings(findings, voters, condition, { noun: memberOrVoterNoun(members), suffix: "" });
  if (joint) {
    const suffix = " of the new configuration";
    addMajorityFindings(findings, joining.filter(isVoter), condition, { noun: memberOrVoterNoun(joining), suffix });
  }
  return findings.all;
}

function memberOrVoterNoun(members: readonly Member[]): "member" | "voter" {
  return members.every(isVoter) ? "member" : "voter";
}

function addMajorityFindings(
  findings: Findings,
  members: readonly Member[],
  condition: ClusterCondition & { readonly toleratedMax?: number },
  { noun, suffix }: { readonly noun: "member" | "voter"; readonly suffix: string },
): void {
  const count = members.length;
  const needed = majority(count);
  const responding = members.filter(({ storeId }) => condition.alive.has(storeId));
  const full = responding.filter(({ storeId }) => condition.full.has(storeId));
  const spare = responding.length - full.length - needed;
  const summary = `${responding.length} of ${pluralize(count, noun)}${suffix} responded`;
  const butFull = full.length === 0 ? "" : `, ${full.length} with a full disk`;
  if (responding.length < needed) {
    const down = members.filter((member) => !responding.includes(member));
    // Only a membership change can lack a quorum while the current members could still decide one.
    const todo = canReconfigure(condition)
      ? `restart ${namesOf(down)}, or roll back with \`quorate reconfig abort\``
      : quorumLossAdvice(condition);
    findings.fail("quorum", `${summary}, but a quorum is ${needed}: reads and writes fail`, todo);
  } else if (spare < 0) {
    const found = `${summary}${butFull}, but a quorum is ${needed}: writes fail`;
    findings.fail("quorum", found, `free up disk space on ${namesOf(full)}`);
  } else if (needed < count) {
    const { toleratedMax = spare } = condition;
    const tolerated = pluralize(Math.min(spare, toleratedMax), "more failure");
    const caveat = toleratedMax < spare ? ", but not all can take part in a write" : butFull;
    findings.ok("spare", `${summary}${caveat}; a quorum is ${needed}, so the cluster tolerates ${tolerated}`);
  } else {
    const withWitness =
      count === 1 ? "add a second voter with `quorate member add`" : "let the membership change finish";
    findings.note(
      "spare",
      `${summary}; the cluster cannot tolerate the failure of any ${noun}`,
      noun === "voter"
        ? withWitness
        : "grow the cluster to three members with `quorate member add` (quorate-etcd: `etcdctl member add`)",
    );
  }
}

/** One voter has the current data (W3). It serves alone, but needs another member to change the configuration. */
function addSoleVoterFindings(findings: Findings, voter: Member, condition: ClusterCondition): void {
  const { members, alive, full } = condition;
  const suspended = members.find(({ role }) => role === "suspended");
  if (!alive.has(voter.storeId)) {
    const stale = suspended === undefined ? "" : `, and the data of ${suspended.name} is stale`;
    const found = `the only voter, ${voter.name}, did not respond${stale}: reads and writes fail`;
    findings.fail("quorum", found, quorumLossAdvice(condition));
  } else if (!canReconfigure(condition)) {
    findings.fail(
      "quorum",
      `only ${voter.name} responded: membership changes and backups fail, and it will not serve again after a restart`,
      `while ${voter.name} serves, save its keys with \`quorate export FILE\`; ${quorumLossAdvice(condition)}`,
    );
  } else if (suspended === undefined) {
    addMajorityFindings(findings, [voter], condition, { noun: "voter", suffix: "" });
  } else {
    const { name, storeId } = suspended;
    const returns = full.has(storeId)
      ? `${name} returns once its disk has free space`
      : `${name} returns automatically; if \`quorate reconfig status\` shows no progress, check its disk and network`;
    findings.fail(
      "suspended",
      `${name} is suspended: ${voter.name} has the only current copy of the data, so the cluster tolerates 0 more failures`,
      `do not stop ${voter.name}; ${alive.has(storeId) ? returns : `restart ${name} or replace it`}`,
    );
  }
}

/** Checks whether the cluster survives the loss of any one zone. Reports nothing if no member has a zone. */
export function diagnoseZones(members: readonly Member[]): readonly Finding[] {
  const findings = new Findings("cluster");
  const zones = Map.groupBy(members, ({ zone }) => zone);
  const withoutZone = zones.get(undefined);
  zones.delete(undefined);
  // A smaller cluster tolerates no failure, wherever its members are.
  if (zones.size === 0 || members.length < 3) return [];
  for (const [zone, inZone] of zones) {
    if (members.length - inZone.length >= majority(members.length)) continue;
    const share = inZone.length === members.length ? "all" : `${inZone.length} of ${members.length}`;
    findings.note(
      "zones",
      `${share} members (${namesOf(inZone)}) are in zone ${zone}: the loss of that zone stops the cluster`,
      "spread the members over three zones with `quorate member replace`, or start standbys in other zones for autopilot",
    );
  }
  if (withoutZone !== undefined) {
    findings.note("zones", `no zone is set for ${namesOf(withoutZone)}`, "restart each of these members with --zone");
  }
  if (findings.all.length === 0) {
    findings.ok("zones", `the members are in ${zones.size} zones; the cluster tolerates the loss of any one`);
  }
  return findings.all;
}

/** Reports the registered standbys. A standby that is down affects only its own clients, so it requires no action. */
export function diagnoseStandbys(standbys: readonly Member[], responded: ReadonlySet<string>): readonly Finding[] {
  const findings = new Findings("cluster");
  const running = standbys.filter(({ storeId }) => responded.has(storeId));
  for (const { name, peerUrl } of standbys.filter((standby) => !running.includes(standby))) {
    const todo = `check that it is running and reachable from here, or unregister it with \`quorate member remove ${name}\``;
    findings.note("standbys", `standby ${name} did not respond at ${peerUrl}`, todo);
  }
  if (running.length > 0)
    findings.ok("standbys", `${pluralize(running.length, "standby")} responded: ${namesOf(running)}`);
  return findings.all;
}

const startStandby = "start a standby with `quorate start --join URL --role standby` and the members' --machines";

const blockedAdvice: Readonly<Record<string, string>> = {
  "witness-unreachable": "restart or replace the witness",
  "disk-full": "free up disk space on that member, or replace it",
};

/** Checks whether autopilot could replace a voter now. Reports nothing if it is off. */
export function diagnoseAutopilot({ state, reason, explanation, nodes, history }: AutopilotStatus): readonly Finding[] {
  const findings = new Findings("cluster");
  if (state === "off") return [];
  if (state === "blocked") {
    const todo = blockedAdvice[reason] ?? startStandby;
    findings.fail("autopilot", `autopilot is blocked: ${explanation}`, todo);
    return findings.all;
  }
  if (state === "paused") {
    findings.note("autopilot", "autopilot is paused, and replaces no failed voter", "run `quorate autopilot resume`");
  } else findings.ok("autopilot", `autopilot is ${state}: ${explanation}`);
  const standbys = nodes.filter(({ role }) => role === "standby");
  const isUsable = standbys.some(
    ({ health, note }) => health === "unknown" || (health === "reachable" && note === undefined),
  );
  if (!isUsable) {
    const causes = standbys.map(({ name, health, note }) => `; ${name}: ${note ?? health}`).join("");
    findings.note("autopilot", `autopilot has no standby that could replace a failed voter${causes}`, startStandby);
  }
  const latest = history.at(-1);
  if (latest?.outcome === "failed") {
    const found = `the latest change by autopilot failed${latest.error === undefined ? "" : `: ${latest.error}`}`;
    findings.note("autopilot", found, `check \`quorate autopilot status\` and the log of ${latest.coordinator}`);
  }
  return findings.all;
}
