import type { JSX } from "preact";
import { Panel, Select } from "../ui/controls.tsx";
import { consoleHash } from "../ui/routes.ts";
import { revealControls } from "./keys/value.ts";
import { Cell, Pager, PrefixField, Problem, Table } from "./list-controls.tsx";
import { type NodeStatus, fetchRegisters } from "./node-api.ts";
import { type RegisterRow, buildRegisterRow } from "./views.ts";
import { labels } from "./labels.ts";
import { useHistoryState } from "./use-history-state.ts";
import { usePolledPage } from "./use-polled.ts";

const text = labels.registers;
const limits = [25, 50, 100, 250];
const namespaces = ["kv/", "machine/", ""] as const;
type Namespace = (typeof namespaces)[number];

interface Filter {
  readonly namespace: Namespace;
  readonly prefix: string;
  readonly limit: number;
}

/** A paginated list of the registers in the node's store. Keys and instances appear under their own names. */
export function RegistersPanel({ base, status }: { readonly base: string; readonly status: NodeStatus }): JSX.Element {
  const [filter, setFilter] = useHistoryState<Filter>("registers filter", {
    namespace: "kv/",
    prefix: "",
    limit: 25,
  });
  const { namespace, prefix, limit } = filter;
  const query = { prefix: namespace + prefix, limit };
  const {
    value: page,
    problem,
    isStale,
    cursors,
    setCursors,
  } = usePolledPage("registers", base, query, fetchRegisters);
  const updateFilter = (changes: Partial<Filter>): void => {
    setFilter({ ...filter, ...changes });
    setCursors([]);
  };
  return (
    <Panel label={text.title} class="live-panel live-wide">
      <p class="live-note">{text.subtitle}</p>
      <form class="live-query" onSubmit={(event) => event.preventDefault()}>
        <Select
          label={text.namespace}
          value={namespace}
          values={namespaces}
          textOf={(value) => text.namespaces[value]}
          onValue={(value) => updateFilter({ namespace: value })}
        />
        <PrefixField label={text.prefix} value={prefix} onValue={(value) => updateFilter({ prefix: value })} />
        <Select
          label={labels.pages.limit}
          value={limit}
          values={limits}
          onValue={(value) => updateFilter({ limit: value })}
        />
      </form>
      <Problem problem={problem} isStale={isStale} />
      {page?.registers.length === 0 && <p>{prefix === "" ? text.none : text.noneWith(prefix)}</p>}
      {page !== undefined && page.registers.length > 0 && (
        <RegisterTable namespace={namespace} rows={page.registers.map((each) => buildRegisterRow(each, status))} />
      )}
      <Pager cursors={cursors} next={page?.next ?? undefined} onCursors={setCursors} />
    </Panel>
  );
}

function RegisterName({ name, namespace }: { readonly name: string; readonly namespace: Namespace }): JSX.Element {
  const shown = revealControls(name.slice(namespace.length));
  return name.startsWith("kv/") ? <a href={consoleHash("key", "", name.slice("kv/".length))}>{shown}</a> : <>{shown}</>;
}

interface RegisterTableProps {
  readonly namespace: Namespace;
  readonly rows: readonly RegisterRow[];
}

function RegisterTable({ namespace, rows }: RegisterTableProps): JSX.Element {
  return (
    <Table label={text.title} columns={[text.key, text.kind, text.version, text.promised, text.accepted, text.size]}>
      {rows.map(({ key, kind, note, version, promised, accepted, size }) => (
        <tr role="row" key={key}>
          <th scope="row" role="rowheader" class="mono">
            <RegisterName name={key} namespace={namespace} />
          </th>
          <Cell name={text.kind}>
            {kind}
            {note !== undefined && <small>{note}</small>}
          </Cell>
          <Cell name={text.version}>{version}</Cell>
          <Cell name={text.promised} class="mono" title={promised.title}>
            {promised.text}
          </Cell>
          <Cell name={text.accepted} class="mono" title={accepted.title}>
            {accepted.text}
          </Cell>
          <Cell name={text.size}>{size}</Cell>
        </tr>
      ))}
    </Table>
  );
}
