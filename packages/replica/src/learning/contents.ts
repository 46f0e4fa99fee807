import { type Ballot, isZeroBallot } from "@quorate/synod";
import type { Current } from "../api/change.ts";
import { type Content, decodeContent } from "../content/envelope.ts";

/**
 * Decodes a register's content. Returns undefined if it has no revision, because it was not written since its creation
 * or garbage collection. Also returns undefined for undecodable bytes; a read of the key reports that error.
 */
export function contentOf(value: Uint8Array): Content | undefined {
  try {
    const content = decodeContent(value);
    return isZeroBallot(content.ballot) && !isHeld(content) ? undefined : content;
  } catch {
    return undefined;
  }
}

/** Whether a transaction may have changed it already (R23): then a read has to find out. */
export function isHeld(content: Content | undefined): boolean {
  return content?.marks?.hold !== undefined;
}

/** Like {@link contentOf}, but from the state that a client sees. */
export function contentShownBy({ payload, revision, version, tag }: Current): Content {
  const parts = revision.split(".");
  const [epoch, counter, index] = [Number(parts[0]), Number(parts[1]), Number(parts.at(-1))];
  const proposer = parts.slice(2, -1).join(".") as Ballot["proposer"];
  return { ballot: { epoch, counter, proposer }, index, version, payload, tag };
}
