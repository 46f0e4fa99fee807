import type { JSX } from "preact";
import { Button } from "../ui/controls.tsx";
import { labels } from "./labels.ts";

const text = labels.pages;

/** Moves through a list. `cursors` holds the cursor of each page after the first, up to the current one. */
export function Pager({
  cursors,
  next,
  onCursors,
}: {
  readonly cursors: readonly string[];
  readonly next: string | undefined;
  readonly onCursors: (cursors: readonly string[]) => void;
}): JSX.Element {
  const isFirst = cursors.length === 0 ? text.isFirst : undefined;
  return (
    <div class="live-pages">
      <span aria-live="polite">{text.number(cursors.length + 1)}</span>
      <Button label={text.first} reason={isFirst} onPress={() => onCursors([])} />
      <Button label={text.previous} reason={isFirst} onPress={() => onCursors(cursors.slice(0, -1))} />
      <Button
        label={text.next}
        reason={next === undefined ? text.isLast : undefined}
        onPress={() => onCursors([...cursors, next ?? ""])}
      />
    </div>
  );
}

/** A labelled drop-down list. The empty string stands for all values. */
export function Choice({
  label,
  value,
  values,
  onValue,
}: {
  readonly label: string;
  readonly value: string;
  readonly values: readonly string[];
  readonly onValue: (value: string) => void;
}): JSX.Element {
  return (
    <label class="field">
      {label}
      <select value={value} onChange={({ currentTarget }) => onValue(currentTarget.value)}>
        {values.map((each) => (
          <option key={each} value={each}>
            {each === "" ? text.all : each}
          </option>
        ))}
      </select>
    </label>
  );
}

/** A labelled search field for the prefix of a key or ID. */
export function PrefixField({
  label,
  value,
  hint,
  onValue,
}: {
  readonly label: string;
  readonly value: string;
  readonly hint?: string;
  readonly onValue: (value: string) => void;
}): JSX.Element {
  return (
    <label class="field">
      {label}
      <input
        type="search"
        value={value}
        placeholder={hint}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        onInput={({ currentTarget }) => onValue(currentTarget.value)}
      />
    </label>
  );
}

/** The header row of a table. The roles are explicit, because the phone layout changes how rows are displayed. */
export function TableHead({ names }: { readonly names: readonly string[] }): JSX.Element {
  return (
    <thead role="rowgroup">
      <tr role="row">
        {names.map((name) => (
          <th key={name} scope="col" role="columnheader">
            {name}
          </th>
        ))}
      </tr>
    </thead>
  );
}

/** Reports why a list is missing or out of date. */
export function Problem({ problem }: { readonly problem: string | undefined }): JSX.Element | null {
  if (problem === undefined) return null;
  return (
    <p class="live-warn" role="status">
      {problem}
    </p>
  );
}
