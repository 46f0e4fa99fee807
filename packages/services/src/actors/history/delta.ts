// Differences between two JSON texts. They are computed without parsing, in linear time, and restore the exact text.

/** Builds a text from literal parts and from ranges of another text. */
export type Delta = readonly (string | readonly [start: number, length: number])[];

/** A shorter range takes more space than its text. */
const rangeLengthMin = 12;
/** A short difference is not worth a search for common parts, and a long one would delay other requests. */
const searchedLengthMin = 64;
const searchedLengthMax = 128 * 1024;

/** Returns the delta that builds `target` from `source`. */
export function computeDelta(source: string, target: string): Delta {
  const start = commonLength(source, 0, target, 0, target.length);
  let [sourceEnd, end] = [source.length, target.length];
  while (Math.min(sourceEnd, end) > start && source.charCodeAt(sourceEnd - 1) === target.charCodeAt(end - 1)) {
    sourceEnd--;
    end--;
  }
  const delta: Delta[number][] = [];
  let done = 0;
  const copy = (from: number, to: number, length: number): void => {
    if (length < rangeLengthMin) return;
    if (to > done) delta.push(target.slice(done, to));
    delta.push([from, length]);
    done = to + length;
  };
  copy(0, 0, start);
  if (end - start >= searchedLengthMin && Math.max(sourceEnd, end) - start <= searchedLengthMax) {
    const positions = indexItems(source, start, sourceEnd);
    for (let at = start; at < end;) {
      const next = endOfItem(target, at);
      const from = positions.get(target.slice(at, next));
      if (from !== undefined) copy(from, at, commonLength(source, from, target, at, end));
      at = Math.max(next, done);
    }
  }
  copy(sourceEnd, end, target.length - end);
  if (done < target.length) delta.push(target.slice(done));
  return delta;
}

export function applyDelta(source: string, delta: Delta): string {
  return delta.map((part) => (typeof part === "string" ? part : source.slice(part[0], part[0] + part[1]))).join("");
}

/** Returns the first position of each comma-separated item. */
function indexItems(text: string, start: number, end: number): ReadonlyMap<string, number> {
  const positions = new Map<string, number>();
  for (let at = start; at < end;) {
    const item = text.slice(at, endOfItem(text, at));
    positions.getOrInsert(item, at);
    at += item.length;
  }
  return positions;
}

function endOfItem(text: string, start: number): number {
  return text.indexOf(",", start) + 1 || text.length;
}

function commonLength(source: string, from: number, target: string, at: number, end: number): number {
  const lengthMax = Math.min(source.length - from, end - at);
  let length = 0;
  while (length < lengthMax && source.charCodeAt(from + length) === target.charCodeAt(at + length)) length++;
  return length;
}
