import { membersOf } from "@quorate/membership";
import { sleep } from "@quorate/primitives";
import type { MachineVersion } from "../actors/transitions/machine-code.ts";
import type { ConditionContext, DeploymentCondition } from "../cluster/health/condition.ts";
import { runSurvey } from "../cluster/health/survey.ts";
import { notAllowedError, unprotectedError } from "./follower.ts";

const surveyMs = 1_000;
const surveyIntervalMs = 100;

/** The progress of one voter after a deployment was committed. */
export interface Activation {
  readonly node: string;
  readonly state: "active" | "loading" | "failed" | "unreachable";
  readonly problem?: string | undefined;
}

interface SurveyedMember {
  readonly name: string;
  readonly isWitness: boolean;
  /** Undefined if the member did not respond. */
  readonly condition: DeploymentCondition | undefined;
}

/** Throws if a reachable member would refuse deployed code, or would let anyone deploy it. */
export async function requireWillingMembers(node: ConditionContext, isAuthEnabled: boolean): Promise<void> {
  const members = await surveyMembers(node);
  const unwilling = members.filter(({ isWitness, condition }) => !isWitness && condition?.isAllowed === false);
  if (unwilling.length > 0) throw notAllowedError(unwilling.map(({ name }) => name));
  for (const { name, condition } of members) {
    if (!isAuthEnabled && condition?.exposedBy !== undefined) throw unprotectedError(name, condition.exposedBy);
  }
}

/** The machines that any reachable member runs. */
export async function listRunningMachines(node: ConditionContext): Promise<readonly MachineVersion[]> {
  const reports = await runSurvey(node, { timeoutMs: surveyMs, condition: "latest" });
  return [...node.code.machines.values(), ...reports.flatMap(({ condition }) => condition?.machines ?? [])];
}

/** Waits until no reachable voter is still loading this deployment, while `isWanted` holds and the deadline allows. */
export async function waitForActivation(
  node: ConditionContext,
  hash: string,
  deadline: number,
  isWanted: () => Promise<boolean>,
): Promise<readonly Activation[]> {
  for (;;) {
    const voters = (await surveyMembers(node)).filter(({ isWitness }) => !isWitness);
    const activations = voters.map(({ name, condition }): Activation => {
      if (condition === undefined) return { node: name, state: "unreachable" };
      if (condition.failedHash === hash) return { node: name, state: "failed", problem: condition.problem };
      return { node: name, state: condition.hash === hash ? "active" : "loading" };
    });
    const hasTime = node.clock.now() + surveyIntervalMs + 2 * surveyMs < deadline;
    if (!hasTime || activations.every(({ state }) => state !== "loading") || !(await isWanted())) return activations;
    await sleep(node.clock, surveyIntervalMs);
  }
}

async function surveyMembers(node: ConditionContext): Promise<readonly SurveyedMember[]> {
  const { configuration, store: self } = node.replica().status();
  const reports = await runSurvey(node, { timeoutMs: surveyMs, condition: "latest" });
  return (configuration === undefined ? [] : membersOf(configuration)).map(({ node: name, role, store }) => ({
    name,
    isWitness: role === "witness",
    // A node that stalls during a survey omits its report.
    condition:
      store === self
        ? node.deployment?.condition()
        : reports.find(({ observer }) => observer === store)?.condition?.deployment,
  }));
}
