import { Fragment, type JSX } from "preact";
import { Panel } from "../../ui/controls.tsx";
import { rules } from "../rules.ts";
import type { PanelProps } from "../state.ts";
import { describeEvent, labels } from "../labels.ts";

/** The recent events, newest first. Screen readers announce them while playback is paused. */
export function EventsPanel({ state: { controller }, view }: PanelProps): JSX.Element {
  const { feed } = view;
  return (
    <Panel label={labels.events} tab="events">
      <div
        class="feed"
        role="log"
        aria-live={controller.isRunning.value ? "off" : "polite"}
        aria-label={labels.events}
        tabIndex={0}
      >
        <ol>
          {feed.length === 0 && <li class="note">{labels.noEvents}</li>}
          {feed.toReversed().map((entry, index) => (
            <li key={feed.length - index} class={`event-${entry.kind}`}>
              <span class="when">{entry.atMs} ms</span> {describeEvent(entry)}
            </li>
          ))}
        </ol>
      </div>
      <details class="rules">
        <summary>{labels.rules}</summary>
        <dl class="facts">
          {Object.entries(rules).map(([rule, meaning]) => (
            <Fragment key={rule}>
              <dt>{rule}</dt>
              <dd>{meaning}</dd>
            </Fragment>
          ))}
        </dl>
      </details>
    </Panel>
  );
}
