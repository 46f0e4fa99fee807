import type { JSX } from "preact";
import { useReducer } from "preact/hooks";
import { AutopilotPanel } from "./AutopilotPanel.tsx";
import { ChangePanel } from "./ChangePanel.tsx";
import { StatusPanel } from "./StatusPanel.tsx";
import { FailuresPanel } from "./FailuresPanel.tsx";
import { InstancesPanel } from "./InstancesPanel.tsx";
import { MembersPanel } from "./MembersPanel.tsx";
import { pollNode } from "./node-api.ts";
import { PlotsPanel } from "./PlotsPanel.tsx";
import { browserHost } from "./polling.ts";
import { RegistersPanel } from "./RegistersPanel.tsx";
import { type LiveState, reduceLiveState, initialState } from "./state.ts";
import { laggingMembersWarning, lostMajorityWarnings, suspendedVoterWarning } from "./views.ts";
import { labels } from "./labels.ts";
import "./live.css";
import { usePolling } from "./use-polled.ts";

const intervalMs = 1_000;
const timeoutMs = 3_000;

/** A view of the cluster from one node. `base` is the URL prefix of the node's REST API. */
export function LivePage({ base = "../" }: { readonly base?: string }): JSX.Element {
  const [state, dispatch] = useReducer(reduceLiveState, initialState);
  usePolling([base], {
    intervalMs,
    timeoutMs,
    request: (signal) => pollNode(base, signal),
    onResponse: (look, atMs) => dispatch({ kind: "looked", look, atMs }),
    onFailure: (error, atMs) => dispatch({ kind: "failed", error, atMs }),
  });
  const { status, failure, membership } = state;
  const isKnown = status !== undefined || membership !== undefined;
  // A node that proxies requests does not know whether autopilot is enabled, so the page queries a voter through it.
  const showsAutopilot = state.runsAutopilot || (status?.role !== undefined && status.role !== "voter");
  return (
    <main class="live" aria-busy={!isKnown && failure === undefined}>
      <header class="live-head">
        <h1>{status === undefined ? labels.title : labels.titleOf(status.name)}</h1>
        <p class="live-note">
          {labels.viewpoint} {labels.otherNodes}
        </p>
      </header>
      <Notices state={state} />
      {isKnown && (
        <div class={failure === undefined ? "live-body" : "live-body live-stale"}>
          <div class="live-column">
            {status !== undefined && <StatusPanel status={status} answeredAtMs={state.answeredAtMs} />}
            {showsAutopilot && <AutopilotPanel base={base} />}
            <ChangePanel state={state} />
          </div>
          <MembersPanel state={state} />
          {status !== undefined && status.machines.length > 0 && (
            <>
              <InstancesPanel base={base} machines={status.machines} />
              <FailuresPanel base={base} machines={status.machines} />
            </>
          )}
          <PlotsPanel track={state.track} />
          {status !== undefined && <RegistersPanel base={base} status={status} />}
        </div>
      )}
    </main>
  );
}

/** Warnings that affect how far the data below can be trusted. */
function Notices({ state }: { readonly state: LiveState }): JSX.Element {
  const { status, failure, refusal, answeredAtMs } = state;
  const isSilent = failure?.kind === "silent";
  const behind = laggingMembersWarning(state);
  const suspended = suspendedVoterWarning(state);
  return (
    <div class="live-notices" role="status">
      {answeredAtMs === undefined && failure === undefined && <p>{labels.waiting}</p>}
      {isSilent && (
        <p class="live-bad">
          {labels.silent(failure.sinceMs, browserHost.now())} {answeredAtMs !== undefined && labels.silentBefore}
        </p>
      )}
      {failure?.kind === "stranger" && (
        <p class="live-bad">
          {labels.stranger} {labels.strangerHelp}
        </p>
      )}
      {failure === undefined && refusal !== undefined && <p class="live-warn">{labels.refused(refusal)}</p>}
      {failure === undefined &&
        lostMajorityWarnings(state).map((sentence) => (
          <p key={sentence} class="live-bad">
            {sentence}
          </p>
        ))}
      {failure === undefined && suspended !== undefined && <p class="live-bad">{suspended}</p>}
      {failure === undefined && behind !== undefined && <p class="live-warn">{behind}</p>}
      {status?.insecure === true && <p class="live-warn">{labels.insecure}</p>}
    </div>
  );
}
