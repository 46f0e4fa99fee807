import { isZeroBallot } from "@quorate/synod";
import { type Content, decodeContent } from "../encoding/envelope.ts";

/**
 * Decodes a register's content. Returns undefined if it has no revision, because it was not written since its creation
 * or garbage collection. Also returns undefined for undecodable bytes; a read of the key reports that error.
 */
export function tryDecodeContent(value: Uint8Array): Content | undefined {
  try {
    return undefinedIfBlank(decodeContent(value));
  } catch {
    return undefined;
  }
}

/** Returns undefined for a content that has neither a revision nor a lock. */
export function undefinedIfBlank(content: Content): Content | undefined {
  return isZeroBallot(content.ballot) && !isLocked(content) ? undefined : content;
}

/** Whether a transaction has locked the register. It may have committed a write that `content` lacks (R23). */
export function isLocked(content: Content | undefined): boolean {
  return lockOwnerOf(content) !== undefined;
}

/** Returns the id of the transaction that has locked the register. */
export function lockOwnerOf(content: Content | undefined): string | undefined {
  return content?.transactionState?.lock?.transaction;
}

/** Returns the revision and metadata of a content. It refers to no buffer, whereas a transaction's lock may. */
export function withoutPayload({ ballot, index, version, tag, stamp }: Content): Content {
  // Literals take less memory than the result of a spread.
  if (stamp !== undefined) return { ballot, index, version, payload: undefined, tag, stamp };
  if (tag !== undefined) return { ballot, index, version, payload: undefined, tag };
  return { ballot, index, version, payload: undefined };
}

/** Estimates the heap of the optional parts of a content, which stay when its payload is evicted. */
export function metadataBytesOf({ tag, stamp }: Content): number {
  return (tag === undefined ? 0 : 32 + textBytesOf(tag)) + (stamp === undefined ? 0 : 210);
}

/** The heap of a string's characters. */
export function textBytesOf(text: string): number {
  return /[\u0100-\uffff]/.test(text) ? 2 * text.length : text.length;
}
