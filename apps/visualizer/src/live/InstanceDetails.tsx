import type { JSX } from "preact";
import { formatJson } from "./format.ts";
import { Problem } from "./list-controls.tsx";
import { type Instance, fetchPendingWork } from "./machine-api.ts";
import { browserHost } from "./polling.ts";
import { usePolledRequest } from "./use-polled.ts";
import { labels } from "./labels.ts";
import { type WorkLine, describePendingWork } from "./work-text.ts";

const text = labels.instances;
const stateLengthMax = 20_000;
const linesMax = 100;

interface Subject {
  readonly base: string;
  readonly machine: string;
  readonly instance: Instance;
}

/** The state of an instance, and its pending alarms, messages and effects. */
export function InstanceDetails(subject: Subject): JSX.Element {
  const { id, state } = subject.instance;
  // Browsers remove the segments "." and ".." from a URL path, even if they are percent-encoded.
  const isAddressable = id !== "." && id !== "..";
  return (
    <div class="live-instance">
      <div>
        <h3>{text.state}</h3>
        {/* Focusable, so that the keyboard can scroll it. */}
        <pre class="mono" tabIndex={0} role="group" aria-label={text.stateOf(id)}>
          {formatJson(state, stateLengthMax, "block")}
        </pre>
      </div>
      <div>{isAddressable ? <PendingLists {...subject} /> : <Problem problem={text.notAddressable} />}</div>
    </div>
  );
}

function PendingLists({ base, machine, instance: { id } }: Subject): JSX.Element {
  const { value, problem } = usePolledRequest(JSON.stringify([base, machine, id]), (signal) =>
    fetchPendingWork(base, machine, id, signal),
  );
  const lines = value && describePendingWork(value, browserHost.now());
  return (
    <>
      <Problem problem={problem} />
      {lines !== undefined &&
        (["alarms", "messages", "effects"] as const).map((kind) => (
          <WorkList key={kind} title={text[kind]} lines={lines[kind]} />
        ))}
    </>
  );
}

function WorkList({ title, lines }: { readonly title: string; readonly lines: readonly WorkLine[] }): JSX.Element {
  return (
    <>
      <h3>{title}</h3>
      {lines.length === 0 && <p class="live-note">{text.nonePending}</p>}
      {lines.length > 0 && (
        <ol class="live-work" aria-label={title}>
          {lines.slice(0, linesMax).map(({ call, status }, index) => (
            <li key={index}>
              <span class="mono">{call}</span>
              <small>{status}</small>
            </li>
          ))}
        </ol>
      )}
      {lines.length > linesMax && <p class="live-note">{text.more(lines.length - linesMax)}</p>}
    </>
  );
}
