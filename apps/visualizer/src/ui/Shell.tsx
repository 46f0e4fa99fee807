import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { announced, toast } from "./announce.ts";
import { Button, Select } from "./controls.tsx";
import { type KeyCommand, keyTable } from "./keys.ts";
import { type ConsoleRoute, type Route, consoleHash, hashOf } from "./routes.ts";
import { applyTheme, theme, themes } from "./theme.ts";
import { labels } from "./labels.ts";
import "./shell.css";

/** The features of the top bar besides the section links. */
export interface ShellProps {
  readonly route: Route;
  /** Whether a node serves the page, so that the console is available. */
  readonly hasLive: boolean;
  /** Shown among the tools of the console. */
  readonly account: ComponentChildren;
  readonly onShare: () => void;
  readonly onHelp: () => void;
  readonly children: ComponentChildren;
}

/** The page frame: the top bar and the ARIA live regions. */
export function Shell({ route, hasLive, account, onShare, onHelp, children }: ShellProps): JSX.Element {
  const isConsole = route.kind === "console";
  // The URL of these pages is their run, which the link to the page would discard.
  const holdsRun = route.kind === "code" || route.kind === "run" || route.kind === "cluster";
  return (
    <>
      <header class="bar">
        <a class="bar-name" href="#">
          <strong>{labels.name}</strong> <span>{isConsole ? labels.consoleTagline : labels.tagline}</span>
        </a>
        <nav aria-label={labels.sections}>
          {(isConsole ? consoleLinks(route) : tutorialLinks(route, hasLive)).map(({ label, href, isCurrent }) => (
            <a
              key={label}
              href={href}
              aria-current={isCurrent ? "page" : undefined}
              onClick={(event) => isCurrent && holdsRun && event.preventDefault()}
            >
              {label}
            </a>
          ))}
        </nav>
        <div class="bar-tools">
          {isConsole ? account : <Button label={labels.share} onPress={onShare} />}
          <Select
            label={labels.theme}
            isLabelHidden
            value={theme.value}
            values={themes}
            textOf={(name) => labels.themes[name]}
            onValue={applyTheme}
          />
          {!isConsole && <Button label={labels.help} title="?" onPress={onHelp} />}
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
  { label: labels.lessons, kinds: ["course", "lessons", "lesson"], to: { kind: "lessons" } },
  { label: labels.cluster, kinds: ["cluster"], to: { kind: "cluster", state: "" } },
  { label: labels.trace, kinds: ["trace"], to: { kind: "trace" } },
];

interface Link {
  readonly label: string;
  readonly href: string;
  readonly isCurrent: boolean;
}

function tutorialLinks({ kind }: Route, hasConsole: boolean): readonly Link[] {
  const links = sections.map(({ label, kinds, to }) => ({ label, href: hashOf(to), isCurrent: kinds.includes(kind) }));
  return hasConsole ? [...links, { label: labels.console, href: consoleHash("cluster"), isCurrent: false }] : links;
}

function consoleLinks(route: ConsoleRoute): readonly Link[] {
  const links = (["cluster", "keys", "machines", "failures"] as const).map((page) => ({
    label: labels.consolePages[page],
    href: consoleHash(page),
    isCurrent: page === (route.page === "key" ? "keys" : route.page),
  }));
  return [...links, { label: labels.tutorial, href: hashOf({ kind: "lessons" }), isCurrent: false }];
}

/** The shortcuts of a page: those that move between steps, those of the code page, or both. */
export type HelpKeys = "steps" | "code" | "both";

interface HelpSheetProps {
  readonly keys: HelpKeys;
  readonly isOpen: boolean;
  readonly onClose: () => void;
}

/** The keyboard help dialog, generated from the shortcut table. */
export function HelpSheet({ keys, isOpen, onClose }: HelpSheetProps): JSX.Element {
  const stepKeys: Partial<Record<KeyCommand, string>> = keys === "code" ? {} : labels.stepKeys;
  const hasCode = keys !== "steps";
  const bindings = keyTable.filter(({ command }) => hasCode || command in stepKeys);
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
      {hasCode && <p>{labels.helpHow}</p>}
      <dl class="help-keys">
        {bindings.map(({ command, label, description }) => (
          <div key={command}>
            <dt>
              <kbd>{label}</kbd>
            </dt>
            <dd>{stepKeys[command] ?? description}</dd>
          </div>
        ))}
      </dl>
      {hasCode && <p class="help-note">{labels.helpNote}</p>}
    </dialog>
  );
}
