import type { JSX } from "preact";
import { AutopilotPanel } from "./AutopilotPanel.tsx";
import { ChangePanel } from "./ChangePanel.tsx";
import { MembersPanel } from "./MembersPanel.tsx";
import { PlotsPanel } from "./PlotsPanel.tsx";
import { RegistersPanel } from "./RegistersPanel.tsx";
import type { Identity } from "./session.ts";
import type { LiveState } from "./state.ts";
import { StatusPanel } from "./StatusPanel.tsx";

interface ClusterPageProps {
  readonly base: string;
  readonly state: LiveState;
  readonly identity: Identity | undefined;
}

/** The cluster as one node sees it. It works without a quorum. */
export function ClusterPage({ base, state, identity }: ClusterPageProps): JSX.Element {
  const { status } = state;
  // The list of registers opens on all keys.
  const mayInspect =
    identity?.permissions.some(({ right, on, isPrefix }) => right === "admin" && isPrefix && "kv/".startsWith(on)) ===
    true;
  // A node that proxies requests does not know whether autopilot is enabled, so the page queries a voter through it.
  const showsAutopilot = state.runsAutopilot || (status?.role !== undefined && status.role !== "voter");
  return (
    <>
      <div class="live-column">
        {status !== undefined && <StatusPanel status={status} answeredAtMs={state.answeredAtMs} />}
        {showsAutopilot && <AutopilotPanel base={base} />}
        <ChangePanel state={state} />
      </div>
      <MembersPanel state={state} />
      <PlotsPanel track={state.track} />
      {status !== undefined && mayInspect && <RegistersPanel base={base} status={status} />}
    </>
  );
}
