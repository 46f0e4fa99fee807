import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { Button, Panel, Select } from "../ui/controls.tsx";
import { formatRelativeTime } from "./format.ts";
import { Pager, Problem, Table, formatFilterValue } from "./list-controls.tsx";
import { type FailureAction, type WorkFailure, fetchFailures, resolveFailure } from "./machine-api.ts";
import { browserHost } from "./polling.ts";
import { usePolledRequest } from "./use-polled.ts";
import { labels } from "./labels.ts";
import { describeFailedCall } from "./work-text.ts";

const text = labels.failures;
const kinds = ["", "alarm", "message", "effect"];
const limit = 10;
const actionTimeoutMs = 10_000;

interface FailuresPanelProps {
  readonly base: string;
  readonly machines: readonly string[];
}

/** A paginated list of failed alarms, messages and effects, each of which can be retried or discarded. */
export function FailuresPanel({ base, machines }: FailuresPanelProps): JSX.Element {
  const [filter, setFilter] = useState({ machine: "", kind: "" });
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const [outcome, setOutcome] = useState<{ readonly isDone: boolean; readonly message: string }>();
  const outcomeLine = useRef<HTMLParagraphElement>(null);
  const query = { ...filter, limit, after: cursors.at(-1) };
  const queryKey = JSON.stringify([base, query]);
  const { value: page, problem, refresh } = usePolledRequest(queryKey, (signal) => fetchFailures(base, query, signal));
  const updateFilter = (changes: Partial<typeof filter>): void => {
    setFilter({ ...filter, ...changes });
    setCursors([]);
  };
  const applyAction = async (failure: WorkFailure, action: FailureAction): Promise<void> => {
    const subject = text.subject(failure);
    try {
      const response = await resolveFailure(base, failure.failureId, action, AbortSignal.timeout(actionTimeoutMs));
      const isDone = response.kind === "ok";
      setOutcome({ isDone, message: isDone ? text.done[action](subject) : labels.refused(response.detail) });
    } catch {
      setOutcome({ isDone: false, message: text.unknownOutcome(action, subject) });
    }
    // The row with the focused button is about to disappear.
    outcomeLine.current?.focus();
    refresh();
  };
  const { machine, kind } = filter;
  return (
    <Panel label={text.title} class="live-panel live-wide">
      <form class="live-query" onSubmit={(event) => event.preventDefault()}>
        <Select
          label={labels.instances.machine}
          value={machine}
          values={[...new Set(["", ...machines, machine])]}
          textOf={formatFilterValue}
          onValue={(value) => updateFilter({ machine: value })}
        />
        <Select
          label={text.kind}
          value={kind}
          values={kinds}
          textOf={formatFilterValue}
          onValue={(value) => updateFilter({ kind: value })}
        />
      </form>
      <p ref={outcomeLine} role="status" tabIndex={-1} class={outcome?.isDone === false ? "live-warn" : "live-note"}>
        {outcome?.message ?? text.subtitle}
      </p>
      <Problem problem={problem} />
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
  readonly onAction: (action: FailureAction) => Promise<void>;
}

function FailureRow({ failure, onAction }: FailureRowProps): JSX.Element {
  const [step, setStep] = useState<"idle" | "confirming" | "busy">("idle");
  const { machine, id, kind, reason, message, failedAtMs, count } = failure;
  const runAction = (action: FailureAction): void => {
    setStep("busy");
    void onAction(action).then(() => setStep("idle"));
  };
  const busy = step === "busy" ? text.busy : undefined;
  const buttonProps = (label: string) => ({ label, name: `${label}: ${text.subject(failure)}`, reason: busy });
  // Confirmation swaps the buttons' positions, so that a double click cannot discard a failure.
  const isConfirming = step === "confirming";
  return (
    <tr role="row">
      <th scope="row" role="rowheader" class="mono">
        {machine}/{id}
      </th>
      <td role="cell" data-name={text.work} class="live-long">
        {kind} <span class="mono">{describeFailedCall(failure)}</span>
      </td>
      <td role="cell" data-name={text.cause} class="live-long">
        {message}
        <small>{reason}</small>
      </td>
      <td role="cell" data-name={text.failed}>
        <time title={new Date(failedAtMs).toLocaleString()}>
          {formatRelativeTime(Math.min(0, failedAtMs - browserHost.now()))}
        </time>
        {count > 1 && <small>{text.times(count)}</small>}
      </td>
      <td role="cell" class="live-actions">
        <Button
          {...buttonProps(isConfirming ? text.confirm : text.retry)}
          kind={isConfirming ? "danger" : "plain"}
          onPress={() => runAction(isConfirming ? "discard" : "retry")}
        />
        <Button
          {...buttonProps(isConfirming ? text.cancel : text.discard)}
          kind={isConfirming ? "plain" : "danger"}
          onPress={() => setStep(isConfirming ? "idle" : "confirming")}
        />
      </td>
    </tr>
  );
}
