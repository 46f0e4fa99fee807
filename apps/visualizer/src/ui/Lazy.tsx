import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { messageOf } from "@quorate/primitives";
import { labels } from "./labels.ts";

/** A page that is loaded on first display. `load` must keep its identity across renders. */
export interface LazyProps<Props> {
  readonly load: () => Promise<(props: Props) => JSX.Element | null>;
  readonly props: Props;
}

/** Renders a page once its code has loaded, or an error message if loading fails. */
export function Lazy<Props extends object>({ load, props }: LazyProps<Props>): JSX.Element {
  const [Loaded, setLoaded] = useState<((props: Props) => JSX.Element | null) | undefined>(undefined);
  const [problem, setProblem] = useState<string | undefined>(undefined);
  useEffect(() => {
    let isWanted = true;
    setLoaded(undefined);
    load().then(
      (component) => isWanted && setLoaded(() => component),
      (error: unknown) => isWanted && setProblem(messageOf(error)),
    );
    return () => {
      isWanted = false;
    };
  }, [load]);
  if (problem !== undefined) return <p class="notice bad">{labels.loadFailed(problem)}</p>;
  return Loaded === undefined ? <p class="notice">{labels.loading}</p> : <Loaded {...props} />;
}
