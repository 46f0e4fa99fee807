import type { Written } from "@quorate/client";
import { type Command, Option } from "commander";
import { writeEntry, valueAsJson, writeCount, writeJson, writeRows, writeReport } from "../output.ts";
import { ExitCode } from "../../base/exit-code.ts";
import {
  parseCountArgument,
  parseOrderArgument,
  parseTtlArgument,
  type IdempotencyFlag,
  idempotencyOption,
} from "../arguments.ts";
import { READ, checkPrefix, runWithClient, type Session, defineCommand, WRITE, failUsage } from "../command.ts";
import { createCountLine } from "../progress.ts";
import { readAll, type Shell } from "../shell.ts";
import { type ListFlags, printKeysWithPrefix, printKeysAtomically, writeTable } from "./lists.ts";
import { meansStandardInput, reserveStandardInput } from "../standard-input.ts";
import { toCamelCase } from "../../start/settings/flags.ts";

/** The upper bound of --max-value-bytes. */
const valueBytesMax = 2 * 1024 ** 2;

const valueHelp = 'the value, or "-" to read it from standard input; after "--", every argument is text, including "-"';
const stdinHelp = "read the value from standard input";

/** `quorate get KEY...` and `quorate get --prefix PREFIX`. Values are printed as raw bytes. */
export function getCommand(shell: Shell): Command {
  const command = defineCommand(
    "get",
    "read keys and print each key and its value; a missing key prints nothing and exits with code 4",
    [
      "get config/limit",
      "get config/limit --print-value-only",
      "get config/limit -w json",
      "get account/1 account/2           # reads both atomically",
      "get --prefix config/              # all keys with this prefix",
      "get --prefix config/ --count-only",
    ],
  );
  return command
    .argument("[key...]", "up to 128 keys, each 1 to 1024 bytes of UTF-8")
    .option("--print-value-only", "print only the value, as raw bytes; with several keys, a newline follows each value")
    .option("--prefix <prefix>", 'read all keys with this prefix; "" reads every key')
    .addOption(new Option("--keys-only", "with --prefix: print only the keys").conflicts("printValueOnly"))
    .addOption(
      new Option("--count-only", "with --prefix: print only the number of keys").conflicts([
        "keysOnly",
        "printValueOnly",
      ]),
    )
    .option("--limit <count>", "with --prefix: the maximum number of keys", parseCountArgument)
    .option("--order <order>", "with --prefix: sort by key, ascend (default) or descend", parseOrderArgument)
    .option("--snapshot", "with --prefix: read a snapshot, which is the default; cannot be used with --limit")
    .option(
      "--no-snapshot",
      "with --prefix: read each key at its own moment; this starts sooner, and survives the loss of a node",
    )
    .action(async (keys: readonly string[], { prefix, ...flags }: ListFlags & { readonly prefix?: string }) => {
      const [key, ...others] = keys;
      checkPrefix(command, shell, prefix);
      checkKeyOrPrefix(command, key, prefix);
      if (flags.snapshot === true && flags.limit !== undefined) {
        failUsage(command, "--snapshot cannot be used with --limit");
      }
      const run = (subject: string, print: (session: Session) => Promise<void>): Promise<void> =>
        runWithClient(command, shell, READ, subject, print);
      if (key === undefined) {
        await run(`keys "${prefix}…"`, (session) => printKeysWithPrefix(session, prefix ?? "", flags));
      } else if (others.length > 0) {
        await run(`${keys.length} keys`, (session) => printKeysAtomically(session, keys, flags));
      } else await run(`key "${key}"`, (session) => printKey(session, key, flags.printValueOnly === true));
    });
}

/** `quorate put KEY VALUE|-`. */
export function putCommand(shell: Shell): Command {
  const command = defineCommand("put", "write a key and print its revision; a failed condition exits with code 4", [
    "put config/limit 10",
    "put motd - < motd.txt                 # from standard input",
    "put config/limit 11 --if-revision REVISION",
    "put leader n1 --if-absent --ttl 30s   # expires after 30s",
    "put offset -- -5                      # a value with a leading dash",
  ]);
  command
    .argument("<key>", "the key, 1 to 1024 bytes of UTF-8")
    .argument("[value]", valueHelp)
    .option("--stdin", stdinHelp)
    .addOption(new Option("--if-revision <revision>", "write only if the key has this revision").conflicts("ifAbsent"))
    .option("--if-absent", "write only if the key does not exist");
  return addWriteOptions(command).action((key: string, value: string | undefined, flags: PutFlags) =>
    putKey(command, shell, key, value, flags),
  );
}

/** `quorate del KEY` and `quorate del --prefix PREFIX`. */
export function delCommand(shell: Shell): Command {
  const command = defineCommand(
    "del",
    "delete a key, or all keys with a prefix, and print the number of deleted keys",
    [
      "del config/limit",
      "del --prefix config/              # all keys with this prefix",
      "del config/limit --if-revision REVISION   # only if the key is unchanged",
    ],
  );
  return command
    .argument("[key]", "the key, 1 to 1024 bytes of UTF-8")
    .option("--if-revision <revision>", "delete only if the key has this revision; otherwise exit with code 4")
    .option("--prefix <prefix>", "delete all keys with this prefix; not atomic")
    .option("--yes", 'confirm that --prefix "" should delete every key')
    .addOption(idempotencyOption().conflicts("prefix"))
    .action(async (key: string | undefined, flags: DeleteFlags) => {
      const { ifRevision, prefix, yes, idempotencyKey } = flags;
      checkPrefix(command, shell, prefix);
      checkKeyOrPrefix(command, key, prefix);
      if (prefix === "" && yes !== true) {
        failUsage(command, "an empty prefix matches every key; add --yes to delete them all");
      }
      const subject = key === undefined ? `keys "${prefix}…"` : `key "${key}"`;
      await runWithClient(command, shell, WRITE, subject, async (session) => {
        const { client, writeOut } = session;
        const { deleted } = await (key === undefined
          ? deleteWithProgress(session, prefix ?? "")
          : client.delete(key, { ifRevision, idempotencyKey }));
        writeCount(shell.stdout, writeOut, "deleted", deleted);
      });
    });
}

function deleteWithProgress({ client, shell }: Session, prefix: string): Promise<{ readonly deleted: number }> {
  const line = createCountLine(shell, "deleted", "keys");
  const options = { all: prefix === "", onProgress: line.show, signal: shell.interruption() };
  return client.deletePrefix(prefix, options).finally(() => line.finish());
}

/** `quorate cas KEY REVISION VALUE`: the same as `put --if-revision`. */
export function casCommand(shell: Shell): Command {
  const command = defineCommand(
    "cas",
    "compare and set: write a key only if it has the given revision; the same as put --if-revision",
    ["cas config/limit REVISION 11", "cas motd REVISION - < motd.txt    # reads the value from standard input"],
  );
  command
    .argument("<key>", "the key, 1 to 1024 bytes of UTF-8")
    .argument(
      "<revision>",
      "the expected revision, as printed by put, cas or get -w json; a mismatch exits with code 4",
    )
    .argument("[value]", valueHelp)
    .option("--stdin", stdinHelp);
  return addWriteOptions(command).action(
    (key: string, ifRevision: string, value: string | undefined, flags: PutFlags) =>
      putKey(command, shell, key, value, { ...flags, ifRevision }),
  );
}

async function putKey(
  command: Command,
  shell: Shell,
  key: string,
  value: string | undefined,
  flags: PutFlags,
): Promise<void> {
  const { ifRevision, ifAbsent, ttl, lease, idempotencyKey, stdin } = flags;
  if (value === undefined && stdin === undefined) failUsage(command, "missing required argument 'value'");
  if (value !== undefined && stdin === true) failUsage(command, "a value and --stdin cannot be used together");
  const isPiped = value === undefined || meansStandardInput(command, shell, value);
  if (isPiped) reserveStandardInput(command, shell, "the value");
  await runWithClient(command, shell, WRITE, `key "${key}"`, async (session) => {
    const { client } = session;
    const bytes = isPiped ? await readValue(shell) : new TextEncoder().encode(value);
    const options = { ttlMs: ttl, lease, idempotencyKey };
    if (ifRevision === undefined && ifAbsent === undefined)
      return writeOk(session, await client.put(key, bytes, options));
    const expected = ifRevision === undefined ? ({ absent: true } as const) : { revision: ifRevision };
    writeOk(session, await client.compareAndSet(key, expected, bytes, options));
  });
}

function addWriteOptions(command: Command): Command {
  const ttl = new Option(
    "--ttl <duration>",
    "delete the key after 1s to 24h, or never if it is none; by default --if-revision and cas keep the key's TTL or lease, and other puts remove it",
  );
  return command
    .addOption(ttl.argParser(parseTtlArgument).conflicts("lease"))
    .option("--lease <id>", "delete the key when this lease expires or is revoked")
    .addOption(idempotencyOption());
}

interface PutFlags extends IdempotencyFlag {
  readonly ifRevision?: string;
  readonly ifAbsent?: true;
  readonly stdin?: true;
  readonly ttl?: number;
  readonly lease?: string;
}

interface DeleteFlags extends IdempotencyFlag {
  readonly ifRevision?: string;
  readonly prefix?: string;
  readonly yes?: true;
}

const prefixOnlyFlags = ["keys-only", "count-only", "limit", "order", "snapshot"];

/** Requires either a key or a prefix, and rejects flags that apply only to the other. */
function checkKeyOrPrefix(command: Command, key: string | undefined, prefix: string | undefined): void {
  if (key === undefined && prefix === undefined) failUsage(command, "missing required argument 'key', or --prefix");
  if (key !== undefined && prefix !== undefined) failUsage(command, "a key and --prefix cannot be used together");
  const isSet = (name: string): boolean => command.getOptionValue(toCamelCase(name)) !== undefined;
  const forLists = prefixOnlyFlags.find(isSet);
  if (key !== undefined && forLists !== undefined)
    failUsage(command, `--${command.getOptionValue(forLists) === false ? "no-" : ""}${forLists} requires --prefix`);
  if (key === undefined && isSet("if-revision")) failUsage(command, "--if-revision cannot be used with --prefix");
}

async function printKey({ client, shell, writeOut }: Session, key: string, valueOnly: boolean): Promise<void> {
  const found = await client.get(key);
  if (found === undefined) {
    shell.exitCode = ExitCode.preconditionFailed;
    return;
  }
  const { value, revision, version } = found;
  if (writeOut === "json") return writeJson(shell.stdout, { key, ...valueAsJson(value), revision, version });
  if (writeOut === "table") return writeTable(shell, [{ key, ...found }]);
  writeEntry(shell.stdout, key, value, valueOnly);
}

function writeOk({ shell, writeOut }: Session, { revision, version }: Written): void {
  const rows = { columns: ["REVISION", "VERSION"], rows: [[revision, String(version)]] };
  if (writeOut === "table") return writeRows(shell.stdout, writeOut, rows);
  writeReport(shell.stdout, writeOut, { revision, version }, revision === "" ? "OK\n" : `OK ${revision}\n`);
}

async function readValue(shell: Shell): Promise<Uint8Array> {
  const bytes = await readAll(shell.stdin, valueBytesMax);
  if (bytes !== undefined) return bytes;
  const { QuorateError } = await import("@quorate/client");
  throw new QuorateError(`the value must be at most ${valueBytesMax} bytes, but standard input has more`, {
    reason: "VALUE_TOO_LARGE",
    outcome: "not-applied",
    retryable: false,
    code: 3,
  });
}
