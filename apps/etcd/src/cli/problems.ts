import type { GatewayProblem, MetricRegistry } from "@quorate/node/internal";
import { messageOf } from "@quorate/primitives";
import type { Logger } from "pino";
import type { Counter } from "prom-client";
import type { Gateway } from "../gateway/api.ts";
import { type MemoryBudget, findMemoryShortage } from "./memory-budget.ts";

const warningIntervalMs = 5_000;
/** A task that keeps failing for this long requires action. The same time without a failure ends the series. */
const persistentMs = 10_000;
const retentionMs = 60_000;
const messageLengthMax = 500;
const quotaWarningRatio = 0.9;
const spaceAdvice = "delete keys and compact, or add memory and raise --quota-backend-bytes if it is set";

interface FailureSeries {
  readonly firstAt: number;
  readonly lastAt: number;
  readonly loggedAt: number;
  readonly message: string;
}

/** Counts and logs the failures of a gateway's background tasks, and keeps the recent ones for `quorate doctor`. */
export class TaskFailures {
  readonly #log: Pick<Logger, "warn">;
  readonly #counter: Counter<"task">;
  /** By task. The set of tasks is fixed. */
  readonly #series = new Map<string, FailureSeries>();

  constructor(log: Pick<Logger, "warn">, registry: MetricRegistry) {
    this.#log = log;
    this.#counter = registry.addCounter(
      "quorate_etcd_background_failures_total",
      "Failed attempts of background tasks.",
      ["task"],
    );
  }

  /** Logs only some failures, because tasks are retried several times a second. */
  record(task: string, error: unknown): void {
    this.#counter.inc({ task });
    const [now, message, previous] = [performance.now(), messageOf(error), this.#series.get(task)];
    const isQuiet = previous !== undefined && now - previous.loggedAt < warningIntervalMs;
    if (!isQuiet) this.#log.warn({ task }, message);
    const firstAt = previous !== undefined && now - previous.lastAt < persistentMs ? previous.firstAt : now;
    this.#series.set(task, { firstAt, lastAt: now, loggedAt: isQuiet ? previous.loggedAt : now, message });
  }

  get problems(): readonly GatewayProblem[] {
    return [...this.#series].flatMap(([task, { firstAt, lastAt, message }]): GatewayProblem | [] => {
      const ageMs = performance.now() - lastAt;
      // A report can only be stored after these two tasks have succeeded.
      if (ageMs >= retentionMs || task === "open" || task === "register") return [];
      const persists = ageMs < persistentMs && lastAt - firstAt >= persistentMs;
      return {
        urgency: persists ? "must" : "note",
        found: `the task "${task}" ${persists ? "keeps failing" : "failed recently"}: ${message.slice(0, messageLengthMax)}`,
        todo:
          task === "forward"
            ? "check that the gateways reach each other's --advertise-client-urls, and trust each other's certificates"
            : "see the log of the gateway",
      };
    });
  }
}

/** Checks a gateway's alarms, quota and memory, without a request to the cluster. It is undefined while it opens. */
export async function findResourceProblems(
  gateway: Gateway | undefined,
  budget: MemoryBudget,
): Promise<readonly GatewayProblem[]> {
  const { sizeBytes = 0, quotaBytes = 0 } = gateway?.metrics ?? {};
  const problems: GatewayProblem[] = [];
  const alarm = await gateway?.checkHealth({ serializable: true, needsSpace: true });
  if (alarm !== undefined) {
    const todo = `if the namespace is full, ${spaceAdvice}; then run \`etcdctl alarm disarm\``;
    problems.push({ urgency: "must", found: `${alarm} is active`, todo });
  } else if (sizeBytes > quotaWarningRatio * quotaBytes) {
    const found = `the namespace uses ${sizeBytes} bytes of its quota of ${quotaBytes}`;
    problems.push({ urgency: "note", found, todo: spaceAdvice });
  }
  const shortage = findMemoryShortage(budget);
  if (shortage !== undefined) problems.push({ urgency: "must", found: shortage, todo: "add memory, and restart it" });
  else if (sizeBytes > budget.capacityBytes) {
    const found = `the namespace uses ${sizeBytes} bytes, but only ${budget.capacityBytes} fit in memory under full load`;
    problems.push({ urgency: "note", found, todo: "add memory, and restart it" });
  }
  return problems;
}
