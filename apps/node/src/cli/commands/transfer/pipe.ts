import { fstatSync } from "node:fs";

// A pipe hides the exit code of the program that writes to it, so an import must tell from the bytes whether that failed.

/** What an export without keys writes to a pipe. JSON parsers ignore it, and it does not count as a line. */
export const emptyExport = " ";

/** Whether a standard stream leads to another program, rather than to a file or device. */
export function isPipe(stream: object): boolean {
  if (!("fd" in stream) || typeof stream.fd !== "number") return true;
  const stats = fstatSync(stream.fd);
  return stats.isFIFO() || stats.isSocket();
}
