import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { announced, toast } from "./announce.ts";
import { Button, Select } from "./controls.tsx";
import { keyTable } from "./keys.ts";
import { type Route, hashOf } from "./routes.ts";
import { applyTheme, theme, themes } from "./theme.ts";
import { labels } from "./labels.ts";
import "./shell.css";

/** The features of the top bar besides the section links. */
export interface ShellProps {
  readonly route: Route;
  /** Whether a node serves the page, so that the live view is available. */
  readonly hasLive: boolean;
  readonly onShare: () => void;
  readonly onHelp: () => void;
  readonly children: ComponentChildren;
}

/** The page frame: the top bar and the ARIA live regions. */
export function Shell({ route, hasLive, onShare, onHelp, children }: ShellProps): JSX.Element {
  return (
    <>
      <header class="bar">
        <a class="bar-name" href="#">
          <strong>{labels.name}</strong> <span>{labels.tagline}</span>
        </a>
        <nav aria-label={labels.sections}>
          {sections.map(({ label, kinds, to }) => (
            <a key={label} href={hashOf(to)} aria-current={kinds.includes(route.kind) ? "page" : undefined}>
              {label}
            </a>
          ))}
          {hasLive && (
            <a href="#live" aria-current={["live", "start"].includes(route.kind) ? "page" : undefined}>
              {labels.live}
            </a>
          )}
        </nav>
        <div class="bar-tools">
          <Button label={labels.share} onPress={onShare} />
          <Select
            label={labels.theme}
            isLabelHidden
            value={theme.value}
            values={themes}
            textOf={(name) => labels.themes[name]}
            onValue={applyTheme}
          />
          <Button label={labels.help} title="?" onPress={onHelp} />
        </div>
      </header>
      {children}
      <p class="visually-hidden" role="status" aria-live="polite">
        {announced.value}
      </p>
      {toast.value !== "" && (
        <p class="toast" aria-hidden="true">
          {toast.value}
        </p>
      )}
    </>
  );
}

const sections: readonly { readonly label: string; readonly kinds: readonly Route["kind"][]; readonly to: Route }[] = [
  { label: labels.code, kinds: ["code", "run"], to: { kind: "code" } },
  { label: labels.lessons, kinds: ["lessons", "lesson"], to: { kind: "lessons" } },
  { label: labels.cluster, kinds: ["cluster"], to: { kind: "cluster", state: "" } },
  { label: labels.trace, kinds: ["trace"], to: { kind: "trace" } },
];

interface HelpSheetProps {
  readonly isOpen: boolean;
  readonly onClose: () => void;
}

/** The keyboard help dialog, generated from the shortcut table. */
export function HelpSheet({ isOpen, onClose }: HelpSheetProps): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    if (isOpen) dialog.current?.showModal();
    else dialog.current?.close();
  }, [isOpen]);
  return (
    <dialog ref={dialog} class="help" aria-labelledby="help-title" onClose={onClose}>
      <header class="help-head">
        <h2 id="help-title">{labels.helpTitle}</h2>
        <Button label={labels.close} onPress={onClose} />
      </header>
      <p>{labels.helpHow}</p>
      <dl class="help-keys">
        {keyTable.map(({ command, label }) => (
          <div key={command}>
            <dt>
              <kbd>{label}</kbd>
            </dt>
            <dd>{labels.keys[command]}</dd>
          </div>
        ))}
      </dl>
      <p class="help-note">{labels.helpNote}</p>
    </dialog>
  );
}
