import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { Panel, Select } from "../../ui/controls.tsx";
import { type ConsoleRoute, consoleHash, replaceHash } from "../../ui/routes.ts";
import { formatBytes, formatQuantity } from "../format.ts";
import { labels } from "../labels.ts";
import { Cell, Pager, PrefixField, Problem, Table } from "../list-controls.tsx";
import type { Identity } from "../session.ts";
import { useHistoryState } from "../use-history-state.ts";
import { usePolledPage } from "../use-polled.ts";
import { type KeyEntry, fetchKeys } from "./api.ts";
import { text } from "./labels.ts";
import { previewValue, revealControls } from "./value.ts";
import "./keys.css";

const limits = [25, 100, 250];
const grantsShownMax = 10;

interface KeysPageProps {
  readonly base: string;
  readonly route: ConsoleRoute;
  readonly identity: Identity | undefined;
}

/** The keys that the user may read, with the start of each value. */
export function KeysPage({ base, route, identity }: KeysPageProps): JSX.Element {
  const readable = identity?.permissions.filter(
    ({ right, on, isPrefix }) =>
      (right === "read" || right === "admin") && (on.startsWith("kv/") || (isPrefix && "kv/".startsWith(on))),
  );
  const isLimited = readable?.every(({ on }) => on.length > "kv/".length) === true;
  const names = [...new Set(readable?.map(({ on, isPrefix }) => on.slice("kv/".length) + (isPrefix ? "…" : "")))];
  return (
    <Panel label={text.title} class="live-panel live-wide">
      {readable?.length === 0 ? (
        <p>{text.unreadable(identity?.user ?? "")}</p>
      ) : (
        <KeyList base={base} route={route} readable={isLimited ? names : undefined} />
      )}
    </Panel>
  );
}

interface KeyListProps extends Omit<KeysPageProps, "identity"> {
  /** The keys and prefixes that the user may read; undefined for all. */
  readonly readable: readonly string[] | undefined;
}

function KeyList({ base, route, readable }: KeyListProps): JSX.Element {
  const [prefix, setPrefix] = useState(route.id);
  const [limit, setLimit] = useHistoryState("keys limit", 25);
  const query = { prefix, limit };
  const { value: page, problem, isStale, cursors, setCursors } = usePolledPage("keys", base, query, fetchKeys);
  const selectPrefix = (value: string): void => {
    setPrefix(value);
    setCursors([]);
    replaceHash(consoleHash("keys", "", value));
  };
  useLayoutEffect(() => setPrefix(route.id), [route]);
  return (
    <>
      <form class="live-query" onSubmit={(event) => event.preventDefault()}>
        <PrefixField label={text.prefix} value={prefix} onValue={selectPrefix} />
        <Select
          label={labels.pages.limit}
          value={limit}
          values={limits}
          onValue={(value) => {
            setLimit(value);
            setCursors([]);
          }}
        />
      </form>
      {readable !== undefined && (
        <p class="live-note">
          {text.readable} <code>{revealControls(readable.slice(0, grantsShownMax).join(", "))}</code>{" "}
          {readable.length > grantsShownMax && text.moreReadable(readable.length - grantsShownMax)}
        </p>
      )}
      <Problem problem={problem} isStale={isStale} />
      {page === undefined && problem === undefined && <p class="live-note">{labels.pages.loading}</p>}
      {page?.items.length === 0 && (
        <p>{cursors.length > 0 || page.next !== undefined ? labels.pages.empty : text.none(prefix)}</p>
      )}
      {page !== undefined && page.items.length > 0 && (
        <Table
          label={text.title}
          class="keys-table"
          columns={[text.key, text.value, text.size, text.writes, text.expires]}
        >
          {page.items.map((entry) => (
            <KeyRow key={entry.key} entry={entry} />
          ))}
        </Table>
      )}
      {page?.next !== undefined && page.items.length < limit && <p class="live-note">{text.shortPage}</p>}
      <Pager cursors={cursors} next={page?.next} onCursors={setCursors} />
    </>
  );
}

function KeyRow({ entry: { key, value, version, ttlMs } }: { readonly entry: KeyEntry }): JSX.Element {
  const { isBinary, preview } = previewValue(value);
  const tag = isBinary ? text.binary : value.bytes.length === 0 ? text.empty : undefined;
  return (
    <tr role="row">
      <th scope="row" role="rowheader" class="mono live-name">
        <a href={consoleHash("key", "", key)}>{revealControls(key)}</a>
      </th>
      <Cell class="live-long keys-preview">
        {tag !== undefined && <span class="keys-tag">{tag}</span>} <span class="mono">{preview}</span>
      </Cell>
      <Cell name={text.size}>{formatBytes(value.bytes.length)}</Cell>
      <Cell name={text.writes}>{formatQuantity(version)}</Cell>
      <Cell name={text.expires}>{text.expiry(ttlMs)}</Cell>
    </tr>
  );
}
