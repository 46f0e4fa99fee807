import type { JSX } from "preact";
import { Panel } from "../ui/controls.tsx";
import { InstanceLink } from "./details.tsx";
import { formatElapsed, formatQuantity } from "./format.ts";
import { labels } from "./labels.ts";
import { Cell, Problem, Table } from "./list-controls.tsx";
import type { Backlog } from "./overview-api.ts";
import type { Polled } from "./use-polled.ts";
import { describeLimit } from "./work-text.ts";

const text = labels.backlog;

/** The effects that wait to start, with their limits. */
export function BacklogPanel({ value, problem, isStale }: Polled<Backlog>): JSX.Element {
  return (
    <Panel label={text.title} class="live-panel">
      <p class="live-note">{text.subtitle}</p>
      <Problem problem={problem} isStale={isStale} />
      {value?.effects.length === 0 && <p>{text.none}</p>}
      {value !== undefined && value.effects.length > 0 && (
        <Table label={text.title} columns={[text.effect, text.waiting, text.longest, text.limit]}>
          {value.effects.map(({ machine, type, instances, oldestId, waitMs, isLimited, limit }, index) => (
            <tr role="row" key={index}>
              <th scope="row" role="rowheader" class="mono">
                {machine}: {type}
              </th>
              <Cell name={text.waiting}>{formatQuantity(instances)}</Cell>
              <Cell name={text.longest} class="live-long">
                {formatElapsed(waitMs)} {text.waitsFor(isLimited)}
                <small>
                  <InstanceLink machine={machine} id={oldestId} />
                </small>
              </Cell>
              <Cell name={text.limit} class="live-long">
                {limit === undefined ? text.noLimit : describeLimit(limit)}
              </Cell>
            </tr>
          ))}
        </Table>
      )}
    </Panel>
  );
}
