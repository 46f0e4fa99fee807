import type { StoreId } from "@quorate/synod";
import { snapshotLostError } from "./errors.ts";

/** Where a list continues. */
export type Token =
  /** No entry has been returned yet. `wanted` is the number of keys that are being compared, or Infinity for all. */
  | { readonly kind: "waiting"; readonly wanted: number }
  /** `remaining` is the number of entries that a view of the first keys is known to have left, or Infinity. */
  | { readonly kind: "open"; readonly owner: StoreId; readonly list: string; readonly remaining: number };

const tokenPattern = /^(\d{1,15})(?:\.([\da-f]{24})\.(.+))?$/;

/** The text has only the characters of a store id, digits and dots. */
export function formatToken(token: Token): string {
  const count = token.kind === "waiting" ? token.wanted : token.remaining;
  return `${count < Infinity ? count : 0}${token.kind === "open" ? `.${token.list}.${token.owner}` : ""}`;
}

/** Throws RANGE_CHANGED for any other text, which an earlier release may have issued. */
export function parseToken(text: string): Token {
  const [, digits, list, owner] = tokenPattern.exec(text) ?? [];
  if (digits === undefined) throw snapshotLostError("this node does not know its token");
  const count = Number(digits) || Infinity;
  return list === undefined
    ? { kind: "waiting", wanted: count }
    : { kind: "open", owner: owner as StoreId, list, remaining: count };
}
