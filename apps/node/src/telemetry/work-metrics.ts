import { type Services, replacementCounts, waitingAges } from "@quorate/services/internal";
import type { MetricRegistry, Sample } from "./registry.ts";

/** The sources of the metrics about alarms, messages, effects and failures. */
export type WorkSources = Pick<Services, "workCounters" | "failureIndex" | "effects" | "alarms">;

/** Adds the metrics about alarms, messages, effects and failures. Without sources, they have no samples. */
export function addWorkMetrics(registry: MetricRegistry, sources: WorkSources | undefined): void {
  const createCollector =
    <Reading>(read: (given: WorkSources) => Reading) =>
    () =>
      sources === undefined ? [] : read(sources);
  addAlarmMetrics(registry, sources);
  registry.addScrapedCounter(
    "quorate_machine_messages_delivered_total",
    "Messages between state machine instances that this node delivered",
    createCollector(({ workCounters }) => workCounters.messagesDelivered),
  );
  registry.addGauge(
    "quorate_machine_messages_pending",
    "Undelivered messages in this node's store",
    createCollector(({ workCounters }) => workCounters.messagesPending),
  );
  registry.addScrapedCounter(
    "quorate_machine_effect_attempts_total",
    "Attempts of effects whose end this node recorded; the outcome is done, retried or timeout if another attempt follows, or failed",
    createCollector(({ workCounters }) => samplesOf("outcome", workCounters.effects)),
    ["outcome"],
  );
  registry.addGauge(
    "quorate_machine_effects_pending",
    "Effects in this node's store that are waiting or running",
    createCollector(({ workCounters }) => workCounters.effectsPending),
  );
  registry.addGauge(
    "quorate_machine_effect_wait_seconds",
    "How long the oldest due effect in this node's store has waited to start; it waits for a worker or for its limit",
    createCollector(async ({ effects }) =>
      (await waitingAges(effects)).map(
        ({ machine, type, waitsFor, ageMs }): Sample => [{ machine, type, waits_for: waitsFor }, ageMs / 1_000],
      ),
    ),
    ["machine", "type", "waits_for"],
  );
  registry.addGauge(
    "quorate_machine_effect_replacements",
    "The most consecutive times that a pending effect in this node's store was replaced before it finished",
    createCollector(async ({ effects }) =>
      (await replacementCounts(effects)).map(({ count, ...labels }): Sample => [labels, count]),
    ),
    ["machine", "type"],
  );
  registry.addScrapedCounter(
    "quorate_machine_failures_total",
    "Failures that this node recorded; the kind is alarm, message or effect",
    createCollector(({ workCounters }) => samplesOf("kind", workCounters.failures)),
    ["kind"],
  );
  registry.addGauge(
    "quorate_machine_failures_stored",
    "Failures in this node's store that remain until they are retried or discarded",
    createCollector(({ failureIndex: { counts, expiring } }) =>
      samplesOf("kind", { ...counts, alarm: counts.alarm - expiring }),
    ),
    ["kind"],
  );
  registry.addGauge(
    "quorate_machine_failures_expiring",
    "Failures in this node's store of alarms whose transition called reject; they expire after 24 hours",
    createCollector(({ failureIndex }) => failureIndex.expiring),
  );
}

function addAlarmMetrics(registry: MetricRegistry, sources: WorkSources | undefined): void {
  registry.addGauge(
    "quorate_machine_alarm_lateness_seconds",
    "How long the earliest alarm of a machine in this node's store has been due without firing",
    () => Array.from(sources?.alarms.latenessMs() ?? [], ([machine, ms]): Sample => [{ machine }, ms / 1_000]),
    ["machine"],
  );
}

function samplesOf(label: string, counts: Readonly<Record<string, number>>): readonly Sample[] {
  return Object.entries(counts).map(([value, count]) => [{ [label]: value }, count]);
}
