import { type Services, replacementCounts, waitingAges } from "@quorate/services/internal";
import type { MetricRegistry, Sample } from "./registry.ts";

/** Adds the metrics about alarms, messages, effects and failures. */
export function addWorkMetrics(
  registry: MetricRegistry,
  { workCounters, failureIndex, effects, alarms }: Services,
): void {
  registry.addGauge(
    "quorate_machine_alarm_lateness_seconds",
    "How long the earliest alarm of a machine in this node's store has been due without firing",
    () => Array.from(alarms.latenessMs(), ([machine, ms]): Sample => [{ machine }, ms / 1_000]),
    ["machine"],
  );
  registry.addScrapedCounter(
    "quorate_machine_messages_delivered_total",
    "Messages between state machine instances that this node delivered",
    () => workCounters.messagesDelivered,
  );
  registry.addGauge("quorate_machine_messages_pending", "Undelivered messages in this node's store", () =>
    workCounters.countMessages(),
  );
  registry.addScrapedCounter(
    "quorate_machine_effect_attempts_total",
    "Attempts of effects whose end this node recorded; the outcome is done, retried or timeout if another attempt follows, or failed",
    () => samplesOf("outcome", workCounters.effects),
    ["outcome"],
  );
  registry.addGauge("quorate_machine_effects_pending", "Effects in this node's store that are waiting or running", () =>
    workCounters.countEffects(),
  );
  registry.addGauge(
    "quorate_machine_effect_wait_seconds",
    "How long the oldest due effect in this node's store has waited to start; it waits for a worker or for its limit",
    async () =>
      (await waitingAges(effects)).map(
        ({ machine, type, waitsFor, ageMs }): Sample => [{ machine, type, waits_for: waitsFor }, ageMs / 1_000],
      ),
    ["machine", "type", "waits_for"],
  );
  registry.addGauge(
    "quorate_machine_effect_replacements",
    "The most consecutive times that a pending effect in this node's store was replaced before it finished",
    async () => (await replacementCounts(effects)).map(({ count, ...labels }): Sample => [labels, count]),
    ["machine", "type"],
  );
  registry.addScrapedCounter(
    "quorate_machine_failures_total",
    "Failures that this node recorded; the kind is alarm, message or effect",
    () => samplesOf("kind", workCounters.failures),
    ["kind"],
  );
  registry.addGauge(
    "quorate_machine_failures_stored",
    "Failures in this node's store that remain until they are retried or discarded",
    () => samplesOf("kind", { ...failureIndex.counts, alarm: failureIndex.counts.alarm - failureIndex.expiring }),
    ["kind"],
  );
  registry.addGauge(
    "quorate_machine_failures_expiring",
    "Failures in this node's store of alarms whose transition called reject; they expire after 24 hours",
    () => failureIndex.expiring,
  );
}

function samplesOf(label: string, counts: Readonly<Record<string, number>>): readonly Sample[] {
  return Object.entries(counts).map(([value, count]) => [{ [label]: value }, count]);
}
