import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Button, Panel } from "../../ui/controls.tsx";
import { CodeBlock, InstanceLink, StackTrace } from "../details.tsx";
import { download } from "../download.ts";
import { formatJson, formatJsonBlock } from "../format.ts";
import { Problem } from "../list-controls.tsx";
import type { Polled } from "../use-polled.ts";
import type { Address, History, HistoryCall, HistoryCrash, HistoryEntry } from "./api.ts";
import { text as pageText } from "./labels.ts";
import { StateChanges } from "./StateChanges.tsx";

const text = pageText.timeline;
const inputLengthMax = 160;
const timeFormat = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium", hourCycle: "h23" });

interface TimelinePanelProps {
  readonly address: Address;
  readonly history: Polled<History>;
}

/** The recorded transitions and repairs of an instance, newest first. */
export function TimelinePanel({ address, history: { value, problem, isStale } }: TimelinePanelProps): JSX.Element {
  const entries = value?.entries ?? [];
  const items = [
    ...entries.map((entry, index) => ({
      position: entry.sequence,
      item: (
        <Entry key={entry.sequence} entry={entry} before={index === 0 ? value?.start : entries[index - 1]?.state} />
      ),
    })),
    ...(value?.crashes ?? []).map((crash, index) => ({
      position: crash.after,
      item: <Crash key={`crash ${index}`} crash={crash} />,
    })),
  ].toSorted((one, other) => one.position - other.position);
  const dropped = (entries[0]?.sequence ?? 1) - 1;
  const save = (): void =>
    download(`${address.machine}-${address.id}.history.json`, `${formatJsonBlock(value?.document)}\n`);
  return (
    <Panel
      label={text.title}
      class="live-panel"
      head={items.length > 0 && <Button label={text.export} onPress={save} />}
    >
      <Problem problem={problem} isStale={isStale} />
      {value?.isRecording === false && <p>{text.off}</p>}
      {value?.isRecording === true && items.length === 0 && <p>{text.empty}</p>}
      {items.length > 0 && <ol class="instance-timeline">{items.map(({ item }) => item).toReversed()}</ol>}
      {dropped > 0 && <p class="live-note">{text.dropped(dropped)}</p>}
    </Panel>
  );
}

function Call({
  call,
  number,
  failedKind,
}: {
  readonly call: HistoryCall;
  readonly number: string;
  readonly failedKind?: string | undefined;
}): JSX.Element {
  const { atMs, cause, transition, source, user, input, omitted, version, fingerprint } = call;
  return (
    <>
      <header>
        <h3 class="mono">{transition}</h3>
        <span>
          {failedKind === undefined ? (text.causes[cause] ?? cause) : text.failureOf(failedKind)}{" "}
          {source !== undefined && <WorkName kind={failedKind ?? cause} name={source} />}
        </span>
      </header>
      <p class="live-note">
        {number} · <time title={new Date(atMs).toISOString()}>{timeFormat.format(atMs)}</time> ·{" "}
        {text.code(version, fingerprint)}
        {user !== undefined && text.user(user)}
      </p>
      {input !== undefined && <p class="mono">{formatJson(input, inputLengthMax)}</p>}
      {omitted !== undefined && <p class="live-note">{text.omitted(omitted)}</p>}
    </>
  );
}

function Crash({ crash }: { readonly crash: HistoryCrash }): JSX.Element {
  return (
    <li data-cause={crash.cause}>
      <Call call={crash} number={text.notApplied} />
      <p class="live-bad">{text.threw(crash.message)}</p>
      <StackTrace stack={crash.stack} />
    </li>
  );
}

function Entry({ entry, before }: { readonly entry: HistoryEntry; readonly before: unknown }): JSX.Element {
  const { sequence, cause, input, state, work, moreWork, failure, repeats } = entry;
  const [isOpen, setOpen] = useState(false);
  return (
    <li data-cause={cause}>
      <Call call={entry} number={`#${sequence}`} failedKind={failure?.kind} />
      {failure !== undefined ? (
        <p class="live-bad">{failure.message}</p>
      ) : entry.isCreated ? (
        <p>{text.created}</p>
      ) : before === undefined || state === undefined ? (
        <p class="live-note">{text.unknownChange}</p>
      ) : (
        <StateChanges before={before} after={state} />
      )}
      {work.map(({ kind, name, target }, index) => (
        <p key={index}>
          {target === null ? text.cancelled(kind) : text.started(kind)}{" "}
          <code>
            <WorkName kind={kind} name={name} />
            {target !== null && target !== name && `: ${target}`}
          </code>
        </p>
      ))}
      {moreWork > 0 && <p class="live-note">{pageText.more(moreWork)}</p>}
      {entry.isDeleted && <p>{text.deleted}</p>}
      {repeats && <p class="live-note">{text.repeated(repeats.count, timeFormat.format(repeats.lastAtMs))}</p>}
      <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>{text.details}</summary>
        {isOpen && <CodeBlock label={text.details} text={formatJsonBlock({ input, state })} />}
      </details>
    </li>
  );
}

/** The name of an alarm or effect, or a link to the other end of a message. */
function WorkName({ kind, name }: { readonly kind: string; readonly name: string }): JSX.Element {
  const slash = name.indexOf("/");
  if (kind !== "message" || slash < 0) return <span>{name}</span>;
  return <InstanceLink machine={name.slice(0, slash)} id={name.slice(slash + 1)} />;
}
