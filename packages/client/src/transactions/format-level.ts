import { services } from "@quorate/protos/calls";
import type { Runner } from "../operations/runner.ts";

/** How often a client asks again while the level is too low. */
const refreshMs = 5_000;

const knownLevels = new WeakMap<Runner, { level: number; readonly askedAt: number }>();

/**
 * Whether the cluster is known to have a format level, so that all its nodes support that level's features. If not, it
 * asks in the background, for later calls.
 */
export function hasFormatLevel(runner: Runner, level: number): boolean {
  const [known, now] = [knownLevels.get(runner), runner.platform.now()];
  if (known !== undefined && (known.level >= level || now - known.askedAt < refreshMs)) return known.level >= level;
  const next = { level: 0, askedAt: now };
  knownLevels.set(runner, next);
  runner.runUnary("status", "read", services.Maintenance.Status, {}, { timeoutMs: refreshMs }).then(
    (status) => (next.level = Number(status.level)),
    () => undefined,
  );
  return false;
}
