/**
 * Throws unless the values are deeply equal, and names the path at which they differ. Byte arrays are compared by
 * content, and an undefined property equals a missing one.
 */
export function assertDeepEqual(actual: unknown, expected: unknown, path: string): void {
  if (Object.is(actual, expected)) return;
  if (actual instanceof Uint8Array && expected instanceof Uint8Array) {
    assertDeepEqual(actual.length, expected.length, `${path}.length`);
    const index = expected.findIndex((byte, at) => actual[at] !== byte);
    if (index >= 0) assertDeepEqual(actual[index], expected[index], `${path}[${index}]`);
  } else if (Array.isArray(actual) && Array.isArray(expected)) {
    assertDeepEqual(actual.length, expected.length, `${path}.length`);
    for (const [index, item] of expected.entries()) assertDeepEqual(actual[index], item, `${path}[${index}]`);
  } else if (isRecord(actual) && isRecord(expected)) {
    for (const key of new Set([...Object.keys(actual), ...Object.keys(expected)])) {
      assertDeepEqual(actual[key], expected[key], `${path}.${key}`);
    }
  } else {
    throw new Error(`expected ${path} to be ${JSON.stringify(expected)}, got ${JSON.stringify(actual)}`);
  }
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Uint8Array);
}
