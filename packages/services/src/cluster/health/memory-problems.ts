import type { ReplicaStatus } from "@quorate/replica";
import type { HeapUsage } from "../../store/base/heap-budget.ts";
import type { HealthProblem } from "./model.ts";

const warningShare = 0.8;

/** Warns of the uses of the heap that approach their limits. A restart would not help, so the node stays healthy. */
export function findMemoryProblems(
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
