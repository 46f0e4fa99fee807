import type { ReplicaStatus } from "@quorate/replica";
import { ServiceError } from "../../store/base/error.ts";
import type { HeapBudget, HeapUsage } from "../../store/admission/heap.ts";
import type { TaskErrors } from "../../store/base/task-errors.ts";
import type { LocalRole } from "../directory/local-role.ts";
import { type ClusterContext, currentMembership } from "../header.ts";
import { type ConditionContext, conditionOf } from "./condition.ts";
import { type Health, type HealthProblem, assessHealth } from "./model.ts";
import { type ReadinessContext, checkReady, readyMsMax } from "./readiness.ts";
import type { Surveyor } from "./surveyor.ts";

/** The sources of the health model. */
export interface HealthContext extends ClusterContext, ConditionContext {
  readonly role?: NonNullable<ClusterContext["role"]> & Pick<LocalRole, "lostVoters">;
  readonly surveyor: Surveyor;
  readonly heap: HeapBudget;
  readonly taskErrors: TaskErrors;
  readonly clockRecovery: { readonly delayedCount: number };
}

type CheckContext = HealthContext & ReadinessContext & { readonly health: { readonly stopped: boolean } };

/** Returns the health as of the latest survey, without I/O. */
export function currentHealth(node: HealthContext): Health {
  const status = node.replica().status();
  const health = assessHealth({
    name: node.name,
    status,
    members: currentMembership(node).members,
    condition: conditionOf(node),
    disconnected: node.host.unreached(),
    reports: node.surveyor.reports,
    lostVoters: node.role?.lostVoters ?? [],
  });
  const local = [
    ...findIncompatibleMembers(node),
    ...findMemoryProblems(status, node.heap.usages),
    ...findTaskProblems(node),
    ...findAlarmProblems(node),
  ];
  return { ...health, problems: [...health.problems, ...local] };
}

/** Such a member is also reported as unreachable, which decides whether this node is unhealthy. */
function findIncompatibleMembers(node: HealthContext): readonly HealthProblem[] {
  return currentMembership(node).members.flatMap(({ node: member, address }): HealthProblem[] => {
    const reason = node.host.incompatibilityAt?.(address);
    if (reason === undefined) return [];
    const message = `${node.name} cannot connect to ${member}: ${reason}`;
    return [{ kind: "incompatible", member, message, advice: "run the same release on all members", unhealthy: false }];
  });
}

/** Only the log names the instances, because their IDs are the application's data. */
function findAlarmProblems({ name, clockRecovery }: HealthContext): readonly HealthProblem[] {
  const count = clockRecovery.delayedCount;
  if (count === 0) return [];
  const message = `${name} has alarms that were set at a time that has not come yet, and may fire late (instances: ${count})`;
  const advice = `correct the clocks if they are behind; if they were ahead, find the instances in the log of ${name}, and run a transition that sets each alarm again`;
  return [{ kind: "alarm-delayed", member: name, message, advice, unhealthy: false }];
}

/** The error itself can quote the application's data, so only the log has it. */
function findTaskProblems({ name, taskErrors: { failing } }: HealthContext): readonly HealthProblem[] {
  if (failing.length === 0) return [];
  const message = `${name} could not ${failing.join(" or ")} because of an unexpected error, and keeps trying`;
  const advice = `find the error in the log of ${name}, and report it as a bug`;
  return [{ kind: "task-failing", member: name, message, advice, unhealthy: false }];
}

/**
 * Checks the health now, with a quorum read and a durable write on every member. It takes up to two seconds. `error`
 * is the reason why the node is not ready.
 */
export async function checkHealth(
  node: CheckContext,
  deadline: number,
): Promise<Health & { error: Error | undefined }> {
  const { name, clock, health, surveyor } = node;
  const survey = async (): Promise<void> => {
    if (health.stopped) throw new ServiceError("DRAINING", `${name} is shutting down`);
    if (!(await surveyor.verify(node))) throw new ServiceError("NOT_READY", `${name} stalled during the health check`);
  };
  const results = await Promise.allSettled([survey(), checkReady(node, Math.min(deadline, clock.now() + readyMsMax))]);
  return {
    ...currentHealth(node),
    error: results.find((result) => result.status === "rejected")?.reason as Error | undefined,
  };
}

/** Resolves if this node is ready and healthy. Otherwise rejects with the cause. */
export async function checkFullyHealthy(node: CheckContext, deadline: number): Promise<void> {
  const { error, problems } = await checkHealth(node, deadline);
  if (error !== undefined) throw error;
  const problem = problems.find(({ unhealthy }) => unhealthy);
  if (problem === undefined) return;
  // The error of a sandbox can quote the application's code, and this check needs no credentials.
  const cause =
    problem.kind === "sandbox-failed"
      ? "its sandbox for state machines cannot start; `quorate doctor` shows the cause"
      : `${problem.message}; ${problem.advice}`;
  throw new ServiceError("NOT_READY", `${node.name} is serving, but degraded: ${cause}`);
}

const warningShare = 0.8;

/** Warns of the uses of the heap that approach their limits. A restart would not help, so the node stays healthy. */
function findMemoryProblems(
  { node, watchMemory }: ReplicaStatus,
  others: readonly HeapUsage[],
): readonly HealthProblem[] {
  const watches: HeapUsage[] = watchMemory ? [{ ...watchMemory, use: "watches", advice: "watch fewer keys" }] : [];
  const scarce = [...watches, ...others].filter(
    (each) => each.isRejecting || each.bytes >= warningShare * each.bytesMax,
  );
  if (scarce.length === 0) return [];
  const message = `${node} is low on memory: ${scarce.map(describeUsage).join("; ")}`;
  const nodes = scarce.some((each) => each.isLimitedElsewhere) ? "all voters" : "the node";
  const advice = `${scarce.map((each) => each.advice).join(", ")}, or give ${nodes} more memory`;
  return [{ kind: "memory-low", member: node, message, advice, unhealthy: false }];
}

function describeUsage({ use, bytes, bytesMax, isRejecting, isLimitedElsewhere }: HeapUsage): string {
  const limit = `${isLimitedElsewhere ? "another voter's" : "their"} limit of ${Number((bytesMax / 2 ** 20).toFixed(1))} MiB`;
  if (isRejecting) return `${use} were recently rejected for exceeding ${limit}`;
  return `${use} use ${Math.round((100 * bytes) / bytesMax)}% of ${limit}`;
}
