import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Button } from "../ui/controls.tsx";
import { consoleHash } from "../ui/routes.ts";
import { abbreviate, formatRelativeTime } from "./format.ts";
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

/** Laying out a megabyte of text at every poll would make the page slow. */
const shownLengthMax = 20_000;

/** Preformatted text, of which a long one shows only the start until the user asks for all. */
export function CodeBlock({ label, text }: { readonly label: string; readonly text: string }): JSX.Element {
  const [showsAll, setShowsAll] = useState(false);
  const isCut = !showsAll && text.length > shownLengthMax;
  return (
    <>
      {isCut && (
        <p class="live-cut">
          {labels.cut(shownLengthMax, text.length)}
          <Button label={labels.showAll} onPress={() => setShowsAll(true)} />
        </p>
      )}
      {/* It is focusable, so that the keyboard can scroll it. */}
      <pre class="mono live-code" tabIndex={0} role="group" aria-label={label}>
        {isCut ? abbreviate(text, shownLengthMax) : text}
      </pre>
    </>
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
