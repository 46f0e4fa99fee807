import { type Stats, fstatSync, fsyncSync, writeFileSync } from "node:fs";
import { stat } from "node:fs/promises";
import { Writable } from "node:stream";
import type { Command } from "commander";
import { BackupError } from "../../../backup/format/backup-error.ts";
import type { BackupTarget } from "../../../backup/target.ts";
import type { Shell, Sink } from "../../shell.ts";

/** The flags of the commands that write a backup. */
export interface OutputFlags {
  readonly overwrite?: true;
  readonly since?: string;
  readonly passphraseFile?: string;
}

export function addOverwriteOption(command: Command): Command {
  return command.option("--overwrite", "replace an existing file once the new backup is complete");
}

/**
 * Checks that a backup written to `file` could be restored. Returns the name to write to, which is "-" for every path that
 * leads to standard output, so that the caller prints nothing else there.
 */
export async function checkOutput(shell: Shell, file: string, { since, passphraseFile }: OutputFlags): Promise<string> {
  const stdout = statOfSink(shell.stdout);
  const output = file === "-" ? stdout : await tryStat(file);
  const isStdout = file === "-" || isSameFile(output, stdout);
  if (shell.stdout.isTTY === true && (file === "-" || (output !== undefined && output.rdev === stdout?.rdev))) {
    throw outputError("standard output is a terminal, which would corrupt the backup", "redirect it, or name a file");
  }
  if (isSameFile(output, statOfSink(shell.stderr))) {
    throw outputError("standard error goes to the same place as the backup and would corrupt it", "remove 2>&1");
  }
  for (const [flag, input] of [
    ["--since", since],
    ["--passphrase-file", passphraseFile],
  ]) {
    if (input === undefined || !isSameFile(output, await tryStat(input))) continue;
    throw outputError(
      `the backup would replace the ${flag} file ${input}, which a restore needs`,
      "choose another name",
    );
  }
  if (isStdout && output?.isFile() === true && output.size > 0) {
    throw outputError(
      `standard output is a file that already holds ${output.size} bytes`,
      "redirect with > instead of >>",
    );
  }
  return isStdout ? "-" : file;
}

/** Whether `file` is "-" or another name for standard output, such as /dev/stdout. */
export async function isStandardOutput({ stdout }: Shell, file: string): Promise<boolean> {
  return file === "-" || isSameFile(await tryStat(file), statOfSink(stdout));
}

/** Runs `write` on the output. A regular file appears atomically, once it is complete. */
export async function writeOutput<Result>(
  shell: Shell,
  file: string,
  { overwrite }: OutputFlags,
  write: (target: BackupTarget, interrupted: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const { openTarget } = await import("../../../backup/target.ts");
  const target = await openTarget(file, {
    overwrite: overwrite === true,
    stdout: {
      write: async (bytes) => {
        interrupted.throwIfAborted();
        await writeToSink(shell.stdout, bytes);
      },
      sync: () => {
        if (statOfSink(shell.stdout)?.isFile() === true) fsyncSync(descriptorOf(shell.stdout) as number);
      },
    },
  });
  const interrupted = shell.interruption();
  const cancel = new Promise<never>((_, reject) => {
    const state = file === "-" ? "the output is incomplete" : `${file} is unchanged`;
    const rejectAsInterrupted = (): void =>
      reject(new BackupError("INTERRUPTED", `interrupted; ${state}`, "run it again"));
    interrupted.addEventListener("abort", rejectAsInterrupted, { once: true });
  });
  try {
    const result = await Promise.race([write(target, interrupted), cancel]);
    await target.finish();
    return result;
  } finally {
    await target.abandon();
  }
}

/** Resolves when the operating system has accepted the bytes, and rejects if the write fails. */
async function writeToSink(sink: Sink, bytes: Uint8Array): Promise<void> {
  // Node.js ignores a short write when standard output is a file, for example on a full disk.
  if (statOfSink(sink)?.isFile() === true) return writeFileSync(descriptorOf(sink) as number, bytes);
  const { raw = sink } = sink;
  if (sink.isTTY === true || !(raw instanceof Writable)) return void sink.write(bytes);
  await new Promise<void>((resolve, reject) => {
    raw.write(bytes, (error) => (error ? reject(error) : resolve()));
  });
}

function descriptorOf(sink: Sink): number | undefined {
  const { raw = sink } = sink;
  return "fd" in raw && typeof raw.fd === "number" ? raw.fd : undefined;
}

function statOfSink(sink: Sink): Stats | undefined {
  const descriptor = descriptorOf(sink);
  return descriptor === undefined ? undefined : fstatSync(descriptor);
}

function tryStat(path: string): Promise<Stats | undefined> {
  return stat(path).catch(() => undefined);
}

/**
 * Whether both refer to the same file, pipe or socket. Devices are excluded, because any number of streams may go to
 * /dev/null.
 */
function isSameFile(one: Stats | undefined, other: Stats | undefined): boolean {
  if (one === undefined || other === undefined || one.isCharacterDevice()) return false;
  return one.ino !== 0 && one.dev === other.dev && one.ino === other.ino;
}

function outputError(why: string, next: string): BackupError {
  return new BackupError("FILE_FAILED", why, next);
}
