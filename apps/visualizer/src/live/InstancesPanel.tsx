import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { Panel, Select } from "../ui/controls.tsx";
import { formatJson } from "./format.ts";
import { type ConsoleRoute, consoleHash, replaceHash } from "../ui/routes.ts";
import { Cell, Pager, PrefixField, Problem, Table } from "./list-controls.tsx";
import { type Instance, fetchInstances } from "./machine-api.ts";
import { useHistoryState } from "./use-history-state.ts";
import { usePolledPage } from "./use-polled.ts";
import { labels } from "./labels.ts";

const text = labels.instances;
const limits = [10, 25, 100];
const summaryLengthMax = 160;

interface InstancesPanelProps {
  readonly base: string;
  readonly route: ConsoleRoute;
  readonly machines: readonly string[];
}

/** A paginated list of the instances of one machine. It polls one page. */
export function InstancesPanel({ base, route, machines }: InstancesPanelProps): JSX.Element {
  const requested = { machine: route.machine || (machines[0] ?? ""), prefix: route.id };
  const [filter, setFilter] = useState(requested);
  const [limit, setLimit] = useHistoryState("instances limit", 10);
  const query = { ...filter, limit };
  const {
    value: page,
    problem,
    isStale,
    cursors,
    setCursors,
  } = usePolledPage("instances", base, query, fetchInstances);
  useLayoutEffect(() => setFilter(requested), [route]);
  const updateFilter = (changes: Partial<typeof filter>): void => {
    const next = { ...filter, ...changes };
    setFilter(next);
    setCursors([]);
    replaceHash(consoleHash("machines", next.machine, next.prefix));
  };
  const { machine, prefix } = filter;
  return (
    <Panel label={text.title} class="live-panel live-wide">
      <form class="live-query" onSubmit={(event) => event.preventDefault()}>
        {/* The selected machine stays in the list if a reload removes it. */}
        <Select
          label={text.machine}
          value={machine}
          values={[...new Set([...machines, machine])]}
          onValue={(value) => updateFilter({ machine: value })}
        />
        <PrefixField label={text.prefix} value={prefix} onValue={(value) => updateFilter({ prefix: value })} />
        <Select
          label={labels.pages.limit}
          value={limit}
          values={limits}
          onValue={(value) => {
            setLimit(value);
            setCursors([]);
          }}
        />
        {/* A finished instance is not in the list. */}
        {prefix !== "" && <a href={consoleHash("instance", machine, prefix)}>{text.open}</a>}
      </form>
      <Problem problem={problem} isStale={isStale} />
      {page === undefined && problem === undefined && <p class="live-note">{labels.pages.loading}</p>}
      {page?.items.length === 0 && (
        <p>{cursors.length > 0 || page.next !== undefined ? labels.pages.empty : text.none(machine, prefix)}</p>
      )}
      {page !== undefined && page.items.length > 0 && (
        <Table label={text.title} class="live-instances" columns={[text.id, text.state, text.pending, text.version]}>
          {page.items.map((instance) => (
            <InstanceRow key={instance.id} machine={machine} instance={instance} />
          ))}
        </Table>
      )}
      <Pager cursors={cursors} next={page?.next} onCursors={setCursors} />
    </Panel>
  );
}

function InstanceRow({ machine, instance }: { readonly machine: string; readonly instance: Instance }): JSX.Element {
  const { id, state, version, pending, isPaused } = instance;
  return (
    <tr role="row">
      <th scope="row" role="rowheader" class="mono">
        <a href={consoleHash("instance", machine, id)}>{id}</a>
      </th>
      <Cell name={text.state} class="mono live-long">
        {formatJson(state, summaryLengthMax)}
      </Cell>
      <Cell name={text.pending}>
        {text.counts(pending)}
        {isPaused && <strong class="live-paused-tag">{text.paused}</strong>}
      </Cell>
      <Cell name={text.version}>{version}</Cell>
    </tr>
  );
}
