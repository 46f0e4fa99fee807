import { type Changes, type Segment, totalBytes } from "./format.ts";

export function sizeOf(segments: readonly Segment[]): number {
  return segments.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Returns the first segments that together have at least `bytesMin`, or all of them. */
export function takeBytes(segments: readonly Segment[], bytesMin: number): readonly Segment[] {
  let total = 0;
  const last = segments.findIndex(({ bytes }) => (total += bytes) >= bytesMin);
  return last === -1 ? segments : segments.slice(0, last + 1);
}

/** The most small segments that wait for a merge. */
const smallSegmentsMax = 64;

/** Returns adjacent small segments that are worth merging. Merges keep the manifest proportional to the data. */
export function findMerge(segments: readonly Segment[], segmentBytes: number): readonly Segment[] {
  let run: Segment[] = [];
  for (const segment of segments) {
    if (segment.bytes < segmentBytes / 2) {
      if (run.push(segment) === smallSegmentsMax || sizeOf(run) >= segmentBytes) return run;
    } else if (run.length > 1) return run;
    else run = [];
  }
  return [];
}

/** Divides changes into the contents of segments. An entry is never split, so each segment ends in a committed state. */
export function splitIntoSegments(changes: readonly Changes[], segmentBytes: number): Changes[][] {
  const parts: Changes[][] = [];
  let bytes = segmentBytes;
  for (const entry of changes) {
    if (entry.records.length === 0) continue;
    if (bytes >= segmentBytes) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)?.push(entry);
    bytes += totalBytes(entry.records);
  }
  return parts;
}
