import type { JSX } from "preact";
import { type FrameLook, letters } from "../words.ts";

/** The icon of a frame kind. It is decorative, because the adjacent text has the same information. */
export function Badge({ look }: { readonly look: FrameLook }): JSX.Element {
  return (
    <i class={`look look-${look}`} aria-hidden="true">
      <b>{letters[look]}</b>
    </i>
  );
}
