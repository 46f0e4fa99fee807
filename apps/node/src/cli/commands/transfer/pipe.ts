import { fstatSync } from "node:fs";

// A pipe hides the exit code of the exporting program, so an import must detect a failed export from the bytes alone.

/** The output of an empty export to a pipe. JSON parsers ignore it, and it does not count as a line. */
export const emptyExport = " ";

/** Whether a standard stream leads to another program, rather than to a file or device. */
export function isPipe(stream: object): boolean {
  if (!("fd" in stream) || typeof stream.fd !== "number") return true;
  const stats = fstatSync(stream.fd);
  return stats.isFIFO() || stats.isSocket();
}
