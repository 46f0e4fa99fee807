import { createHash } from "node:crypto";
import type { Backup, Client } from "@quorate/client";
import { Command } from "commander";
import { execute, createInterruptSignal, runProcessGroup } from "../../execute.ts";
import { handleWriteErrors } from "../../main.ts";
import { runProgram } from "../../program.ts";

/** A backup of incompressible values. */
export function createBackup(keys: number): Backup {
  const page = Array.from({ length: keys }, (_, index) => {
    const key = `kv/${String(index).padStart(6, "0")}`;
    return { key, value: createHash("shake128", { outputLength: 200 }).update(key).digest(), version: 1 };
  });
  const entries = (async function* () {
    yield page;
  })();
  return { clusterId: "c1", takenAt: new Date(0), epoch: 2, members: ["n1"], level: 7, registers: keys, entries };
}

// As a script, this is the command line with real standard streams and a backup that is larger than a pipe's buffer.
if (process.argv[1] === import.meta.filename) {
  const { stdin, stdout, stderr } = process;
  handleWriteErrors(stdout);
  const client = { backup: async () => createBackup(2_000), close: () => {} } as unknown as Client;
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
