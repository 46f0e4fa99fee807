import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { messageOf } from "@quorate/primitives";
import { Button, Panel, Select } from "../../ui/controls.tsx";
import { SpaceTime } from "../../ui/space-time/SpaceTime.tsx";
import { formatKey } from "../labels.ts";
import {
  type Filter,
  type TraceNode,
  filterEvents,
  kindGroups,
  labelOf,
  nodesOf,
  matchTransmissions,
  nodeStatesAt,
  buildTraceDiagram,
} from "./model.ts";
import { type TraceFile, readTrace } from "./read.ts";
import { formatBallot, labels } from "./labels.ts";
import "../parts.css";
import "./trace.css";
import { RegisterTable } from "../panels/RegisterTable.tsx";
import { rowOfStep } from "../diagram.ts";

const fileBytesMax = 400 * 2 ** 20;

/** Opens and displays a simulator trace file. The file never leaves the browser. */
export function TracePage(): JSX.Element {
  const [file, setFile] = useState<TraceFile | undefined>(undefined);
  const [message, setMessage] = useState("");
  const [isDragOver, setDragOver] = useState(false);

  const openFile = async (chosen: File | undefined) => {
    if (chosen === undefined) return;
    if (chosen.size > fileBytesMax) return setMessage(labels.tooLarge(Math.round(chosen.size / 2 ** 20)));
    setMessage(labels.reading);
    try {
      setFile(readTrace(await chosen.text()));
      setMessage("");
    } catch (error) {
      setMessage(messageOf(error));
    }
  };
  const onDrop = (event: DragEvent) => {
    event.preventDefault();
    setDragOver(false);
    void openFile(event.dataTransfer?.files[0]);
  };
  const onDragOver = (event: DragEvent) => {
    event.preventDefault();
    setDragOver(true);
  };

  return (
    <main
      class={`trace-page ${isDragOver ? "is-over" : ""}`}
      onDrop={onDrop}
      onDragOver={onDragOver}
      onDragLeave={() => setDragOver(false)}
    >
      <div class="trace-open">
        <label class="button trace-file">
          {labels.open}
          <input
            type="file"
            class="visually-hidden"
            accept=".json,application/json"
            onChange={({ currentTarget }) => void openFile(currentTarget.files?.[0])}
          />
        </label>
        <p class="note">{isDragOver ? labels.drop : labels.intro}</p>
      </div>
      <p class="told" role="status">
        {message}
      </p>
      {file !== undefined && <TraceView key={`${file.seed} ${file.hash}`} file={file} />}
    </main>
  );
}

function TraceView({ file }: { readonly file: TraceFile }): JSX.Element {
  const { events } = file;
  const [filter, setFilter] = useState<Filter>({ node: "", key: "", kinds: kindGroups });
  // The cursor is an event, so that it stays where it is when the filter changes.
  const [at, setAt] = useState(0);
  const transmissions = useMemo(() => matchTransmissions(events), [events]);
  const shown = useMemo(() => filterEvents(events, filter), [events, filter]);
  const diagram = useMemo(() => buildTraceDiagram(events, transmissions, shown), [events, transmissions, shown]);
  const nodes = useMemo(() => nodeStatesAt(events, at), [events, at]);
  const row = rowOfStep(shown, at);
  const event = events[at];
  const violationIndex = useMemo(() => events.findIndex(({ kind }) => kind === "violation"), [events]);
  const moveToRow = (next: number) => setAt(shown[next] ?? at);

  return (
    <div class="trace-view">
      <Summary file={file} onViolation={() => setAt(Math.max(0, violationIndex))} />
      <Filters events={events} filter={filter} shown={shown.length} onFilter={setFilter} />
      <div class="trace-diagram">
        {shown.length === 0 ? (
          <p class="note">{labels.noEvents}</p>
        ) : (
          <SpaceTime {...diagram} cursor={row} onJump={moveToRow} />
        )}
      </div>
      <div class="trace-side">
        <Panel
          label={labels.event}
          head={
            <>
              <Button label={labels.back} repeats onPress={() => moveToRow(row - 1)} />
              <Button label={labels.step} repeats onPress={() => moveToRow(row + 1)} />
            </>
          }
        >
          <div class="panel-body">
            {event !== undefined && (
              <p class={`trace-event mark-${event.kind}`}>
                <span class="when">{event.atMs} ms</span> {labelOf(event)}
              </p>
            )}
            {event?.data !== undefined && <pre class="trace-data">{JSON.stringify(event.data, undefined, 1)}</pre>}
          </div>
        </Panel>
        <Panel label={labels.state}>
          <div class="panel-body">
            {nodes.map((node) => (
              <NodeState key={node.name} node={node} keyFilter={filter.key} />
            ))}
          </div>
        </Panel>
      </div>
    </div>
  );
}

function Summary({ file, onViolation }: { readonly file: TraceFile; readonly onViolation: () => void }): JSX.Element {
  const { events, violation } = file;
  return (
    <section class="trace-summary" aria-label={labels.title}>
      <p>{labels.summary(file.seed, events.length, file.virtualMs, file.hash)}</p>
      {violation === undefined ? (
        <p class="is-good">{labels.sound}</p>
      ) : (
        <div class="violation" role="alert">
          <p>
            <b>{labels.violated(violation.invariant, violation.rule)}</b>
          </p>
          <p class="violation-detail">{violation.detail}</p>
          <Button label={labels.toViolation} onPress={onViolation} />
        </div>
      )}
      <details>
        <summary>{labels.plan}</summary>
        <pre>{JSON.stringify(file.plan, undefined, 1)}</pre>
      </details>
    </section>
  );
}

interface FiltersProps {
  readonly events: TraceFile["events"];
  readonly filter: Filter;
  readonly shown: number;
  readonly onFilter: (filter: Filter) => void;
}

function Filters({ events, filter, shown, onFilter }: FiltersProps): JSX.Element {
  const nodes = useMemo(() => nodesOf(events), [events]);
  return (
    <form class="trace-filter" aria-label={labels.filter} onSubmit={(event) => event.preventDefault()}>
      <Select
        label={labels.node}
        value={filter.node}
        values={["", ...nodes]}
        textOf={(name) => name || labels.allNodes}
        onValue={(node) => onFilter({ ...filter, node })}
      />
      <label class="field">
        {labels.key}
        <input
          type="search"
          size={10}
          value={filter.key}
          onInput={({ currentTarget }) => onFilter({ ...filter, key: currentTarget.value })}
        />
      </label>
      {kindGroups.map((kind) => (
        <label key={kind} class="field">
          <input
            type="checkbox"
            checked={filter.kinds.includes(kind)}
            onChange={({ currentTarget }) =>
              onFilter({
                ...filter,
                kinds: currentTarget.checked ? [...filter.kinds, kind] : filter.kinds.filter((each) => each !== kind),
              })
            }
          />
          {labels.kinds[kind]}
        </label>
      ))}
      <span class="note" role="status">
        {labels.shown(shown, events.length)}
      </span>
    </form>
  );
}

function NodeState({ node, keyFilter }: { readonly node: TraceNode; readonly keyFilter: string }): JSX.Element {
  const { name, isUp, epoch, registers } = node;
  const listed = registers.filter(({ key }) => key.includes(keyFilter)).slice(0, 50);
  return (
    <div class="trace-node">
      <h3>
        {name} <span class={isUp ? "note" : "is-bad"}>{isUp ? labels.up : labels.down}</span>{" "}
        <span class="note">{labels.epoch(epoch)}</span>
      </h3>
      {listed.length === 0 ? (
        <p class="note">{labels.noRegisters}</p>
      ) : (
        <RegisterTable label={name} columns={[labels.key, labels.accepted, labels.promised]}>
          {listed.map(({ key, accepted, promised }) => (
            <tr key={key}>
              <th scope="row">{formatKey(key)}</th>
              <td class="mono">{formatBallot(accepted)}</td>
              <td class="mono">{formatBallot(promised)}</td>
            </tr>
          ))}
        </RegisterTable>
      )}
    </div>
  );
}
