import { type IRangeRequest, Range } from "etcd3";

/** The fields of a request that select the keys with this prefix. */
export function prefixRange(prefix: string): Pick<IRangeRequest, "key" | "range_end"> {
  const { start, end } = Range.prefix(prefix);
  return { key: start, range_end: end };
}
