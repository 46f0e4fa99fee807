import type { StageOptions } from "@quorate/simulator/stage";
import { stageLimits } from "@quorate/simulator/internal";
import { effect } from "@preact/signals";
import type { JSX, RefObject } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { Button, Panel, Select, SubmitButton } from "../ui/controls.tsx";
import { recordPendingUrl } from "../ui/pending-url.ts";
import { ClientPanel } from "./panels/ClientPanel.tsx";
import { type Controller, defaultOptions } from "./controller.ts";
import { DiagramPanel } from "./panels/DiagramPanel.tsx";
import { EventsPanel } from "./panels/EventsPanel.tsx";
import { clusterKeys, onPageKey } from "./keys.ts";
import { serializeLink } from "./link.ts";
import { MembersPanel } from "./panels/MembersPanel.tsx";
import { MessagesPanel } from "./panels/MessagesPanel.tsx";
import { NodePanel } from "./panels/NodePanel.tsx";
import { FrameLegend, RingLegend, Stage } from "./panels/Stage.tsx";
import { type PageState, newPageState, tabs } from "./state.ts";
import { TimePanel } from "./panels/TimePanel.tsx";
import { PartitionsPanel } from "./panels/PartitionsPanel.tsx";
import { labels } from "./labels.ts";
import "./parts.css";
import "./cluster.css";

/** The page state from the URL hash, and the callback that updates it. */
export interface ClusterPageProps {
  /** Empty for a fresh cluster. */
  readonly hash: string;
  readonly onHash: (state: string) => void;
  /** While mounted, the page registers a function here that returns a link to its current state. */
  readonly sharing: Sharing;
}

/** Provides the URL state of the current view; undefined while no page is mounted. */
export interface Sharing {
  current: (() => Promise<string>) | undefined;
}

/** Debounce delay for URL updates. */
const linkDebounceMs = 400;

/** Cluster mode: visualizes the production replica running in the simulator. */
export function ClusterPage({ hash, onHash, sharing }: ClusterPageProps): JSX.Element {
  const state = useMemo(newPageState, []);
  const { controller, viewState } = state;
  const sheet = useRef<HTMLDialogElement>(null);
  const shown = controller.shown.value;
  const isRunning = controller.isRunning.value;

  useUrlSync(controller, { hash, onHash, sharing });
  useEffect(() => startAnimationLoop(state), [isRunning]);
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => onPageKey(event, state, () => sheet.current?.showModal());
    window.addEventListener("keydown", onKey);
    return () => window.removeEventListener("keydown", onKey);
  }, []);

  if (shown === undefined) return <p class="note">{labels.loading}</p>;
  const { view } = shown;
  return (
    <main class="cluster" data-tab={viewState.tab.value}>
      <section class="cluster-stage" aria-label={labels.stage}>
        <RingLegend view={view} />
        <Stage state={state} />
        <FrameLegend />
        <TimePanel state={state} />
        <p class="told" role="status">
          {controller.message.value}
        </p>
        {view.violation !== undefined && (
          <p class="violation" role="alert">
            <b>{labels.violation(view.violation.invariant, view.violation.rule)}</b> {view.violation.detail}
          </p>
        )}
      </section>
      <TabBar state={state} />
      <div class="cluster-left">
        <ClientPanel state={state} view={view} />
        <MembersPanel state={state} view={view} />
        <PartitionsPanel state={state} view={view} />
        <NewClusterPanel state={state} onKeys={() => sheet.current?.showModal()} />
      </div>
      <div class="cluster-right">
        <NodePanel state={state} view={view} />
        <MessagesPanel state={state} view={view} />
        <EventsPanel state={state} view={view} />
      </div>
      <div class="cluster-foot">
        <DiagramPanel state={state} />
      </div>
      <ShortcutsDialog sheet={sheet} />
    </main>
  );
}

/** Loads the run from the URL, and writes changes back to the URL after a debounce delay. */
function useUrlSync(controller: Controller, { hash, onHash, sharing }: ClusterPageProps): void {
  const lastLink = useRef<string | undefined>(undefined);
  const shown = controller.shown.value;
  const isRunning = controller.isRunning.value;
  useEffect(() => {
    if (hash !== lastLink.current) void controller.open(hash);
    lastLink.current = hash;
  }, [hash]);
  useEffect(() => {
    const link = async () => (lastLink.current = await controller.createLink());
    sharing.current = link;
    return () => {
      if (sharing.current === link) sharing.current = undefined;
    };
  }, []);
  useEffect(
    () =>
      effect(() => {
        const latest = controller.shown.value;
        if (latest === undefined) return;
        recordPendingUrl("#cluster=", serializeLink({ run: latest.run, at: latest.view.step }));
      }),
    [],
  );
  useEffect(() => {
    if (shown === undefined || isRunning) return;
    const updateUrl = async () => {
      const link = await controller.createLink();
      if (link === lastLink.current) return;
      lastLink.current = link;
      onHash(link);
    };
    const timer = setTimeout(() => void updateUrl(), linkDebounceMs);
    return () => clearTimeout(timer);
  }, [shown, isRunning]);
}

function ShortcutsDialog({ sheet }: { readonly sheet: RefObject<HTMLDialogElement | null> }): JSX.Element {
  return (
    <dialog ref={sheet} class="key-sheet" aria-label={labels.keySheet}>
      <h2>{labels.keySheet}</h2>
      <table>
        <tbody>
          {clusterKeys.map(({ command, label: key, description }) => (
            <tr key={command}>
              <th scope="row">
                <kbd>{key}</kbd>
              </th>
              <td>{description}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <Button label={labels.close} onPress={() => sheet.current?.close()} />
    </dialog>
  );
}

/** Advances virtual time on each animation frame until playback stops. */
function startAnimationLoop({ controller }: PageState): (() => void) | undefined {
  if (!controller.isRunning.value) return undefined;
  let isStopped = false;
  let lastMs = performance.now();
  const onAnimationFrame = async (nowMs: number) => {
    await controller.tick(nowMs - lastMs);
    lastMs = nowMs;
    if (!isStopped) requestAnimationFrame((next) => void onAnimationFrame(next));
  };
  requestAnimationFrame((next) => void onAnimationFrame(next));
  return () => {
    isStopped = true;
  };
}

/** Selects the panel on narrow screens, where the panels do not fit side by side. */
function TabBar({ state: { viewState } }: { readonly state: PageState }): JSX.Element {
  return (
    <div class="cluster-tabs" role="group" aria-label={labels.title}>
      {tabs.map((tab) => (
        <Button
          key={tab}
          kind="quiet"
          label={labels[tab]}
          isPressed={viewState.tab.value === tab}
          onPress={() => (viewState.tab.value = tab)}
        />
      ))}
    </div>
  );
}

interface NewClusterPanelProps {
  readonly state: PageState;
  readonly onKeys: () => void;
}

/** The controls that create a new cluster and show the keyboard shortcuts. */
function NewClusterPanel({ state: { controller }, onKeys }: NewClusterPanelProps): JSX.Element {
  const [options, setOptions] = useState<StageOptions>(defaultOptions);
  const onSubmit = (event: Event) => {
    event.preventDefault();
    void controller.startRun(options);
  };
  const renderNumberField = (name: "nodes" | "seed", min: number, max: number) => (
    <label class="field">
      {labels[name]}
      <input
        type="number"
        required
        min={min}
        max={max}
        value={options[name]}
        onInput={({ currentTarget }) => setOptions({ ...options, [name]: currentTarget.valueAsNumber })}
      />
    </label>
  );
  return (
    <Panel label={labels.fresh} tab="fresh" head={<Button kind="quiet" label={labels.keys} onPress={onKeys} />}>
      <form class="panel-body ask" onSubmit={onSubmit}>
        {renderNumberField("nodes", 1, stageLimits.members)}
        {renderNumberField("seed", 0, 999_999)}
        <Select
          label={labels.birth}
          value={options.birth}
          values={Object.keys(labels.births) as StageOptions["birth"][]}
          textOf={(birth) => labels.births[birth]}
          onValue={(birth) => setOptions({ ...options, birth })}
        />
        <SubmitButton label={labels.begin} />
      </form>
    </Panel>
  );
}
