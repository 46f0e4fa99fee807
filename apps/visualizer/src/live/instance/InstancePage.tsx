import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { Button } from "../../ui/controls.tsx";
import { Outcome, busyReason, useAction } from "../actions.tsx";
import { CodeBlock, RelativeTime } from "../details.tsx";
import { FailuresPanel } from "../FailuresPanel.tsx";
import { formatJsonBlock } from "../format.ts";
import { labels } from "../labels.ts";
import { Problem } from "../list-controls.tsx";
import { fetchInstances } from "../machine-api.ts";
import { mayOnInstance } from "../permissions.ts";
import { usePolledRequest } from "../use-polled.ts";
import {
  type Address,
  type Description,
  type Repair,
  type RunRepair,
  fetchDescription,
  fetchHistory,
  sendRepair,
} from "./api.ts";
import { text } from "./labels.ts";
import { StatePanel } from "./StatePanel.tsx";
import { TimelinePanel } from "./TimelinePanel.tsx";
import { WorkPanel } from "./WorkPanel.tsx";
import "./instance.css";

/** What an instance did and is doing, and its repairs. */
export function InstancePage(address: Address): JSX.Element {
  // Browsers remove the segments "." and ".." from a URL path, even if they are percent-encoded.
  const isAddressable = ![address.machine, address.id].some((segment) => segment === "." || segment === "..");
  return isAddressable ? <Panels {...address} /> : <ListedState {...address} />;
}

function Panels(address: Address): JSX.Element {
  const key = JSON.stringify(address);
  const {
    value: instance,
    problem,
    isStale,
    refresh,
  } = usePolledRequest(key, (signal) => fetchDescription(address, signal));
  const history = usePolledRequest(key, (signal) => fetchHistory(address, signal));
  const { outcome, onRepair } = useRepairs(address, instance, () => {
    refresh();
    history.refresh();
  });
  const warning = problem !== undefined && <Problem problem={problem} isStale={isStale} />;
  if (instance === undefined) return warning || <p class="live-note">{labels.pages.loading}</p>;
  const busy = busyReason();
  const toggle = instance.pausedAtMs === undefined ? "pause" : "resume";
  const status = statusOf(instance);
  return (
    <>
      {warning}
      <section class="live-wide instance-status" aria-label={text.status}>
        <strong class={`instance-badge instance-${status}`}>
          {status} {instance.pausedAtMs !== undefined && <RelativeTime atMs={instance.pausedAtMs} isPast />}
        </strong>
        <p>{text.statuses[status]}</p>
        {instance.status === "live" && onRepair !== undefined && (
          <Button label={text[toggle]} reason={busy} onPress={() => void onRepair(toggle)} />
        )}
      </section>
      <Outcome outcome={outcome} />
      <FailuresPanel {...address} />
      <div class="live-column">
        <WorkPanel instance={instance} onRepair={onRepair} />
        <StatePanel instance={instance} busy={busy} onRepair={onRepair} />
      </div>
      <TimelinePanel address={address} history={history} />
    </>
  );
}

/** Runs repairs, and keeps the last outcome while it is true. `onRepair` is undefined if the user may not repair. */
function useRepairs(address: Address, instance: Description | undefined, onSettled: () => void) {
  const { outcome, run, dismiss } = useAction(onSettled);
  const lastDone = useRef<Repair | undefined>(undefined);
  // Anyone can pause or resume the instance. An action restarts the polling, so each later description follows it.
  useLayoutEffect(() => {
    const isPaused = instance?.pausedAtMs !== undefined;
    if (lastDone.current === (isPaused ? "resume" : "pause")) dismiss();
  }, [instance]);
  const onRepair: RunRepair = async (repair, json) => {
    const { request, done, unchanged } = text.repairs[repair];
    lastDone.current = undefined;
    const isDone = await run(
      request,
      (signal) => sendRepair(address, repair, json, signal),
      (changed) => (changed ? done : unchanged),
    );
    if (isDone) lastDone.current = repair;
    return isDone;
  };
  return { outcome, onRepair: mayOnInstance("admin", address.machine, address.id) ? onRepair : undefined };
}

function statusOf({ status, pausedAtMs, effects }: Description): string {
  if (status !== "live") return status;
  if (pausedAtMs !== undefined) return "paused";
  return effects.some(({ error }) => error !== undefined) ? "retrying" : status;
}

/** Reads the state from the list of instances, which takes the ID as a query parameter. */
function ListedState({ base, machine, id }: Address): JSX.Element {
  const { value, problem, isStale } = usePolledRequest(base, (signal) =>
    fetchInstances(base, { machine, prefix: id, after: undefined, limit: 1 }, signal),
  );
  const instance = value?.items.find((each) => each.id === id);
  return (
    <div class="live-wide">
      <Problem problem={problem ?? text.notAddressable} isStale={isStale} />
      {instance !== undefined && <CodeBlock label={text.state.title} text={formatJsonBlock(instance.state)} />}
    </div>
  );
}
