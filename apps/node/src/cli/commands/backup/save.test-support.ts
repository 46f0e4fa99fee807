import { createHash } from "node:crypto";
import type { BackupEntry, BackupFile, Client } from "@quorate/client";
import { Command } from "commander";
import { encodeBackup } from "../../../backup/encode.ts";
import { execute, createInterruptSignal, runProcessGroup } from "../../execute.ts";
import { handleWriteErrors } from "../../main.ts";
import { runProgram } from "../../program.ts";

/** The file that a node streams for these entries. It is encoded as it is read. */
export function toBackupFile(
  pages: Iterable<readonly BackupEntry[]> | AsyncIterable<readonly BackupEntry[]>,
  clusterId = "c1",
): BackupFile {
  const takenAt = new Date("2026-12-24T08:00:00.000Z");
  const facts = { epoch: 7, members: ["n1", "n2"], level: 7 };
  const converted = async function* () {
    for await (const page of pages) yield page.map(({ value, ...entry }) => ({ ...entry, payload: value }));
  };
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const writer = writable.getWriter();
  const source = { ...facts, cluster: clusterId, takenAtMs: takenAt.getTime(), pages: converted() };
  void encodeBackup(source, (bytes) => writer.write(bytes)).then(
    () => writer.close(),
    (error: unknown) => writer.abort(error),
  );
  return { ...facts, clusterId, takenAt, registers: 1, chunks: readable.values() };
}

/** A backup of incompressible values. */
export function createBackup(keys: number): BackupFile {
  const page = Array.from({ length: keys }, (_, index) => {
    const key = `kv/${String(index).padStart(6, "0")}`;
    return { key, value: createHash("shake128", { outputLength: 200 }).update(key).digest(), version: 1 };
  });
  return toBackupFile([page]);
}

// As a script, this is the command line with real standard streams and a backup that is larger than a pipe's buffer.
if (process.argv[1] === import.meta.filename) {
  const { stdin, stdout, stderr } = process;
  handleWriteErrors(stdout);
  const client = { streamBackupFile: async () => createBackup(2_000), close: () => {} } as unknown as Client;
  const streams = { argv: process.argv.slice(2), env: {}, stdin, stdout, stderr };
  const rest = {
    now: () => 0,
    pause: async () => {},
    connect: () => client,
    execute,
    runTo: runProcessGroup,
    interruption: createInterruptSignal,
  };
  process.exitCode = await runProgram({ ...streams, ...rest }, new Command("start"));
}
