import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Panel } from "../ui/controls.tsx";
import { formatElapsed, formatTimeOfDay } from "./format.ts";
import { type AutopilotStatus, fetchAutopilot } from "./node-api.ts";
import { labels } from "./labels.ts";
import { usePolling } from "./use-polled.ts";

const intervalMs = 2_000;
const timeoutMs = 10_000;
const attemptsShown = 5;

const text = labels.autopilot;

/**
 * Shows autopilot's next step. The request needs a quorum, so it is polled separately from the requests that do not.
 */
export function AutopilotPanel({ base }: { readonly base: string }): JSX.Element | null {
  // A string is the reason why the status is unavailable.
  const [status, setStatus] = useState<AutopilotStatus | string | undefined>(undefined);
  usePolling([base], {
    intervalMs,
    timeoutMs,
    request: (signal) => fetchAutopilot(base, signal),
    onResponse: (response) => setStatus(response.kind === "ok" ? response.value : response.detail),
    onFailure: () => setStatus(text.noResponse),
  });
  if (status === undefined) return null;
  return (
    <Panel label={text.title} class="live-panel">
      {typeof status === "string" ? <p class="live-warn">{text.unavailable(status)}</p> : <Details status={status} />}
    </Panel>
  );
}

interface DetailsProps {
  readonly status: AutopilotStatus;
}

function Details({ status: { state, explanation, settings, history } }: DetailsProps): JSX.Element {
  return (
    <>
      <p class={state === "blocked" ? "live-bad" : state === "paused" ? "live-warn" : ""}>
        <b>{text.states[state] ?? state}:</b> {explanation}
      </p>
      {settings !== undefined && (
        <p class="live-note">{text.settings(settings.voters, formatElapsed(settings.replaceAfterMs))}</p>
      )}
      {history.length > 0 && (
        <>
          <h3>{text.history}</h3>
          <ol class="live-seen" reversed>
            {history
              .slice(-attemptsShown)
              .toReversed()
              .map(({ startedMs, outcome, add, remove, error }, index) => (
                <li key={index}>
                  <time>{formatTimeOfDay(startedMs)}</time>
                  <span>{outcome}</span>
                  <span>
                    {text.action(add, remove)}
                    {error !== undefined && `: ${error}`}
                  </span>
                </li>
              ))}
          </ol>
        </>
      )}
    </>
  );
}
