import type { OperationView, StageOperation } from "@quorate/simulator/stage";
import { stageLimits } from "@quorate/simulator/internal";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Panel, Select, SubmitButton } from "../../ui/controls.tsx";
import type { PanelProps } from "../state.ts";
import { selectRequestNode } from "../membership-commands.ts";
import { describeOutcome, validateText, labels } from "../labels.ts";

/** The maximum number of operations listed, newest first. */
const listedMax = 30;
const operationNames: readonly StageOperation[] = ["put", "get", "increment", "delete"];

/** The client panel: sends operations through a chosen node and lists their results. */
export function ClientPanel({ state: { controller, viewState }, view }: PanelProps): JSX.Element {
  const [request, setRequest] = useState({ operation: "put" as StageOperation, key: "colour", value: "blue" });
  const { operation, key, value } = request;
  const hasValue = operation === "put";
  const through = selectRequestNode(view, viewState.node.value);
  const problem = validateText(labels.key, key) ?? (hasValue ? validateText(labels.value, value) : undefined);
  const onSubmit = (event: Event) => {
    event.preventDefault();
    if (problem !== undefined) return;
    void controller.execute({ kind: "operate", node: through, operation, key, value: hasValue ? value : "" });
  };
  return (
    <Panel label={labels.ask} tab="ask">
      <form class="panel-body ask" onSubmit={onSubmit}>
        <label class="field">
          {labels.through}
          <select value={through} onChange={({ currentTarget }) => (viewState.node.value = currentTarget.value)}>
            {view.nodes.map(({ name, stage }) => (
              <option key={name} disabled={stage === "down" && name !== through}>
                {name}
              </option>
            ))}
          </select>
        </label>
        <Select
          label={labels.operation}
          value={operation}
          values={operationNames}
          onValue={(name) => setRequest({ ...request, operation: name })}
        />
        <TextField
          label={labels.key}
          text={key}
          lengthMax={stageLimits.keyLength}
          isRequired
          onText={(text) => setRequest({ ...request, key: text })}
        />
        {hasValue && (
          <TextField
            label={labels.value}
            text={value}
            lengthMax={stageLimits.valueLength}
            isRequired={false}
            onText={(text) => setRequest({ ...request, value: text })}
          />
        )}
        {problem !== undefined && (
          <p class="note is-bad" role="alert">
            {problem}
          </p>
        )}
        <SubmitButton label={labels.askNow} />
      </form>
      <Operations operations={view.operations} />
    </Panel>
  );
}

interface TextFieldProps {
  readonly label: string;
  readonly text: string;
  readonly lengthMax: number;
  readonly isRequired: boolean;
  readonly onText: (text: string) => void;
}

function TextField({ label, text, lengthMax, isRequired, onText }: TextFieldProps): JSX.Element {
  return (
    <label class="field">
      {label}
      <input
        required={isRequired}
        size={8}
        maxLength={lengthMax}
        value={text}
        aria-invalid={validateText(label, text) === undefined ? undefined : "true"}
        onInput={({ currentTarget }) => onText(currentTarget.value)}
      />
    </label>
  );
}

/** Lists the clients' operations and their results, newest first. */
export function Operations({ operations }: { readonly operations: readonly OperationView[] }): JSX.Element {
  return (
    <ul class="operations" aria-label={labels.asked}>
      {operations.length === 0 && <li class="note">{labels.nothingAsked}</li>}
      {operations
        .slice(-listedMax)
        .toReversed()
        .map((each) => (
          <li key={each.id} class={`operation is-${each.state}`}>
            <span>
              {each.asked} <b>{each.key}</b> · {each.node}
            </span>
            <span class="outcome">{describeOutcome(each)}</span>
          </li>
        ))}
    </ul>
  );
}
