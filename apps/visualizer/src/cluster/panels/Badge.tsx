import type { JSX } from "preact";
import { type FrameStyle, letters } from "../labels.ts";

/** The icon of a frame kind. It is decorative, because the adjacent text has the same information. */
export function Badge({ frameStyle }: { readonly frameStyle: FrameStyle }): JSX.Element {
  return (
    <i class={`look look-${frameStyle}`} aria-hidden="true">
      <b>{letters[frameStyle]}</b>
    </i>
  );
}
