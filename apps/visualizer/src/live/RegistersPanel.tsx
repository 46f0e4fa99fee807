import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Button, Panel, Select } from "../ui/controls.tsx";
import { PrefixField, Problem, Table } from "./list-controls.tsx";
import { type ApiResponse, type NodeStatus, type RegisterPage, type PageQuery, fetchRegisters } from "./node-api.ts";
import { type RegisterRow, buildRegisterRow } from "./views.ts";
import { labels } from "./labels.ts";
import { usePolling } from "./use-polled.ts";

const text = labels.registers;
const intervalMs = 2_000;
const timeoutMs = 5_000;
const limits = [25, 50, 100, 250];

/** A paginated list of the registers in the node's store. */
export function RegistersPanel({ base, status }: { readonly base: string; readonly status: NodeStatus }): JSX.Element {
  const [query, setQuery] = useState<PageQuery>({ prefix: "", after: undefined, limit: 25 });
  const [answer, setAnswer] = useState<ApiResponse<RegisterPage>>();
  usePolling([base, query], {
    intervalMs,
    timeoutMs,
    request: (signal) => fetchRegisters(base, query, signal),
    onResponse: setAnswer,
    // The notice at the top of the page already reports that the node is unreachable.
    onFailure: () => {},
  });
  const page = answer?.kind === "ok" ? answer.value : undefined;
  const next = page?.next ?? undefined;
  return (
    <Panel label={text.title} class="live-panel live-wide">
      <p class="live-note">{text.subtitle}</p>
      <QueryForm query={query} onQuery={setQuery} />
      <Problem problem={answer?.kind === "refused" ? labels.refused(answer.detail) : undefined} />
      {page !== undefined && page.registers.length === 0 && (
        <p>{query.prefix === "" ? text.none : text.noneWith(query.prefix)}</p>
      )}
      {page !== undefined && page.registers.length > 0 && (
        <RegisterTable rows={page.registers.map((register) => buildRegisterRow(register, status))} />
      )}
      <div class="live-pages">
        <span>{text.page(query.after)}</span>
        <Button
          label={labels.pages.first}
          reason={query.after === undefined ? labels.pages.isFirst : undefined}
          onPress={() => setQuery({ ...query, after: undefined })}
        />
        <Button
          label={labels.pages.next}
          reason={next === undefined ? labels.pages.isLast : undefined}
          onPress={() => setQuery({ ...query, after: next })}
        />
      </div>
    </Panel>
  );
}

interface QueryFormProps {
  readonly query: PageQuery;
  readonly onQuery: (query: PageQuery) => void;
}

function QueryForm({ query, onQuery }: QueryFormProps): JSX.Element {
  return (
    <form class="live-query" onSubmit={(event) => event.preventDefault()}>
      <PrefixField
        label={text.prefix}
        value={query.prefix}
        hint={text.prefixHint}
        onValue={(prefix) => onQuery({ ...query, prefix, after: undefined })}
      />
      <Select
        label={labels.pages.limit}
        value={query.limit}
        values={limits}
        onValue={(limit) => onQuery({ ...query, limit })}
      />
    </form>
  );
}

function RegisterTable({ rows }: { readonly rows: readonly RegisterRow[] }): JSX.Element {
  return (
    <Table label={text.title} columns={[text.key, text.kind, text.version, text.promised, text.accepted, text.size]}>
      {rows.map(({ key, kind, note, version, promised, accepted, size }) => (
        <tr role="row" key={key}>
          <th scope="row" role="rowheader" class="mono">
            {key}
          </th>
          <td role="cell" data-name={text.kind}>
            {kind}
            {note !== undefined && <small>{note}</small>}
          </td>
          <td role="cell" data-name={text.version}>
            {version}
          </td>
          <td role="cell" data-name={text.promised} class="mono" title={promised.title}>
            {promised.text}
          </td>
          <td role="cell" data-name={text.accepted} class="mono" title={accepted.title}>
            {accepted.text}
          </td>
          <td role="cell" data-name={text.size}>
            {size}
          </td>
        </tr>
      ))}
    </Table>
  );
}
