import { membersOf } from "@quorate/membership";
import { sleep } from "@quorate/primitives";
import { ServiceError } from "../../store/base/error.ts";
import {
  type ConditionContext,
  type MachineVersion,
  type NodeCondition,
  conditionOf,
} from "../../cluster/health/condition.ts";
import { runSurvey } from "../../cluster/health/survey.ts";
import { notAllowedError, unprotectedError } from "./follower.ts";

const surveyMs = 1_000;
const surveyIntervalMs = 100;

/** The progress of one voter after a deployment was committed. */
export interface Activation {
  readonly node: string;
  readonly state: "active" | "loading" | "failed" | "unreachable";
  readonly problem?: string | undefined;
}

/** The code that this node has checked. The hash is empty for its files. */
interface SelectedCode {
  readonly hash: string;
  readonly machines: readonly MachineVersion[];
}

interface SurveyedMember {
  readonly name: string;
  readonly isWitness: boolean;
  /** Undefined if the member did not respond. */
  readonly condition: NodeCondition | undefined;
}

/** Throws if a reachable member would refuse deployed code, or would let anyone deploy it. */
export async function requireWillingMembers(node: ConditionContext, isAuthEnabled: boolean): Promise<void> {
  const members = await surveyMembers(node);
  const unwilling = members.filter(
    ({ isWitness, condition }) => !isWitness && condition?.deployment?.isAllowed === false,
  );
  if (unwilling.length > 0) throw notAllowedError(unwilling.map(({ name }) => name));
  for (const { name, condition } of members) {
    const exposedBy = condition?.deployment?.exposedBy;
    if (!isAuthEnabled && exposedBy !== undefined) throw unprotectedError(name, exposedBy);
  }
}

/** Throws if a reachable voter would be left without machines by a rollback to the files. */
export async function requireOwnCode(node: ConditionContext): Promise<void> {
  const names = (await surveyMembers(node))
    .filter(({ isWitness, condition }) => !isWitness && condition?.deployment?.hasOwnCode === false)
    .map(({ name }) => name);
  if (names.length === 0) return;
  const message = `there are no state machine files on ${names.join(", ")}; start every voter with --machines`;
  throw new ServiceError("INVALID_ARGUMENT", message, { setting: "--machines" });
}

/** The machines that any reachable member runs. */
export async function listRunningMachines(node: ConditionContext): Promise<readonly MachineVersion[]> {
  const reports = await runSurvey(node, { timeoutMs: surveyMs, condition: "latest" });
  return [...node.code.machines.values(), ...reports.flatMap(({ condition }) => condition?.machines ?? [])];
}

/** Waits until no reachable voter is still loading this deployment, while `isWanted` holds and the deadline allows. */
export async function waitForActivation(
  node: ConditionContext,
  selected: SelectedCode,
  deadline: number,
  isWanted: () => Promise<boolean>,
): Promise<readonly Activation[]> {
  for (;;) {
    const voters = (await surveyMembers(node)).filter(({ isWitness }) => !isWitness);
    const activations = voters.map((voter) => activationOf(voter, selected, node));
    const hasTime = node.clock.now() + surveyIntervalMs + 2 * surveyMs < deadline;
    if (!hasTime || activations.every(({ state }) => state !== "loading") || !(await isWanted())) return activations;
    await sleep(node.clock, surveyIntervalMs);
  }
}

function activationOf(
  { name, condition }: SurveyedMember,
  { hash, machines }: SelectedCode,
  node: ConditionContext,
): Activation {
  if (condition?.deployment === undefined) return { node: name, state: "unreachable" };
  const { deployment } = condition;
  if (deployment.failedHash === hash) return { node: name, state: "failed", problem: deployment.problem };
  if (deployment.hash !== hash) return { node: name, state: "loading" };
  const problem = hash === "" ? describeFileDifference(condition, machines, node) : undefined;
  return problem === undefined ? { node: name, state: "active" } : { node: name, state: "failed", problem };
}

/** Each voter has files of its own, and only those of this node were checked. */
function describeFileDifference(
  voter: NodeCondition,
  checked: readonly MachineVersion[],
  node: ConditionContext,
): string | undefined {
  const isComparable = voter.fingerprintMethod === conditionOf(node).fingerprintMethod;
  for (const { name, version, fingerprint } of checked) {
    const loaded = voter.machines.find((each) => each.name === name);
    if (loaded === undefined) return `its files lack state machine ${name}`;
    if (loaded.version !== version)
      return `its files have version ${loaded.version} of state machine ${name}, not ${version}`;
    if (isComparable && loaded.fingerprint !== fingerprint)
      return `its files have other code for state machine ${name} than those of ${node.name}`;
  }
  return undefined;
}

async function surveyMembers(node: ConditionContext): Promise<readonly SurveyedMember[]> {
  const { configuration, store: self } = node.replica().status();
  const reports = await runSurvey(node, { timeoutMs: surveyMs, condition: "latest" });
  return (configuration === undefined ? [] : membersOf(configuration)).map(({ node: name, role, store }) => ({
    name,
    isWitness: role === "witness",
    // A node that stalls during a survey omits its report.
    condition: store === self ? conditionOf(node) : reports.find(({ observer }) => observer === store)?.condition,
  }));
}
