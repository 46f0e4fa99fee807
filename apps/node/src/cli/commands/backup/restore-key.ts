import type { ExpectedEntry, Written } from "@quorate/client";
import { isQuorateError } from "../../../diagnostics/client-errors.ts";
import { ttlLeftInBackup, ttlMsMax, ttlMsMin } from "@quorate/services/values";
import { type Command, Option } from "commander";
import type { Entry } from "../../../backup/format/block.ts";
import { parseTtlArgument } from "../../arguments.ts";
import { writeEntry, valueAsJson, writeJson, writeReport, escapeControls } from "../../output.ts";
import { ExitCode } from "../../../base/exit-code.ts";
import { InvalidInput } from "../../failure.ts";
import { pluralize } from "../../../base/text.ts";
import type { Shell } from "../../shell.ts";
import { WRITE, runWithClient, defineCommand, failUsage, runOffline } from "../../command.ts";
import { type PassphraseFlags, addPassphraseOption } from "./inspect.ts";

interface EntryFlags extends PassphraseFlags {
  readonly machine?: string;
}

interface PutFlags extends EntryFlags {
  readonly ifRevision?: string;
  readonly ifAbsent?: true;
  readonly ttl?: number;
  readonly pendingWork?: "restore" | "discard";
}

function addEntryArguments(command: Command): Command {
  return addPassphraseOption(command)
    .argument(
      "<file>",
      "the backup file; for a differential backup (--since), the full and the differential file as FULL,DIFFERENTIAL",
    )
    .argument("<key>", "the key, or with --machine an instance ID")
    .option("--machine <name>", "use an instance of this state machine instead of a key");
}

/** `quorate backup get FILE KEY`: prints an entry of a backup in the format of `get` or `state`. */
export function getCommand(shell: Shell): Command {
  const command = defineCommand(
    "get",
    "read a key or state machine instance from a backup; exits with code 4 if it is not there",
    ["backup get monday.backup config/color", "backup get monday.backup launch-1 --machine icbm"],
  );
  addEntryArguments(command).option("--print-value-only", "print only the value, as raw bytes");
  return command.action(async (file: string, key: string, flags: EntryFlags & { readonly printValueOnly?: true }) => {
    await runOffline(command, shell, `${key} in ${file}`, async (writeOut) => {
      const { found } = await findBackupEntry(file, key, flags);
      if (found?.payload === undefined || isDeletedInstance(found)) {
        if (found?.payload !== undefined) shell.stderr.write(`${escapeControls(describeDeletedInstance(found.tag))}\n`);
        shell.exitCode = ExitCode.preconditionFailed;
        return;
      }
      const { payload, version } = found;
      const isValueOnly = flags.printValueOnly === true;
      if (writeOut === "json") return writeJson(shell.stdout, { key, ...valueAsJson(payload), version });
      if (flags.machine === undefined || isValueOnly) return writeEntry(shell.stdout, key, payload, isValueOnly);
      shell.stdout.write(payload);
      shell.stdout.write("\n");
    });
  });
}

/** `quorate backup put FILE KEY`: restores one entry of a backup. */
export function putCommand(shell: Shell): Command {
  const command = defineCommand("put", "restore one key or state machine instance from a backup into the cluster", [
    "backup put monday.backup config/color",
    "backup put monday.backup config/color --if-absent",
    "backup put monday.backup launch-1 --machine icbm",
  ]);
  addEntryArguments(command)
    .option(
      "--if-revision <revision>",
      "write only if the key or instance has this revision; otherwise exit with code 4",
    )
    .option("--if-absent", "write only if the key or instance does not exist; otherwise exit with code 4")
    .addOption(
      new Option(
        "--ttl <duration>",
        "delete the key after this TTL, or never if it is none; by default it gets its lease or the rest of its TTL",
      )
        .argParser(parseTtlArgument)
        .conflicts("machine"),
    )
    .addOption(
      new Option(
        "--pending-work <choice>",
        "required if the instance had undelivered messages or pending effects: run them, possibly a second time, or omit them",
      ).choices(["restore", "discard"]),
    );
  return command.action(async (file: string, key: string, flags: PutFlags) => {
    const { ifRevision, ifAbsent, ttl, pendingWork } = flags;
    if (pendingWork !== undefined && flags.machine === undefined)
      failUsage(command, "--pending-work requires --machine");
    if (ifRevision !== undefined && ifAbsent === true) {
      failUsage(command, "--if-revision and --if-absent cannot be used together");
    }
    const expected = preconditionOf(flags);
    await runWithClient(command, shell, WRITE, `${key} from ${file}`, async ({ client, timeoutMs, writeOut }) => {
      const { found, takenAt } = await findBackupEntry(file, key, flags);
      if (
        found?.payload === undefined ||
        (isDeletedInstance(found) && pendingWork === "discard" && !hasFinalResult(found.tag))
      ) {
        throw new InvalidInput(
          `the backup does not contain ${key}`,
          "run `quorate backup inspect FILE` for a summary of its contents",
        );
      }
      const { key: register, payload: value, tag } = found;
      const put = (): Promise<Written> => {
        if (flags.machine !== undefined)
          return client.putState({ key: register, value, tag }, { timeoutMs, expected, pendingWork });
        const expiry = ttl === undefined ? expiryInBackup(key, tag, takenAt) : { ttlMs: ttl };
        const writing =
          expected === undefined ? client.put(key, value, expiry) : client.compareAndSet(key, expected, value, expiry);
        return writing.catch((error: unknown) => {
          const isLeaseGone = isQuorateError(error) && error.reason === "LEASE_NOT_FOUND";
          throw isLeaseGone ? expiredKeyError(`the lease ${tag} of ${key} has ended since the backup`) : error;
        });
      };
      const { revision, version } = await put();
      writeReport(shell.stdout, writeOut, { revision, version }, revision === "" ? "OK\n" : `OK ${revision}\n`);
    });
  });
}

/** The expiry that a key had in the backup. It replaces that of the present key, even in a conditional write. */
function expiryInBackup(key: string, tag: string | undefined, takenAt: string): { ttlMs: number } | { lease: string } {
  if (tag === undefined) return { ttlMs: Number.POSITIVE_INFINITY };
  const leftMs = ttlLeftInBackup(tag, Date.parse(takenAt), Date.now());
  if (leftMs === undefined) {
    // In a backup from below format level 4, a TTL is a lease that users cannot name.
    if (tag.startsWith("~")) throw expiredKeyError(`the backup does not record how long ${key} had left`);
    return { lease: tag };
  }
  if (leftMs <= 0) throw expiredKeyError(`the TTL of ${key} has elapsed since the backup of ${takenAt}`);
  return { ttlMs: Math.min(Math.max(leftMs, ttlMsMin), ttlMsMax) };
}

function expiredKeyError(problem: string): InvalidInput {
  return new InvalidInput(problem, "to restore it anyway, pass --ttl DURATION or --ttl none");
}

/** Whether the entry belongs to a deleted instance and remains only to store its undelivered messages or final result. */
function isDeletedInstance({ key, payload }: Entry): boolean {
  return key.startsWith("machine/") && payload?.length === 0;
}

function describeDeletedInstance(tag = "{}"): string {
  const { result, outbox = [] } = JSON.parse(tag) as { result?: { state: string; output: string }; outbox?: unknown[] };
  const remains = [
    ...(result === undefined ? [] : [`its final result (state ${result.state}, output ${result.output})`]),
    ...(outbox.length === 0 ? [] : [pluralize(outbox.length, "undelivered message")]),
  ].join(" and ");
  return `the instance was deleted${remains && `; the backup contains only ${remains}`}`;
}

function preconditionOf({ ifRevision, ifAbsent }: PutFlags): ExpectedEntry | undefined {
  if (ifAbsent === true) return { absent: true };
  return ifRevision === undefined ? undefined : { revision: ifRevision };
}

/** Reads the whole backup, so that a corrupt file never yields a value. */
async function findBackupEntry(
  file: string,
  key: string,
  { machine, passphraseFile }: EntryFlags,
): Promise<{ readonly found: Entry | undefined; readonly takenAt: string }> {
  const { openMergedBackup } = await import("../../../backup/backup-set.ts");
  const { metadata, entries } = await openMergedBackup({ files: file.split(","), passphraseFile });
  const register = machine === undefined ? `kv/${key}` : `machine/${machine}/${key}`;
  let found: Entry | undefined;
  for await (const page of entries) found ??= page.find((entry) => entry.key === register);
  return { found, takenAt: metadata.takenAt };
}

function hasFinalResult(tag = "{}"): boolean {
  return "result" in (JSON.parse(tag) as object);
}
