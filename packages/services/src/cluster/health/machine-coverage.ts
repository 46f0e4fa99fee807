import { type Member, type ProposedChange, votersIn } from "@quorate/membership";
import { type ConditionContext, conditionOf } from "./condition.ts";
import { type RequiredMachine, canRun, machinesRunBy } from "./required-machines.ts";
import { type MemberReport, askForReport } from "./survey.ts";

/** Keeps the message within the size of a gRPC status. */
const namesMax = 5;

/**
 * Returns an objection if a leaving voter runs a state machine that none of the new voters can run (R31). A voter that
 * does not respond raises none: a dead one must stay replaceable, and its machines are already unavailable.
 */
export async function checkMachineCoverage(
  node: ConditionContext,
  change: ProposedChange,
  timeoutMs: number,
): Promise<string | undefined> {
  const voters = votersIn(change.new);
  // A voter whose address now leads to its replacement has stopped.
  const leaving = votersIn(change.old).filter(
    ({ store, address }) => !change.new.some((member) => member.store === store || member.address === address),
  );
  const reports = await Promise.all(leaving.map((member) => requestReport(node, member, timeoutMs)));
  const running = reports.flatMap((report) => (report?.condition ? machinesRunBy(report.condition) : []));
  const required = [...new Map(running.map((machine) => [`${machine.name} ${machine.version}`, machine])).values()];
  if (required.length === 0) return undefined;
  const others = await Promise.all(voters.map((member) => requestReport(node, member, timeoutMs, required)));
  const lost = required.filter((machine, index) => !others.some((report) => mayRun(report, machine, index)));
  if (lost.length === 0) return undefined;
  const names = lost.slice(0, namesMax).map(({ name, version }) => `${name} (version ${version})`);
  const flag = lost.some(({ isDeployed }) => isDeployed) ? "--allow-deploy" : "the same --machines";
  const noun = lost.length === 1 ? "state machine" : "state machines";
  const more = lost.length > namesMax ? ` and ${lost.length - namesMax} more` : "";
  return `after the change, no voter would run ${noun} ${names.join(", ")}${more}; start one of the new voters with ${flag}`;
}

/** False only if the report proves it. */
function mayRun(report: ConditionReport | undefined, machine: RequiredMachine, index: number): boolean {
  if (report?.canRun !== undefined) return report.canRun[index] === true;
  const condition = report?.condition;
  if (condition === undefined) return true;
  // A member that allows deployments lists its own machines only after it has read that none is deployed.
  const { isAllowed = false, hash, hasOwnCode = true } = condition.deployment ?? {};
  return canRun(condition, machine) || (!machine.isDeployed && isAllowed && hash === undefined && hasOwnCode);
}

type ConditionReport = Pick<MemberReport, "condition" | "canRun">;

async function requestReport(
  node: ConditionContext,
  member: Member,
  timeoutMs: number,
  machines: readonly RequiredMachine[] = [],
): Promise<ConditionReport | undefined> {
  if (member.store === node.replica().status().store) return { condition: conditionOf(node) };
  if (node.host.unreached().includes(member.address) || node.probes.isSilent(member.address)) return undefined;
  const ask = () => askForReport(node, member, { timeoutMs, targets: [], condition: "latest", machines }, timeoutMs);
  const first = await ask();
  // A node declines a request that the network has reordered.
  const report = first === "declined" ? await ask() : first;
  return report === "declined" ? undefined : report;
}
