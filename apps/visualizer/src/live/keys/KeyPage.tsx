import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { Button, Panel, Select } from "../../ui/controls.tsx";
import { consoleHash } from "../../ui/routes.ts";
import { CodeBlock } from "../details.tsx";
import { download } from "../download.ts";
import { formatBytes, formatQuantity } from "../format.ts";
import { labels } from "../labels.ts";
import { Problem } from "../list-controls.tsx";
import { usePolledRequest } from "../use-polled.ts";
import { type KeyEntry, fetchKey } from "./api.ts";
import { text } from "./labels.ts";
import { type ValueFormat, formatValue, formatsOf, revealControls } from "./value.ts";
import "./keys.css";

/** The current value of one key. */
export function KeyPage({ base, name }: { readonly base: string; readonly name: string }): JSX.Element {
  const {
    value: page,
    problem,
    isStale,
  } = usePolledRequest(JSON.stringify([base, name]), (signal) => fetchKey(base, name, signal));
  const entry = page?.items[0];
  const folder = name.slice(0, name.lastIndexOf("/") + 1);
  return (
    <>
      <p class="live-wide">
        <a href={consoleHash("keys", "", folder)}>{text.list(revealControls(folder))}</a>
      </p>
      <Problem problem={problem} isStale={isStale} />
      {page === undefined && problem === undefined && <p class="live-note">{labels.pages.loading}</p>}
      {page !== undefined && entry === undefined && <p>{text.absent}</p>}
      {entry !== undefined && <ValuePanel entry={entry} />}
    </>
  );
}

function ValuePanel({ entry: { key, value, revision, version, ttlMs } }: { readonly entry: KeyEntry }): JSX.Element {
  const [chosen, setChosen] = useState<ValueFormat>();
  const formats = useMemo(() => formatsOf(value), [revision]);
  const format = formats.find((each) => each === chosen) ?? formats[0];
  const shown = useMemo(() => formatValue(value, format), [revision, format]);
  const tools = (
    <>
      <Select
        label={text.format}
        value={format}
        values={formats}
        textOf={(each) => text.formats[each]}
        onValue={setChosen}
      />
      <Button label={text.download} onPress={() => download(key, value.bytes)} />
    </>
  );
  return (
    <Panel label={text.value} class={`live-panel live-wide keys-value keys-${format}`} head={tools}>
      <dl class="keys-facts">
        {[
          [text.size, formatBytes(value.bytes.length)],
          [text.writes, formatQuantity(version)],
          [text.expires, text.expiry(ttlMs)],
          [text.revision, revision],
        ].map(([term, fact]) => (
          <div key={term}>
            <dt>{term}</dt>
            <dd>{fact}</dd>
          </div>
        ))}
      </dl>
      {shown === "" ? <p>{text.emptyValue}</p> : <CodeBlock label={text.value} text={shown} />}
    </Panel>
  );
}
