/** A value that differs between two states. Undefined means that it is absent on that side. */
export interface Change {
  readonly path: string;
  readonly before: unknown;
  readonly after: unknown;
}

/** Lists the differences between two JSON values. Arrays are compared by position. */
export function diffStates(before: unknown, after: unknown, path = ""): readonly Change[] {
  if (!isContainer(before) || !isContainer(after) || Array.isArray(before) !== Array.isArray(after)) {
    return before === after ? [] : [{ path, before, after }];
  }
  // Maps, so that a key such as "constructor" does not find an inherited property.
  const [old, next] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  return [...new Set([...old.keys(), ...next.keys()])].flatMap((key) =>
    diffStates(old.get(key), next.get(key), Array.isArray(after) ? `${path}[${key}]` : appendKey(path, key)),
  );
}

function appendKey(path: string, key: string): string {
  if (!/^[\w$]+$/.test(key)) return `${path}[${JSON.stringify(key)}]`;
  return path === "" ? key : `${path}.${key}`;
}

function isContainer(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}
