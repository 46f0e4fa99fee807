import { readFileSync } from "node:fs";

/** Returns the result of `read`, or undefined if it throws. */
export function tryOrUndefined<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Reads a text file that may not exist, such as one in /proc. */
export function tryReadFile(file: string): string | undefined {
  return tryOrUndefined(() => readFileSync(file, "utf8"));
}
