import type { JSX, ComponentChildren } from "preact";
import { Button } from "../ui/controls.tsx";
import { labels } from "./labels.ts";

const text = labels.pages;

interface PagerProps {
  readonly cursors: readonly string[];
  readonly next: string | undefined;
  readonly onCursors: (cursors: readonly string[]) => void;
}

/** Moves through a list. `cursors` holds the cursor of each page after the first, up to the current one. */
export function Pager({ cursors, next, onCursors }: PagerProps): JSX.Element {
  const isFirst = cursors.length === 0 ? text.isFirst : undefined;
  return (
    <div class="live-pages">
      <span aria-live="polite">{text.number(cursors.length + 1)}</span>
      <Button label={text.first} reason={isFirst} onPress={() => onCursors([])} />
      <Button label={text.previous} repeats reason={isFirst} onPress={() => onCursors(cursors.slice(0, -1))} />
      <Button
        label={text.next}
        repeats
        reason={next === undefined ? text.isLast : undefined}
        onPress={() => onCursors([...cursors, next ?? ""])}
      />
    </div>
  );
}

interface PrefixFieldProps {
  readonly label: string;
  readonly value: string;
  readonly onValue: (value: string) => void;
}

/** A labelled search field for the prefix of a key or ID. */
export function PrefixField({ label, value, onValue }: PrefixFieldProps): JSX.Element {
  return (
    <label class="field">
      {label}
      <input
        type="search"
        value={value}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        onInput={({ currentTarget }) => onValue(currentTarget.value)}
      />
    </label>
  );
}

interface TableProps {
  readonly label: string;
  /** A class in addition to `live-table`. */
  readonly class?: string;
  readonly columns: readonly string[];
  /** The rows. */
  readonly children: ComponentChildren;
}

/** A table. Explicit roles keep it a table for screen readers when a narrow screen shows its rows as cards. */
export function Table({ label, class: name, columns, children }: TableProps): JSX.Element {
  return (
    <table role="table" class={name === undefined ? "live-table" : `live-table ${name}`} aria-label={label}>
      <thead role="rowgroup">
        <tr role="row">
          {columns.map((column) => (
            <th key={column} scope="col" role="columnheader">
              {column}
            </th>
          ))}
        </tr>
      </thead>
      <tbody role="rowgroup">{children}</tbody>
    </table>
  );
}

/** A data cell. A row that is shown as a card puts `name` beside it. */
export function Cell({ name, ...others }: JSX.IntrinsicElements["td"] & { readonly name?: string }): JSX.Element {
  return <td role="cell" data-name={name} {...others} />;
}

/** The text of a filter value. The empty string stands for all values. */
export function formatFilterValue(value: string): string {
  return value === "" ? text.all : value;
}

interface ProblemProps {
  readonly problem: string | undefined;
  /** Whether the content after it is out of date, and therefore dimmed. */
  readonly isStale?: boolean;
}

/** Reports why data is missing or out of date. */
export function Problem({ problem, isStale = false }: ProblemProps): JSX.Element | null {
  if (problem === undefined) return null;
  return (
    <p class={isStale ? "live-warn live-wide live-outdated" : "live-warn live-wide"} role="status">
      {problem}
    </p>
  );
}
