import type { ReplicaEvent } from "@quorate/replica";
import type { Situation } from "./watching/situations.ts";
import type { Trace } from "./trace.ts";

/** Records a replica's event in the trace, along with any coverage point that it reaches. */
export function traceReplicaEvent(
  event: ReplicaEvent,
  node: { readonly name: string },
  trace: Trace,
  watch: { reach(situation: Situation): void },
): void {
  switch (event.kind) {
    case "operation": {
      const { operation, outcome, rounds } = event;
      trace.note("settled", node.name, rounds, () => `${operation} ${outcome} after ${rounds} rounds`);
      if (rounds > 1) watch.reach("an operation took more than one round");
      if (outcome === "unknown") watch.reach("an operation ended unknown");
      if (outcome === "not-applied") watch.reach("an operation ended not applied");
      return;
    }
    case "forwarded": {
      const { end, operations } = event;
      trace.note("forwarded", node.name, operations, () => `${operations} operations: ${end}`);
      if (operations > 1) watch.reach("several operations were forwarded together");
      return watch.reach(forwardOutcomeSituations[end]);
    }
    case "conflict":
      trace.note("conflict", node.name, event.highest.counter, () => event.phase);
      return watch.reach(
        event.phase === "prepare" ? "a prepare met a higher promise" : "an accept met a higher promise",
      );
    case "adopted":
      return trace.note("adopted", node.name, event.epoch, () => `epoch ${event.epoch}${event.joint ? ", joint" : ""}`);
    case "retired":
      trace.note("retired", node.name, 0, () => event.reason);
      return watch.reach(event.reason === "removed" ? "a member was removed" : "a joiner was refused");
    case "change":
      trace.note("change", node.name, event.detail.length, () => event.detail);
      return recordChangeCoverage(event.detail, watch);
    case "fatal":
      return trace.note("fatal", node.name, 0, () => event.error.message);
    case "absurd-counter":
      return trace.note("absurd-counter", node.name, event.counter, () => String(event.counter));
    case "unfit-link":
      return trace.note("unfit-link", node.name, event.epoch, () => event.detail);
    default:
  }
}

const forwardOutcomeSituations = {
  chosen: "an operation was forwarded and chosen",
  declined: "forwarded operations were declined",
  late: "the owner of a key did not answer",
} as const;

function recordChangeCoverage(detail: string, watch: { reach(situation: Situation): void }): void {
  if (detail.startsWith("abandoning the backup snapshot")) watch.reach("a cut was given up");
  if (detail.startsWith("taking over")) watch.reach("a watcher took a change over");
  if (detail.startsWith("finished the membership change")) watch.reach("a watcher finished a change");
  if (detail.startsWith("takeover ended: the membership change was aborted")) {
    watch.reach("a joint phase was aborted by a watcher");
  }
}
