import type { JSX } from "preact";
import { Panel } from "../ui/controls.tsx";
import { formatQuantity, shortenId, formatTimeOfDay } from "./format.ts";
import type { NodeStatus } from "./node-api.ts";
import { labels } from "./labels.ts";

interface StatusPanelProps {
  readonly status: NodeStatus;
  readonly answeredAtMs: number | undefined;
}

/** Shows the status that the node reports. */
export function StatusPanel({ status, answeredAtMs }: StatusPanelProps): JSX.Element {
  const { clusterId, storeId, stage, epoch, joint, version, machines, collection } = status;
  const facts: readonly (readonly [name: string, value: string, whole?: string])[] = [
    [labels.facts.node, status.name],
    [labels.facts.stage, status.role === "standby" ? labels.facts.standby : (labels.stages[stage] ?? stage)],
    [labels.facts.role, status.role ?? labels.facts.none],
    [labels.facts.zone, status.zone ?? labels.facts.none],
    [labels.facts.tolerated, String(status.failuresTolerated ?? labels.facts.unknown)],
    [labels.facts.epoch, labels.facts.epochOf(epoch, joint)],
    [labels.facts.registers, formatQuantity(status.registers)],
    [labels.facts.pending, formatQuantity(status.pendingOperations)],
    [labels.facts.held, formatQuantity(status.held)],
    [labels.facts.alarms, formatQuantity(status.alarms)],
    [labels.facts.batch, formatQuantity(status.durableSequence)],
    [labels.facts.deleted, formatQuantity(collection.waiting)],
    [labels.facts.collected, formatQuantity(collection.collected)],
    [labels.facts.machines, machines.length === 0 ? labels.facts.none : machines.join(", ")],
    [labels.facts.cluster, clusterId === null ? labels.facts.none : shortenId(clusterId), clusterId ?? ""],
    [labels.facts.store, shortenId(storeId), storeId],
    [labels.facts.version, version],
    [labels.facts.answered, answeredAtMs === undefined ? labels.facts.none : formatTimeOfDay(answeredAtMs)],
  ];
  return (
    <Panel label={labels.facts.title} class="live-panel">
      <dl class="live-facts">
        {facts.map(([name, value, fullValue]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd title={fullValue}>{value}</dd>
          </div>
        ))}
      </dl>
      {collection.waiting > 0 && collection.blockedBy.length > 0 && (
        <p class="live-warn">{labels.blockedBy(collection.blockedBy.join(", "))}</p>
      )}
    </Panel>
  );
}
