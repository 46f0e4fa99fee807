import type { JSX } from "preact";
import { useEffect, useReducer, useRef } from "preact/hooks";
import { labels as shellLabels } from "../ui/labels.ts";
import { type ConsoleRoute, consoleHash } from "../ui/routes.ts";
import { AttentionBanner } from "./AttentionBanner.tsx";
import { ClusterPage } from "./ClusterPage.tsx";
import { FailuresPage } from "./FailuresPage.tsx";
import { InstancePage } from "./instance/InstancePage.tsx";
import { KeyPage } from "./keys/KeyPage.tsx";
import { KeysPage } from "./keys/KeysPage.tsx";
import { revealControls } from "./keys/value.ts";
import { MachinesPage } from "./MachinesPage.tsx";
import { fetchIdentity, fetchMembership, pollNode } from "./node-api.ts";
import { fetchBacklog } from "./overview-api.ts";
import { mayOnSomeInstance } from "./permissions.ts";
import { browserHost } from "./polling.ts";
import { type Identity, currentToken, recordIdentity, session } from "./session.ts";
import { SignIn } from "./sign-in/SignIn.tsx";
import { type LiveState, reduceLiveState, initialState } from "./state.ts";
import { laggingMembersWarning, lostMajorityWarnings, summarizeHealth, suspendedVoterWarning } from "./views.ts";
import { labels } from "./labels.ts";
import "./live.css";
import { usePolledRequest, usePolling } from "./use-polled.ts";

const intervalMs = 1_000;
const timeoutMs = 3_000;

interface ConsoleProps {
  /** The URL prefix of the node's REST API. */
  readonly base: string;
  readonly route: ConsoleRoute;
}

/** The console, or its sign-in form. Everything that a session has read is discarded when it ends. */
export function Console(props: ConsoleProps): JSX.Element {
  const current = session.value;
  if (current.kind === "closed") return <SignIn base={props.base} rejection={current.rejection} />;
  return <Pages {...props} identity={current.identity} />;
}

function Pages({ base, route, identity }: ConsoleProps & { readonly identity: Identity | undefined }): JSX.Element {
  const state = useLiveState(base);
  const { status, failure, refusal } = state;
  const isCurrent = failure === undefined && refusal === undefined;
  const mayReadInstances = mayOnSomeInstance("read");
  // A node that proxies requests need not have loaded the machines, so the backlog supplies their names.
  const mayHaveMachines =
    mayReadInstances && status?.role !== undefined && (status.machines.length > 0 || status.role !== "voter");
  const backlog = usePolledRequest(JSON.stringify([base, mayHaveMachines]), async (signal) =>
    mayHaveMachines ? await fetchBacklog(base, signal) : { kind: "ok", value: { machines: [], effects: [] } },
  );
  const voterMachines = backlog.value?.machines.map(({ name }) => name) ?? [];
  const machines = [...new Set([...(status?.machines ?? []), ...voterMachines])]
    .filter((name) => mayOnSomeInstance("read", name))
    .toSorted();
  const { page, machine, id } = route;
  return (
    <main class="live" aria-busy={status === undefined && isCurrent}>
      <Heading route={route} node={status?.name} />
      <Notices
        state={state}
        showsGoodHealth={page === "cluster"}
        isOpenToAll={identity !== undefined && identity.user === undefined}
      />
      {isCurrent && machines.length > 0 && page !== "instance" && (
        <AttentionBanner base={base} backlog={backlog.isStale ? undefined : backlog.value} />
      )}
      {status !== undefined && (
        <div class={isCurrent ? "live-body" : "live-body live-stale"}>
          {page === "cluster" && <ClusterPage base={base} state={state} identity={identity} />}
          {page === "keys" && <KeysPage base={base} route={route} identity={identity} />}
          {page === "key" && <KeyPage key={id} base={base} name={id} />}
          {page === "machines" && <MachinesPage base={base} route={route} machines={machines} backlog={backlog} />}
          {(page === "machines" || page === "failures") && !mayReadInstances && (
            <p class="live-wide">{labels.instances.unreadable(identity?.user ?? "")}</p>
          )}
          {page === "failures" && mayReadInstances && (
            <FailuresPage base={base} machine={machine} machines={machines} />
          )}
          {page === "instance" && <InstancePage key={`${machine}/${id}`} base={base} machine={machine} id={id} />}
        </div>
      )}
    </main>
  );
}

function useLiveState(base: string): LiveState {
  const [state, dispatch] = useReducer(reduceLiveState, initialState);
  usePolling([base], {
    intervalMs,
    timeoutMs,
    request: (signal) => Promise.all([pollNode(base, signal), fetchIdentity(base, currentToken(), signal)]),
    onResponse([look, identity], atMs) {
      dispatch({ kind: "looked", look, atMs });
      if (identity.kind === "ok") recordIdentity(identity.value);
    },
    onFailure: (error, atMs) => dispatch({ kind: "failed", error, atMs }),
  });
  // A standby that waits for a voter must not seem silent itself.
  usePolling([base], {
    intervalMs,
    timeoutMs,
    request: (signal) => fetchMembership(base, signal),
    onResponse: (response, atMs) => dispatch({ kind: "members", response, atMs }),
    onFailure: (_, atMs) => dispatch({ kind: "members", response: undefined, atMs }),
  });
  return state;
}

/** Names the page. A hash navigation does not reset the title, the focus or the scroll position, so this does. */
function Heading({ route, node }: { readonly route: ConsoleRoute; readonly node: string | undefined }): JSX.Element {
  const { page, machine, id } = route;
  const title =
    page === "instance" ? `${machine}/${id}` : page === "key" ? revealControls(id) : shellLabels.consolePages[page];
  const heading = useRef<HTMLHeadingElement>(null);
  const hasNavigated = useRef(false);
  useEffect(() => {
    const previous = document.title;
    document.title = labels.documentTitle(title);
    // The console loads after the navigation bar, where the user may already have moved the focus.
    if (hasNavigated.current || document.activeElement === document.body) heading.current?.focus();
    hasNavigated.current = true;
    scrollTo(0, 0);
    return () => {
      document.title = previous;
    };
  }, [title]);
  return (
    <header class="live-head">
      <h1 ref={heading} tabIndex={-1} class={page === "key" ? "live-name" : undefined}>
        {page === "instance" ? (
          <>
            <a href={consoleHash("machines", machine)}>{machine}</a>/{id}
          </>
        ) : (
          title
        )}
      </h1>
      {node !== undefined && page === "cluster" && (
        <p class="live-note">
          {labels.viewpoint(node)} {labels.otherNodes}
        </p>
      )}
    </header>
  );
}

interface NoticesProps {
  readonly state: LiveState;
  readonly showsGoodHealth: boolean;
  /** Whether authentication is known to be disabled. */
  readonly isOpenToAll: boolean;
}

/** The health verdict, and warnings that affect how far the data below can be trusted. */
function Notices({ state, showsGoodHealth, isOpenToAll }: NoticesProps): JSX.Element {
  const { status, failure, refusal, answeredAtMs } = state;
  const isSilent = failure?.kind === "silent";
  const behind = laggingMembersWarning(state);
  const suspended = suspendedVoterWarning(state);
  const isCurrent = failure === undefined && refusal === undefined;
  const health = isCurrent ? summarizeHealth(state) : undefined;
  const outdated = answeredAtMs !== undefined && labels.outdated(answeredAtMs);
  return (
    <div class="live-notices" role="status">
      {health !== undefined && (showsGoodHealth || health.level !== "good") && (
        <div class={`live-health live-${health.level}`}>
          <b>{health.verdict}</b>
          {/* The messages contain durations, which a screen reader would announce at every poll. */}
          {health.problems.length > 0 && (
            <ul aria-live="off">
              {health.problems.map((problem) => (
                <li key={problem}>{problem}</li>
              ))}
            </ul>
          )}
        </div>
      )}
      {answeredAtMs === undefined && isCurrent && <p>{labels.waiting}</p>}
      {isSilent && (
        <p class="live-bad">
          {labels.silent(failure.sinceMs, browserHost.now())} {outdated}
        </p>
      )}
      {failure?.kind === "stranger" && (
        <p class="live-bad">
          {labels.stranger} {labels.strangerHelp}
        </p>
      )}
      {failure === undefined && refusal !== undefined && (
        <p class="live-bad">
          {labels.refused(refusal)} {outdated}
        </p>
      )}
      {isCurrent &&
        lostMajorityWarnings(state).map((sentence) => (
          <p key={sentence} class="live-bad">
            {sentence}
          </p>
        ))}
      {isCurrent && suspended !== undefined && <p class="live-bad">{suspended}</p>}
      {isCurrent && behind !== undefined && <p class="live-warn">{behind}</p>}
      {status?.insecure === true && (
        <p class="live-warn">
          {labels.insecure} {isOpenToAll && labels.unprotected}
        </p>
      )}
    </div>
  );
}
