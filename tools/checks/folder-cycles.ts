import { posix } from "node:path";

/** For each entry of a folder: the sibling entries that it imports, with one such import as an example. */
type Graph = Map<string, Map<string, string>>;

const relativeImport = /(?:\bfrom |\bimport\(?\s*)"(\.\.?\/[^"]+)"/g;

/**
 * Finds import cycles between the entries of a folder, at any depth. A subfolder counts as one entry, so it must not
 * import a file or folder that imports it. Tests are exempt, and imports of types count.
 */
export function findFolderCycles(sources: ReadonlyMap<string, string>): readonly string[] {
  const graph: Graph = new Map();
  for (const [file, text] of sources) {
    if (!/\/src\/.*\.tsx?$/.test(file) || /\.test(-support)?\.ts$/.test(file)) continue;
    for (const [, specifier = ""] of text.matchAll(relativeImport)) {
      const target = posix.join(posix.dirname(file), specifier);
      const [from, to] = divergingEntries(file, target);
      graph.getOrInsert(from, new Map()).set(to, `${file} imports ${target}`);
    }
  }
  return findCycles(graph).map((imports) => `folder cycle:\n  ${imports.join("\n  ")}`);
}

/** Returns the two entries of the deepest common folder that contain these files. */
function divergingEntries(one: string, other: string): readonly [string, string] {
  const [ones, others] = [one.split("/"), other.split("/")];
  const depth = ones.findIndex((part, index) => part !== others[index]) + 1;
  return [ones.slice(0, depth).join("/"), others.slice(0, depth).join("/")];
}

/** Returns one cycle for each back edge of a depth-first search. */
function findCycles(graph: Graph): readonly (readonly string[])[] {
  const cycles: (readonly string[])[] = [];
  const visited = new Set<string>();
  const visit = (entry: string, path: readonly string[], imports: readonly string[]): void => {
    if (path.includes(entry)) cycles.push(imports.slice(path.indexOf(entry)));
    if (visited.has(entry)) return;
    visited.add(entry);
    for (const [next, example] of graph.get(entry) ?? []) visit(next, [...path, entry], [...imports, example]);
  };
  for (const entry of graph.keys()) visit(entry, [], []);
  return cycles;
}
