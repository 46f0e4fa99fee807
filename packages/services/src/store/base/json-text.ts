/**
 * The maximum nesting depth. It exceeds the nesting allowed in any state, and is far below the depth that would
 * overflow the stack.
 */
const depthMax = 250;

/**
 * Describes what would be lost in parsing a valid JSON text: a duplicate property name, or nesting too deep to process.
 * Returns undefined if nothing would be lost.
 */
export function findLossyJson(json: string): string | undefined {
  /** The property names of each enclosing object; undefined for an array or an object without names so far. */
  const open: (Set<string> | undefined)[] = [];
  for (let at = 0; at < json.length; at++) {
    const character = json[at];
    if (character === "{" || character === "[") {
      if (open.push(undefined) > depthMax) return `is nested more than ${depthMax} levels deep`;
    } else if (character === "}" || character === "]") {
      open.pop();
    } else if (character === '"') {
      const end = endOfString(json, at);
      if (isPropertyName(json, end)) {
        const name = JSON.parse(json.slice(at, end)) as string;
        const names = (open[open.length - 1] ??= new Set());
        if (names.has(name)) return `has the property ${JSON.stringify(name)} twice in one object`;
        names.add(name);
      }
      at = end - 1;
    }
  }
  return undefined;
}

/**
 * Whether a text has more than `limit` objects, arrays, commas and colons. Each becomes up to 64 bytes when it is
 * parsed. The text need not be valid JSON.
 */
export function hasMoreElements(json: string, limit: number): boolean {
  if (json.length <= limit) return false;
  let count = 0;
  for (let at = 0; at < json.length && count <= limit; at++) {
    const character = json[at];
    if (character === '"') at = endOfString(json, at) - 1;
    else if (character === "{" || character === "[" || character === "," || character === ":") count++;
  }
  return count > limit;
}

/** The index after the closing quote of the string that starts at `start`. */
function endOfString(json: string, start: number): number {
  for (let quote = json.indexOf('"', start + 1); quote >= 0; quote = json.indexOf('"', quote + 1)) {
    let backslashes = 0;
    while (json[quote - 1 - backslashes] === "\\") backslashes++;
    if (backslashes % 2 === 0) return quote + 1;
  }
  return json.length;
}

function isPropertyName(json: string, end: number): boolean {
  let next = end;
  while (next < json.length && /\s/.test(json[next] ?? "")) next++;
  return json[next] === ":";
}
