import { noBytes } from "../wire/codec.ts";
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type RangeRequest,
  SortOrder,
  SortTarget,
} from "../wire/messages.ts";
import { toKeyRange } from "./keys.ts";
import type { State } from "./state.ts";
import type { Version } from "./versions.ts";

const comparators: Record<number, (a: Version, b: Version) => number> = {
  [SortTarget.version]: (a, b) => a.version - b.version,
  [SortTarget.create]: (a, b) => a.createRevision - b.createRevision,
  [SortTarget.mod]: (a, b) => a.modRevision - b.modRevision,
  [SortTarget.value]: (a, b) => Buffer.compare(a.value, b.value),
};

/** Evaluates a range at a readable revision. The count ignores the filters and the limit, and ties are in key order. */
export function select(state: State, request: RangeRequest): { versions: Version[]; more: boolean; count: number } {
  const { sortOrder, minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  const range = toKeyRange(request);
  const revision = request.revision > 0 ? request.revision : state.revision;
  const count = state.index.count(range, revision);
  const versions: Version[] = [];
  if (request.countOnly) return { versions, more: false, count };

  const limit = request.limit > 0 ? request.limit : Infinity;
  const comparator = comparators[request.sortTarget];
  const descending = sortOrder === SortOrder.descend;
  // Given a sort target but no order or filter, etcd sorts only the first `limit + 1` keys.
  const needsAll =
    comparator && (sortOrder || minModRevision || maxModRevision || minCreateRevision || maxCreateRevision);
  for (const version of state.index.scan(range, revision, descending && !comparator)) {
    if (!isWithin(version.modRevision, minModRevision, maxModRevision)) continue;
    if (!isWithin(version.createRevision, minCreateRevision, maxCreateRevision)) continue;
    if (versions.push(version) > limit && !needsAll) break;
  }
  if (comparator) versions.sort(descending ? (a, b) => comparator(b, a) : comparator);
  return { versions: versions.slice(0, limit), more: versions.length > limit, count };
}

function isWithin(revision: number, min: number, max: number): boolean {
  return revision >= min && (max === 0 || revision <= max);
}

const absent: Version = { key: "", createRevision: 0, modRevision: 0, version: 0, value: noBytes, lease: 0n };

/** Whether a comparison holds for every key in its range. An empty range has zeros, and no value to compare. */
export function holds(state: State, compare: Compare): boolean {
  let isEmpty = true;
  for (const version of state.index.scan(toKeyRange(compare), state.revision)) {
    if (!matches(version, compare)) return false;
    isEmpty = false;
  }
  return !isEmpty || (compare.target !== CompareTarget.value && matches(absent, compare));
}

/** As in etcd, an unknown operator always holds, and an unknown target is equal. */
function matches(version: Version, compare: Compare): boolean {
  const order = difference(version, compare);
  if (compare.result === CompareResult.equal) return order === 0;
  if (compare.result === CompareResult.greater) return order > 0;
  if (compare.result === CompareResult.less) return order < 0;
  return compare.result !== CompareResult.notEqual || order !== 0;
}

function difference(version: Version, compare: Compare): number {
  if (compare.target === CompareTarget.version) return version.version - (compare.version ?? 0);
  if (compare.target === CompareTarget.create) return version.createRevision - (compare.createRevision ?? 0);
  if (compare.target === CompareTarget.mod) return version.modRevision - (compare.modRevision ?? 0);
  if (compare.target === CompareTarget.value) return Buffer.compare(version.value, compare.value ?? noBytes);
  return compare.target === CompareTarget.lease ? Number(version.lease - (compare.lease ?? 0n)) : 0;
}
