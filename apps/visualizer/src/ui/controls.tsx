import type { ComponentChildren, JSX } from "preact";
import "./controls.css";

/** A button. If `reason` is set, the button is disabled and exposes the reason. */
export interface ButtonProps {
  /** The visible text. */
  readonly label: string;
  /** The accessible name, where the label alone is not unique in its region; it begins with the label. */
  readonly name?: string;
  readonly reason?: string | undefined;
  readonly kind?: "plain" | "primary" | "danger" | "quiet";
  readonly isPressed?: boolean;
  readonly title?: string;
  /** Whether the lesson asks the user to press this button next. */
  readonly isHinted?: boolean;
  /** Whether every click of a rapid series counts, as for stepping. Otherwise a double click acts once. */
  readonly repeats?: boolean;
  readonly onPress: () => void;
}

/** A button that stays focusable while it is disabled, so that the keyboard does not lose its place. */
export function Button({
  label,
  name,
  reason,
  kind = "plain",
  isPressed,
  title,
  isHinted,
  repeats = false,
  onPress,
}: ButtonProps): JSX.Element {
  const isDisabled = reason !== undefined;
  return (
    <button
      type="button"
      class={`button button-${kind} ${isHinted === true ? "is-hinted" : ""}`}
      aria-label={name}
      aria-disabled={isDisabled ? "true" : undefined}
      aria-description={reason}
      aria-pressed={isPressed === undefined ? undefined : isPressed ? "true" : "false"}
      title={reason ?? title}
      // The browser counts clicks by position, so this also covers a button that the first click moved there.
      onClick={({ detail }) => !isDisabled && (repeats || detail <= 1) && onPress()}
    >
      {label}
    </button>
  );
}

/** Submits its form, once on a double click. */
export function SubmitButton({ label, isBusy }: { readonly label: string; readonly isBusy?: boolean }): JSX.Element {
  return (
    <button
      type="submit"
      class="button button-primary"
      aria-disabled={isBusy === true ? "true" : undefined}
      onClick={(event) => event.detail > 1 && event.preventDefault()}
    >
      {label}
    </button>
  );
}

/** A named part of the page. On a phone only the panels of the chosen tab are shown. */
export interface PanelProps {
  readonly label: string;
  readonly class?: string;
  /** The tab that shows this panel in the phone layout. Without one, the panel is always shown. */
  readonly tab?: string;
  /** Content shown beside the heading. */
  readonly head?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A region with a heading. */
export function Panel({ label, tab, head, children, class: name = "" }: PanelProps): JSX.Element {
  return (
    <section class={`panel ${name}`} aria-label={label} data-tab={tab}>
      <div class="panel-head">
        <h2>{label}</h2>
        {head}
      </div>
      {children}
    </section>
  );
}

interface SelectProps<Value> {
  readonly label: string;
  /** Whether only screen readers announce the label. */
  readonly isLabelHidden?: boolean;
  readonly value: Value | undefined;
  readonly values: readonly Value[];
  /** The text of an option. Default: its value. */
  readonly textOf?: (value: Value, index: number) => string;
  readonly onValue: (value: Value) => void;
}

/** A labelled drop-down list. */
export function Select<Value extends string | number>(props: SelectProps<Value>): JSX.Element {
  const { label, isLabelHidden = false, value, values, textOf = String, onValue } = props;
  return (
    <label class="field">
      {isLabelHidden ? <span class="visually-hidden">{label}</span> : label}
      <select value={value} onChange={({ currentTarget }) => onValue(values[currentTarget.selectedIndex] as Value)}>
        {values.map((each, index) => (
          <option key={each} value={each}>
            {textOf(each, index)}
          </option>
        ))}
      </select>
    </label>
  );
}
