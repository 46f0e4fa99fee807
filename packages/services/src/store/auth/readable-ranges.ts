import type { KeyRange } from "@quorate/replica";
import { keyAfter, withPrefix } from "@quorate/replica/internal";
import { ServiceError } from "../base/error.ts";
import type { Caller } from "./caller.ts";
import { type Span, coversPrefix } from "./rights.ts";

/**
 * Returns the ranges of the registers with a prefix that a caller may read, or undefined if it may read them all. Only
 * their entries determine the content and the end of a page, so neither reveals other keys.
 */
export function readableRangesOf({ rights }: Caller, prefix: string): readonly KeyRange[] | undefined {
  // An empty page would claim that the range has no keys.
  if (rights === undefined)
    throw new ServiceError("UNAUTHENTICATED", "listing keys or instances requires valid credentials");
  const spans = rights.within("read", prefix);
  return coversPrefix(spans, prefix) ? undefined : spans.map((span) => ({ from: span.on, end: endOf(span) }));
}

/** The exclusive end of the key range of a span. */
export function endOf({ on, isPrefix }: Span): string | undefined {
  return isPrefix ? withPrefix(on).end : keyAfter(on);
}
