/** Deeper than any state may be, and far from where what walks through a value would run out of stack. */
const depthMax = 250;

/**
 * What a valid JSON text says and its value would not: a name that stands twice in one object, of which only the last
 * is kept, or more levels than can be handed on. Undefined if there is nothing of the kind.
 */
export function lossyPart(json: string): string | undefined {
  /** The names of each object around the place that is looked at; none yet, or an array, is undefined. */
  const open: (Set<string> | undefined)[] = [];
  for (let at = 0; at < json.length; at++) {
    const character = json[at];
    if (character === "{" || character === "[") {
      if (open.push(undefined) > depthMax) return `is nested more than ${depthMax} deep`;
    } else if (character === "}" || character === "]") {
      open.pop();
    } else if (character === '"') {
      const end = endOfText(json, at);
      if (isName(json, end)) {
        const name = JSON.parse(json.slice(at, end)) as string;
        const names = (open[open.length - 1] ??= new Set());
        if (names.has(name)) return `has the name ${JSON.stringify(name)} twice in one object`;
        names.add(name);
      }
      at = end - 1;
    }
  }
  return undefined;
}

/** Where the text that begins at `start` is over, its closing quote included. */
function endOfText(json: string, start: number): number {
  for (let at = start + 1; at < json.length; at++) {
    if (json[at] === "\\") at++;
    else if (json[at] === '"') return at + 1;
  }
  return json.length;
}

function isName(json: string, end: number): boolean {
  let next = end;
  while (next < json.length && /\s/.test(json[next] ?? "")) next++;
  return json[next] === ":";
}
