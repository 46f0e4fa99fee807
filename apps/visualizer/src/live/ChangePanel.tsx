import type { JSX } from "preact";
import { Panel } from "../ui/controls.tsx";
import { formatTimeOfDay } from "./format.ts";
import type { ChangeProgress } from "./node-api.ts";
import type { LiveState } from "./state.ts";
import { describeKeysCopied, buildPhaseRows, describeObservedConfiguration, describeTransfer } from "./views.ts";
import { labels } from "./labels.ts";

const text = labels.change;

/** Shows the progress of a membership change and the preceding configurations. */
export function ChangePanel({ state }: { readonly state: LiveState }): JSX.Element {
  const { status, membership, seen } = state;
  const change = status?.change ?? null;
  const changes = status?.changes ?? [];
  return (
    <Panel label={text.title} class="live-panel">
      {change === null ? <p>{membership?.joint === true ? text.unheard : text.none}</p> : <Progress change={change} />}
      {changes.length > 0 && <RecordedChanges changes={changes} />}
      {changes.length === 0 && status?.lastChange !== undefined && (
        <>
          <h3>{text.last}</h3>
          <p class="live-sentence">{status.lastChange}.</p>
        </>
      )}
      {seen.length > 0 && (
        <>
          <h3>{text.seen}</h3>
          <ol class="live-seen" reversed>
            {seen.map((each) => (
              <li key={`${each.epoch} ${each.atMs}`}>
                <time>{formatTimeOfDay(each.atMs)}</time>
                <span>{labels.members.epoch(each.epoch, each.joint)}</span>
                <span>{describeObservedConfiguration(each)}</span>
              </li>
            ))}
          </ol>
        </>
      )}
    </Panel>
  );
}

type Changes = NonNullable<LiveState["status"]>["changes"];

function RecordedChanges({ changes }: { readonly changes: Changes }): JSX.Element {
  return (
    <>
      <h3>{text.recorded}</h3>
      <ol class="live-changes" reversed>
        {changes.toReversed().map((change) => (
          <li key={change.id}>
            <strong>{text.states[change.state] ?? change.state}</strong>: {describeSteps(change)}{" "}
            <code>{change.id}</code>
            {change.detail !== undefined && <p class="live-sentence">{change.detail}.</p>}
          </li>
        ))}
      </ol>
    </>
  );
}

function describeSteps(change: Changes[number]): string {
  const steps = (["added", "removed", "moved"] as const).filter((step) => change[step].length > 0);
  return steps.map((step) => `${text.steps[step]} ${change[step].join(", ")}`).join("; ");
}

function Progress({ change }: { readonly change: ChangeProgress }): JSX.Element {
  if (change.isAborting) return <p class="live-warn">{text.aborting(change.target.join(", "))}</p>;
  const keys = describeKeysCopied(change);
  const transfer = describeTransfer(change);
  return (
    <>
      <p>{text.target(change.target.join(", "))}</p>
      <ol class="live-phases">
        {buildPhaseRows(change).map(({ phase, text: name, state }) => (
          <li key={phase} class={`live-phase-${state}`} aria-current={state === "now" ? "step" : undefined}>
            {name}
            {state !== "to-come" && <span class="visually-hidden">, {text[state]}</span>}
          </li>
        ))}
      </ol>
      {keys !== undefined && (
        <p class="live-keys">
          <progress max={keys.all} value={keys.done} aria-label={text.keysLabel} />
          {text.keys(keys.done, keys.all)}
        </p>
      )}
      {transfer !== undefined && <p>{transfer}</p>}
    </>
  );
}
