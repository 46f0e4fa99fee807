import type { KeyRange, ListQuery } from "@quorate/replica";
import { compareKeys, keyAfter, withPrefix } from "@quorate/replica/internal";
import { ServiceError } from "../base/error.ts";
import type { AuthContext } from "./context.ts";
import { closedEtcdPrefixes } from "./etcd-keys.ts";
import { type Span, coversPrefix } from "./rights.ts";

/**
 * Limits a list to the registers with a prefix that the caller may read. Only their entries determine the content and
 * the end of a page, so neither reveals other keys. The names of the keys of quorate-etcd need no such care.
 */
export function readableRangesOf(node: AuthContext, prefix: string): Pick<ListQuery, "within" | "showsGaps"> {
  const { rights } = node.caller;
  // An empty page would claim that the range has no keys.
  if (rights === undefined)
    throw new ServiceError("UNAUTHENTICATED", "listing keys or instances requires valid credentials");
  const spans = rights.within("read", prefix);
  const closed = closedEtcdPrefixes(node, prefix);
  const showsGaps = coversPrefix(spans, prefix);
  if (showsGaps && closed.length === 0) return {};
  let within: readonly KeyRange[] = spans.map((span) => ({ from: span.on, end: endOf(span) }));
  for (const each of closed) within = within.flatMap((range) => withoutPrefix(range, each));
  return { within, showsGaps };
}

/** The parts of a range before and after the keys with a prefix. */
function withoutPrefix({ from, end }: KeyRange, prefix: string): readonly KeyRange[] {
  const { end: after = prefix } = withPrefix(prefix);
  const endsAfter = (key: string): boolean => end === undefined || compareKeys(end, key) > 0;
  if (!endsAfter(prefix) || compareKeys(from, after) >= 0) return [{ from, end }];
  return [
    ...(compareKeys(from, prefix) < 0 ? [{ from, end: prefix }] : []),
    ...(endsAfter(after) ? [{ from: after, end }] : []),
  ];
}

/** The exclusive end of the key range of a span. */
export function endOf({ on, isPrefix }: Span): string | undefined {
  return isPrefix ? withPrefix(on).end : keyAfter(on);
}
