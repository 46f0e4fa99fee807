import type { JSX } from "preact";
import { Panel, Select } from "../ui/controls.tsx";
import { Outcome, RepairButtons, useAction } from "./actions.tsx";
import { InstanceLink, RelativeTime, StackTrace } from "./details.tsx";
import { Cell, Pager, Problem, Table, formatFilterValue } from "./list-controls.tsx";
import { type FailureAction, type WorkFailure, fetchFailures, resolveFailure } from "./machine-api.ts";
import { mayOnInstance } from "./permissions.ts";
import { useHistoryState } from "./use-history-state.ts";
import { usePolledPage } from "./use-polled.ts";
import { labels } from "./labels.ts";
import { describeFailedCall } from "./work-text.ts";

const text = labels.failures;
const kinds = ["", "alarm", "message", "effect"];
const limit = 10;

interface FailuresPanelProps {
  readonly base: string;
  /** Empty selects all machines. */
  readonly machine: string;
  /** Selects one instance. The panel is then hidden until it has something to report. */
  readonly id?: string;
}

/** A paginated list of failed alarms, messages and effects, each of which can be retried or discarded. */
export function FailuresPanel({ base, machine, id = "" }: FailuresPanelProps): JSX.Element | null {
  const [kind, setKind] = useHistoryState("failures kind", "");
  const query = { machine, id, kind, limit };
  const {
    value: page,
    problem,
    isStale,
    refresh,
    cursors,
    setCursors,
  } = usePolledPage("failures", base, query, fetchFailures);
  const { outcome, run } = useAction(refresh);
  const applyAction = (failure: WorkFailure, action: FailureAction): Promise<boolean> =>
    run(
      `${action} the ${text.subject(failure)}`,
      (signal) => resolveFailure(base, failure.failureId, action, signal),
      () => text.done[action](text.subject(failure)),
    );
  const selectKind = (value: string): void => {
    setKind(value);
    setCursors([]);
  };
  const isEmpty = (page?.items.length ?? 0) === 0 && cursors.length === 0;
  if (id !== "" && isEmpty && outcome === undefined && problem === undefined) return null;
  const filter = (
    <Select label={text.kind} value={kind} values={kinds} textOf={formatFilterValue} onValue={selectKind} />
  );
  return (
    <Panel label={text.title} class="live-panel live-wide" head={id === "" && filter}>
      <p class="live-note">{text.subtitle}</p>
      <Outcome outcome={outcome} />
      <Problem problem={problem} isStale={isStale} />
      {page === undefined && problem === undefined && <p class="live-note">{labels.pages.loading}</p>}
      {page?.items.length === 0 && (
        <p>{cursors.length > 0 || page.next !== undefined ? labels.pages.empty : text.none}</p>
      )}
      {page !== undefined && page.items.length > 0 && (
        <Table
          label={text.title}
          class="live-failures"
          columns={[text.instance, text.work, text.cause, text.failed, text.actions]}
        >
          {page.items.map((failure) => (
            <FailureRow key={failure.failureId} failure={failure} onAction={(action) => applyAction(failure, action)} />
          ))}
        </Table>
      )}
      {(cursors.length > 0 || page?.next !== undefined) && (
        <Pager cursors={cursors} next={page?.next} onCursors={setCursors} />
      )}
    </Panel>
  );
}

interface FailureRowProps {
  readonly failure: WorkFailure;
  readonly onAction: (action: FailureAction) => Promise<unknown>;
}

function FailureRow({ failure, onAction }: FailureRowProps): JSX.Element {
  const { machine, id, kind, reason, message, stack, failedAtMs, count } = failure;
  return (
    <tr role="row">
      <th scope="row" role="rowheader" class="mono">
        <InstanceLink machine={machine} id={id} />
      </th>
      <Cell name={text.work} class="live-long">
        {kind} <span class="mono">{describeFailedCall(failure)}</span>
      </Cell>
      <Cell name={text.cause} class="live-long">
        {message}
        <small>{reason}</small>
        <StackTrace stack={stack} />
      </Cell>
      <Cell name={text.failed}>
        <RelativeTime atMs={failedAtMs} isPast />
        {count > 1 && <small>{text.times(count)}</small>}
      </Cell>
      <Cell class="live-actions">
        <RepairButtons
          text={text.buttons}
          subject={text.subject(failure)}
          onRetry={mayOnInstance("execute", machine, id) ? () => onAction("retry") : undefined}
          onRemove={mayOnInstance("write", machine, id) ? () => onAction("discard") : undefined}
        />
      </Cell>
    </tr>
  );
}
