import { type HealthContext, currentHealth } from "./checks.ts";
import type { LoadContext, LoadReport } from "./load-report.ts";
import type { HealthProblem } from "./model.ts";

/** The interval of the background health survey (R38). */
const intervalMs = 3_000;
/** While there is a problem, surveys are more frequent, so that its end is seen soon. */
const degradedIntervalMs = 500;

/** The components that detect these problems log them. */
const loggedElsewhere: readonly HealthProblem["kind"][] = [
  "disk-full",
  "suspended",
  "catching-up",
  "unreachable",
  "incompatible",
  "task-failing",
  "alarm-delayed",
];

/** A node sees the end of these problems without a survey. */
const localKinds: readonly HealthProblem["kind"][] = ["memory-low", "task-failing", "alarm-delayed"];

/**
 * Keeps the health of a node current, and logs its problems. Its durable writes are what reveals a hung disk in an idle
 * cluster, also to autopilot and failover.
 */
export function monitorHealth(
  node: HealthContext & LoadContext & { readonly loadReport: LoadReport },
  stop: AbortSignal,
): void {
  if (stop.aborted) return;
  const { clock, log, surveyor } = node;
  const logChanges = createProblemLog(log);
  let delayMs = intervalMs;
  const run = async (): Promise<void> => {
    node.loadReport.sample(node);
    await surveyor
      .update(node, delayMs / 2)
      .catch((error: unknown) => log.debug({ err: error }, "health survey failed"));
    if (stop.aborted) return;
    const { problems } = currentHealth(node);
    // A standby has no peer connections whose loss would be logged.
    const isStandby = node.role?.current === "standby";
    logChanges(problems.filter(({ kind }) => !loggedElsewhere.includes(kind) || (isStandby && kind === "unreachable")));
    delayMs = problems.some(({ kind }) => !localKinds.includes(kind)) ? degradedIntervalMs : intervalMs;
    cancel = clock.after(delayMs, () => void run());
  };
  let cancel = clock.after(intervalMs, () => void run());
  stop.addEventListener("abort", () => cancel(), { once: true });
}

/** Reloads and restarts cause brief problems, so one is logged only when this many surveys in a row have found it. */
const surveysUntilLogged = 4;

function createProblemLog(log: HealthContext["log"]): (problems: readonly HealthProblem[]) => void {
  let counts = new Map<string, number>();
  return (problems) => {
    const previous = counts;
    counts = new Map();
    for (const { kind, member, message, advice } of problems) {
      const key = member === "" ? kind : `${kind} on ${member}`;
      counts.set(key, (previous.get(key) ?? 0) + 1);
      if (counts.get(key) === surveysUntilLogged) log.warn({ problem: kind }, `${message}; ${advice}`);
    }
    for (const [key, count] of previous) {
      if (count >= surveysUntilLogged && !counts.has(key)) log.info(`the health problem ${key} has ended`);
    }
  };
}
