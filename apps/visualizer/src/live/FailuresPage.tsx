import { Fragment, type JSX } from "preact";
import { Button, Panel, Select } from "../ui/controls.tsx";
import { consoleHash } from "../ui/routes.ts";
import { Outcome, busyReason, newActionSignal, useAction } from "./actions.tsx";
import { InstanceLink, RelativeTime } from "./details.tsx";
import { FailuresPanel } from "./FailuresPanel.tsx";
import { labels } from "./labels.ts";
import { Cell, Pager, Problem, Table, formatFilterValue } from "./list-controls.tsx";
import { type Condition, type ListedInstance, fetchByCondition } from "./machine-api.ts";
import { mayOnInstance } from "./permissions.ts";
import { browserHost } from "./polling.ts";
import { retryAllEffects } from "./retry-all.ts";
import { usePolledPage } from "./use-polled.ts";

const text = labels.conditions;
const limit = 10;

interface Scope {
  readonly base: string;
  /** Empty selects all machines. */
  readonly machine: string;
}

/** The failures, and the instances that are retrying, paused or finished. */
export function FailuresPage({ machines, ...scope }: Scope & { readonly machines: readonly string[] }): JSX.Element {
  return (
    <>
      <div class="live-wide">
        <Select
          label={labels.instances.machine}
          value={scope.machine}
          values={[...new Set(["", ...machines, scope.machine])]}
          textOf={formatFilterValue}
          onValue={(machine) => location.replace(consoleHash("failures", machine))}
        />
      </div>
      <Fragment key={scope.machine}>
        <ConditionPanel {...scope} condition="retrying" />
        <FailuresPanel {...scope} />
        <ConditionPanel {...scope} condition="paused" />
        <ConditionPanel {...scope} condition="finished" />
      </Fragment>
    </>
  );
}

function ConditionPanel({
  base,
  machine,
  condition,
}: Scope & { readonly condition: Exclude<Condition, "failed"> }): JSX.Element {
  const query = { condition, machine, limit };
  const {
    value: page,
    problem,
    isStale,
    refresh,
    cursors,
    setCursors,
  } = usePolledPage(condition, base, query, fetchByCondition);
  const { title, none, time } = text[condition];
  const isRetrying = condition === "retrying";
  const hasPages = cursors.length > 0 || page?.next !== undefined;
  const columns = [labels.failures.instance, ...(isRetrying ? [text.effect, text.error] : []), ...(time ? [time] : [])];
  const { outcome, run } = useAction(refresh);
  const { label, request, done } = text.retryAll;
  const retryAll = isRetrying && page?.items.some((item) => mayOnInstance("admin", item.machine, item.id)) === true && (
    <Button
      label={label}
      reason={busyReason()}
      onPress={() => void run(request, () => retryAllEffects(base, machine, newActionSignal), done)}
    />
  );
  return (
    <Panel label={title} head={retryAll} class={isRetrying ? "live-panel live-wide" : "live-panel"}>
      <Outcome outcome={outcome} />
      <Problem problem={problem} isStale={isStale} />
      {page === undefined && problem === undefined && <p class="live-note">{labels.pages.loading}</p>}
      {page?.items.length === 0 && <p>{hasPages ? labels.pages.empty : none}</p>}
      {page !== undefined && page.items.length > 0 && (
        <Table label={title} class={`live-${condition}`} columns={columns}>
          {page.items.map((item) => (
            <tr role="row" key={`${item.machine}/${item.id}`}>
              <th scope="row" role="rowheader" class="mono">
                <InstanceLink machine={item.machine} id={item.id} />
              </th>
              {isRetrying && <RetryCells {...item} />}
              {condition === "paused" && item.atMs !== undefined && (
                <Cell name={text.paused.time}>
                  <RelativeTime atMs={item.atMs} isPast />
                </Cell>
              )}
            </tr>
          ))}
        </Table>
      )}
      {hasPages && <Pager cursors={cursors} next={page?.next} onCursors={setCursors} />}
    </Panel>
  );
}

function RetryCells({ effect, error, cause, atMs }: ListedInstance): JSX.Element {
  return (
    <>
      <Cell name={text.effect} class="mono">
        {effect}
      </Cell>
      <Cell name={text.error} class="live-long">
        {error}
        {cause !== undefined && <small>{labels.causedBy(cause)}</small>}
      </Cell>
      <Cell name={text.retrying.time} class="live-long">
        {atMs === undefined ? text.running : atMs > browserHost.now() ? <RelativeTime atMs={atMs} /> : text.due}
      </Cell>
    </>
  );
}
