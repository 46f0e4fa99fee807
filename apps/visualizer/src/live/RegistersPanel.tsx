import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Button, Panel } from "../ui/controls.tsx";
import { PrefixField, TableHead } from "./list-controls.tsx";
import {
  type ApiResponse,
  type NodeStatus,
  type RegisterPage,
  type RegistersQuery,
  fetchRegisters,
} from "./node-api.ts";
import { browserHost, startPolling } from "./polling.ts";
import { type RegisterRow, registerRow } from "./views.ts";
import { labels } from "./labels.ts";

const intervalMs = 2_000;
const timeoutMs = 5_000;
const limits = [25, 50, 100, 250];

/** A paginated list of the registers in the node's store. */
export function RegistersPanel({ base, status }: { readonly base: string; readonly status: NodeStatus }): JSX.Element {
  const [query, setQuery] = useState<RegistersQuery>({ prefix: "", after: undefined, limit: 25 });
  const [answer, setAnswer] = useState<ApiResponse<RegisterPage>>();
  useEffect(() => {
    const polling = startPolling({
      host: browserHost,
      intervalMs,
      timeoutMs,
      request: (signal) => fetchRegisters(base, query, signal),
      onResponse: setAnswer,
      // The notice at the top of the page already reports that the node is unreachable.
      onFailure: () => {},
    });
    return () => polling.stop();
  }, [base, query]);
  const { registers: text } = labels;
  const page = answer?.kind === "ok" ? answer.value : undefined;
  const next = page?.next ?? undefined;
  return (
    <Panel label={text.title} class="live-panel live-wide">
      <p class="live-note">{text.subtitle}</p>
      <QueryForm query={query} onQuery={setQuery} />
      {answer?.kind === "refused" && (
        <p class="live-warn" role="status">
          {labels.refused(answer.detail)}
        </p>
      )}
      {page !== undefined && page.registers.length === 0 && (
        <p>{query.prefix === "" ? text.none : text.noneWith(query.prefix)}</p>
      )}
      {page !== undefined && page.registers.length > 0 && (
        <RegisterTable rows={page.registers.map((register) => registerRow(register, status))} />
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

function QueryForm({
  query,
  onQuery,
}: {
  readonly query: RegistersQuery;
  readonly onQuery: (query: RegistersQuery) => void;
}): JSX.Element {
  const { registers: text } = labels;
  return (
    <form class="live-query" onSubmit={(event) => event.preventDefault()}>
      <PrefixField
        label={text.prefix}
        value={query.prefix}
        hint={text.prefixHint}
        onValue={(prefix) => onQuery({ ...query, prefix, after: undefined })}
      />
      <label class="field">
        {labels.pages.limit}
        <select
          value={query.limit}
          onChange={({ currentTarget: { value } }) => onQuery({ ...query, limit: Number(value) })}
        >
          {limits.map((limit) => (
            <option key={limit} value={limit}>
              {limit}
            </option>
          ))}
        </select>
      </label>
    </form>
  );
}

function RegisterTable({ rows }: { readonly rows: readonly RegisterRow[] }): JSX.Element {
  const { registers: text } = labels;
  return (
    <table role="table" class="live-table" aria-label={text.title}>
      <TableHead names={[text.key, text.kind, text.version, text.promised, text.accepted, text.size]} />
      <tbody role="rowgroup">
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
      </tbody>
    </table>
  );
}
