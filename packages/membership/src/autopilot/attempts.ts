import { backoffMs } from "@quorate/primitives";
import { type Configuration, type NodeId, findMember } from "../configuration.ts";
import type { AutopilotAttempt, AutopilotView } from "./types.ts";

const backoffMsMax = 15 * 60_000;

/**
 * A membership change started by autopilot counts as failed if it has not reached its joint configuration within this
 * time. Its initial probes take at most 5 s.
 */
const startMsMax = 15_000;

/**
 * Derives the outcome of an autopilot membership change from the current configuration, because its coordinator may
 * have crashed or been removed before it could record one.
 */
export function attemptOutcomeOf(
  { action: { add, remove }, epoch }: AutopilotAttempt,
  configuration: Configuration,
  ageMs: number,
): AutopilotAttempt["outcome"] {
  if (configuration.kind === "joint" || configuration.epoch < epoch) return "running";
  const isAdded = add === undefined || findMember(configuration, add.store) !== undefined;
  const isRemoved = remove === undefined || findMember(configuration, remove.store) === undefined;
  if (isAdded && isRemoved) return "done";
  return (configuration.since ?? 0) > epoch || ageMs > startMsMax ? "failed" : "running";
}

/** Returns how long a standby must wait after failed promotions. The backoff doubles with each consecutive failure (G6). */
export function candidateBackoffMs({ attempts, settings }: AutopilotView, node: NodeId): number {
  const nodeAttempts = attempts.filter(({ action }) => action.add?.node === node);
  return remainingBackoffMs(nodeAttempts, Math.min(settings.replaceAfterMs, 10_000));
}

/**
 * Returns how long autopilot must wait before any membership change after consecutive failures, because their cause may
 * not be the standby.
 */
export function clusterBackoffMs({ attempts }: AutopilotView): number {
  return remainingBackoffMs(attempts, 250);
}

function remainingBackoffMs(attempts: AutopilotView["attempts"], firstMs: number): number {
  const failures = attempts.length - 1 - attempts.findLastIndex(({ outcome }) => outcome !== "failed");
  const last = attempts.at(-1);
  if (last === undefined || failures === 0) return 0;
  return Math.max(0, backoffMs(firstMs, failures - 1, backoffMsMax) - last.ageMs);
}
