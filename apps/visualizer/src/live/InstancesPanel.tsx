import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Panel, Select } from "../ui/controls.tsx";
import { formatJson } from "./format.ts";
import { InstanceDetails } from "./InstanceDetails.tsx";
import { Pager, PrefixField, Problem, Table } from "./list-controls.tsx";
import { type Instance, fetchInstances } from "./machine-api.ts";
import { usePolledRequest } from "./use-polled.ts";
import { labels } from "./labels.ts";

const text = labels.instances;
const limits = [10, 25, 100];
const summaryLengthMax = 160;

interface InstancesPanelProps {
  readonly base: string;
  readonly machines: readonly string[];
}

/** A paginated list of the instances of one machine. It polls one page, and the pending work of one open instance. */
export function InstancesPanel({ base, machines }: InstancesPanelProps): JSX.Element {
  const [filter, setFilter] = useState({ machine: machines[0] ?? "", prefix: "", limit: 10 });
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const [openId, setOpenId] = useState<string>();
  const query = { ...filter, after: cursors.at(-1) };
  const { value: page, problem } = usePolledRequest(JSON.stringify([base, query]), (signal) =>
    fetchInstances(base, query, signal),
  );
  const updateFilter = (changes: Partial<typeof filter>): void => {
    setFilter({ ...filter, ...changes });
    setCursors([]);
    setOpenId(undefined);
  };
  const { machine, prefix, limit } = filter;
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
          onValue={(value) => updateFilter({ limit: value })}
        />
      </form>
      <Problem problem={problem} />
      {page === undefined && problem === undefined && <p class="live-note">{labels.pages.loading}</p>}
      {page?.items.length === 0 && (
        <p>{cursors.length > 0 || page.next !== undefined ? labels.pages.empty : text.none(machine, prefix)}</p>
      )}
      {page !== undefined && page.items.length > 0 && (
        <Table label={text.title} class="live-instances" columns={[text.id, text.state, text.pending, text.version]}>
          {page.items.map((instance) => (
            <InstanceRows
              key={instance.id}
              instance={instance}
              onToggle={() => setOpenId(instance.id === openId ? undefined : instance.id)}
              details={
                instance.id === openId ? (
                  <InstanceDetails base={base} machine={machine} instance={instance} />
                ) : undefined
              }
            />
          ))}
        </Table>
      )}
      <Pager cursors={cursors} next={page?.next} onCursors={setCursors} />
    </Panel>
  );
}

interface InstanceRowsProps {
  readonly instance: Instance;
  /** Undefined while the instance is collapsed. */
  readonly details: JSX.Element | undefined;
  readonly onToggle: () => void;
}

function InstanceRows({
  instance: { id, state, version, pending },
  details,
  onToggle,
}: InstanceRowsProps): JSX.Element {
  return (
    <>
      <tr role="row">
        <th scope="row" role="rowheader">
          <button type="button" class="live-disclosure mono" aria-expanded={details !== undefined} onClick={onToggle}>
            {id}
          </button>
        </th>
        <td role="cell" data-name={text.state} class="mono live-long">
          {formatJson(state, summaryLengthMax)}
        </td>
        <td role="cell" data-name={text.pending}>
          {text.counts(pending)}
        </td>
        <td role="cell" data-name={text.version}>
          {version}
        </td>
      </tr>
      {details !== undefined && (
        <tr role="row">
          <td role="cell" colSpan={4} class="live-long live-details">
            {details}
          </td>
        </tr>
      )}
    </>
  );
}
