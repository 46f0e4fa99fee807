import { open } from "node:fs/promises";
import { join } from "node:path";
import { type LogFile, encodeLogRecord } from "./log-file.ts";

/**
 * Durably appends records to a log or the manifest of a closed database, in place of any torn record. A crash leaves
 * some of them, and at most another torn record.
 */
export async function appendRecords(
  directory: string,
  { name, end }: Pick<LogFile, "name" | "end">,
  records: Iterable<Buffer> | AsyncIterable<Buffer>,
): Promise<void> {
  await using file = await open(join(directory, name), "r+");
  await file.truncate(end);
  await file.sync();
  let at = end;
  for await (const record of records) {
    for (let rest = encodeLogRecord(at, record); rest.length > 0;) {
      const { bytesWritten } = await file.write(rest, 0, rest.length, at);
      rest = rest.subarray(bytesWritten);
      at += bytesWritten;
    }
    // A disk reorders unsynced writes, and a torn record before a complete one would look like corruption.
    await file.sync();
  }
}
