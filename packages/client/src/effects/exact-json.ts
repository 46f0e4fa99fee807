import { isPlainObject } from "../input/json.ts";
import { describeValue, invalidArgument } from "../input/validate.ts";

/**
 * Encodes a value that JSON preserves exactly, apart from undefined properties. Throws for anything else, which keeps
 * the sockets and requests that an error refers to out of its reported data. `name` is the root of the property path in
 * the error message.
 */
export function stringifyExactly(root: unknown, name: string): string {
  const paths = new Map<unknown, string>();
  return JSON.stringify(root, function (this: Readonly<Record<string, unknown>>, key: string) {
    const [value, parent] = [this[key], paths.get(this)];
    const path = parent === undefined ? name : `${parent}${Array.isArray(this) ? `[${key}]` : `.${key}`}`;
    if (isContainer(value)) paths.set(value, path);
    else if (!isScalar(value) && !(value === undefined && parent !== undefined && !Array.isArray(this))) {
      throw invalidArgument(`${path} must be JSON, got ${describeValue(value)}`);
    }
    return value;
  });
}

function isScalar(value: unknown): boolean {
  return value === null || typeof value === "string" || typeof value === "boolean" || Number.isFinite(value);
}

function isContainer(value: unknown): boolean {
  return typeof value === "object" && value !== null && (Array.isArray(value) || isPlainObject(value));
}
