import { encodeLogRecord } from "./log-file.ts";

export const blockBytes: number = 32 * 1024;

/** Encodes a log, and returns the offset at which each record ends. */
export function writeLog(payloads: readonly Buffer[]): { readonly bytes: Buffer; readonly ends: readonly number[] } {
  let bytes = Buffer.alloc(0);
  const ends = payloads.map((payload) => {
    bytes = Buffer.concat([bytes, encodeLogRecord(bytes.length, payload)]);
    return bytes.length;
  });
  return { bytes, ends };
}
