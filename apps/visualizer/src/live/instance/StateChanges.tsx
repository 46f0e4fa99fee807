import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { formatJson } from "../format.ts";
import { diffStates } from "./diff.ts";
import { text } from "./labels.ts";

const changesMax = 20;
const valueLengthMax = 200;

/** The fields that differ between two states. */
export function StateChanges(states: { readonly before: unknown; readonly after: unknown }): JSX.Element {
  const changes = useMemo(() => diffStates(states.before, states.after), [states.before, states.after]);
  if (changes.length === 0) return <p class="live-note">{text.state.unchanged}</p>;
  return (
    <ul class="instance-changes mono" aria-label={text.state.changes}>
      {changes.slice(0, changesMax).map(({ path, before, after }) => (
        <li key={path}>
          {path !== "" && `${path}: `}
          {before !== undefined && <del>{formatJson(before, valueLengthMax)}</del>}
          {before !== undefined && after !== undefined && " → "}
          {after !== undefined && <ins>{formatJson(after, valueLengthMax)}</ins>}
        </li>
      ))}
      {changes.length > changesMax && <li>{text.more(changes.length - changesMax)}</li>}
    </ul>
  );
}
