import type { ExpectedEntry, Written } from "@quorate/client";
import { type Command, Option } from "commander";
import type { Entry } from "../../../backup/format/block.ts";
import { parseDurationArgument } from "../../arguments.ts";
import { writeEntry } from "../../entry.ts";
import { ExitCode } from "../../../base/exit-code.ts";
import { InvalidInput } from "../../failure.ts";
import { valueAsJson, writeJson, writeReport, escapeControls } from "../../output.ts";
import { pluralize } from "../../../base/text.ts";
import type { Shell } from "../../shell.ts";
import { WRITE, runWithClient, defineCommand, failUsage } from "../../command.ts";
import { type PassphraseFlags, addPassphraseOption } from "./inspect.ts";
import { runOffline } from "./offline.ts";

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
      const found = await findBackupEntry(file, key, flags);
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
      new Option("--ttl <duration>", "delete the key after this TTL; the TTL or lease in the backup is not restored")
        .argParser(parseDurationArgument)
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
      const found = await findBackupEntry(file, key, flags);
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
        const options = ttl === undefined ? [] : [{ ttlMs: ttl }];
        if (expected === undefined) return client.put(key, value, ...options);
        return client.compareAndSet(key, expected, value, ...options);
      };
      const { revision, version } = await put();
      // A key with a metadata tag had a TTL or a lease. The backup does not record how much of a TTL was left.
      if (flags.machine === undefined && tag !== undefined && ttl === undefined) {
        shell.stderr.write(
          `warning: ${key} had a TTL or lease in the backup, but the restored key does not expire; ` +
            `to set a TTL, repeat the command with --ttl and --if-revision ${revision} as its only condition\n`,
        );
      }
      writeReport(shell.stdout, writeOut, { revision, version }, revision === "" ? "OK\n" : `OK ${revision}\n`);
    });
  });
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

async function findBackupEntry(
  file: string,
  key: string,
  { machine, passphraseFile }: EntryFlags,
): Promise<Entry | undefined> {
  const { findEntryInBackup } = await import("../../../backup/backup-set.ts");
  return await findEntryInBackup(
    { files: file.split(","), passphraseFile },
    machine === undefined ? `kv/${key}` : `machine/${machine}/${key}`,
  );
}

function hasFinalResult(tag = "{}"): boolean {
  return "result" in (JSON.parse(tag) as object);
}
