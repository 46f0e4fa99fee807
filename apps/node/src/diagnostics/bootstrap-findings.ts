import type { NodeStatus } from "@quorate/client";
import type { Finding } from "./finding.ts";

/** Matches the readiness error of a node that knows why its initial cluster has not formed. */
const bootstrapProblem = /the cluster has not formed: (?<found>.+?); (?<todo>.+)$/s;

/**
 * Reports why an initial cluster has not formed. Returns nothing once any node is a member, because the remedies for a
 * running cluster apply from then on.
 */
export function diagnoseBootstrap(statuses: readonly NodeStatus[]): readonly Finding[] {
  if (statuses.some(({ stage }) => stage === "member")) return [];
  const byStore = new Map(statuses.map((status) => [status.storeId, status]));
  const problems = [...byStore.values()].flatMap(({ member, health }): Finding[] => {
    const { found, todo } = bootstrapProblem.exec(health?.notReady?.message ?? "")?.groups ?? {};
    return found && todo ? [{ urgency: "must", about: member, check: "bootstrap", found, todo }] : [];
  });
  if (problems.length > 0 || statuses.some(({ stage, role }) => stage !== "blank" || role !== undefined))
    return problems;
  const todo =
    "its log says what it is waiting for: start all initial members, correct the initial member list and restart it, " +
    "or add it to a running cluster";
  const found = "the node has not joined a cluster yet";
  const names = [...byStore.values()].map(({ member }) => member);
  return names.map((about) => ({ urgency: "must", about, check: "bootstrap", found, todo }));
}
