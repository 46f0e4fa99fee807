/**
 * Whether a JSON value matches a pattern. An object matches if each field of the pattern matches, and may have further
 * fields. An array must have the same length and matching items. Any other value must be equal.
 */
export function matchesJson(value: unknown, pattern: unknown): boolean {
  if (typeof pattern !== "object" || pattern === null) return value === pattern;
  if (typeof value !== "object" || value === null || lengthOf(value) !== lengthOf(pattern)) return false;
  return Object.entries(pattern).every(
    ([name, expected]) => Object.hasOwn(value, name) && matchesJson(Reflect.get(value, name), expected),
  );
}

function lengthOf(value: object): number | undefined {
  return Array.isArray(value) ? value.length : undefined;
}
