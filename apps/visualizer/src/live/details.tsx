import type { JSX } from "preact";
import { consoleHash } from "../ui/routes.ts";
import { formatRelativeTime } from "./format.ts";
import { labels } from "./labels.ts";
import { browserHost } from "./polling.ts";

export function InstanceLink({ machine, id }: { readonly machine: string; readonly id: string }): JSX.Element {
  return (
    <a href={consoleHash("instance", machine, id)}>
      {machine}/{id}
    </a>
  );
}

/** `isPast` keeps a past event from appearing in the future when the browser's clock is behind. */
export function RelativeTime({ atMs, isPast }: { readonly atMs: number; readonly isPast?: boolean }): JSX.Element {
  const inMs = atMs - browserHost.now();
  return (
    <time title={new Date(atMs).toLocaleString()}>
      {formatRelativeTime(isPast === true ? Math.min(0, inMs) : inMs)}
    </time>
  );
}

/** Preformatted text. It is focusable, so that the keyboard can scroll it. */
export function CodeBlock({ label, text }: { readonly label: string; readonly text: string }): JSX.Element {
  return (
    <pre class="mono live-code" tabIndex={0} role="group" aria-label={label}>
      {text}
    </pre>
  );
}

export function StackTrace({ stack }: { readonly stack: string | undefined }): JSX.Element | null {
  if (stack === undefined) return null;
  return (
    <details>
      <summary>{labels.stack}</summary>
      <CodeBlock label={labels.stack} text={stack} />
    </details>
  );
}
