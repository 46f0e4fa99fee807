import type { Command } from "commander";
import { Option } from "commander";
import { writeEntry } from "../entry.ts";
import { ExitCode } from "../../base/exit-code.ts";
import { countArgument, durationArgument, orderArgument } from "../arguments.ts";
import { type IdempotencyFlag, idempotencyOption, optionsArgument } from "../idempotency-flag.ts";
import { valueAsJson, writeJson, writeRows } from "../output.ts";
import { readAll } from "../read-all.ts";
import type { Shell } from "../shell.ts";
import { type Shown, deleteAll, printAll, printTogether } from "./lists.ts";
import { READ, checkPrefix, run, type Session, verb, WRITE } from "../command.ts";

/** The most that --max-value-bytes can be. */
const valueBytesMax = 2 * 1024 ** 2;

interface Written {
  readonly revision: string;
  readonly version: number;
}

/**
 * `quorate get KEY`: the key, then the value as raw bytes; a missing key prints nothing and exits 4. Several keys are read
 * at one instant. With `--prefix` the same for every key that begins with it.
 */
export function getCommand(shell: Shell): Command {
  const command = verb(
    "get",
    "read keys, or all with a prefix: prints each key, then its value; a missing key prints nothing, exit code 4",
    [
      "get config/limit",
      "get config/limit --print-value-only",
      "get config/limit -w json",
      "get account/1 account/2           # both as they were at one instant",
      "get --prefix config/              # every key that begins so",
      "get --prefix config/ --count-only",
      "get --prefix account/ --snapshot  # all as they were at one instant",
    ],
  );
  return command
    .argument("[key...]", "1 to 1024 bytes of UTF-8; 128 keys at most")
    .option("--print-value-only", "print the value alone, byte for byte; of several each on lines of its own")
    .option("--prefix <prefix>", 'read all keys that begin with this; "" for all there are')
    .addOption(
      new Option("--keys-only", "with --prefix: print the keys without their values").conflicts("printValueOnly"),
    )
    .addOption(
      new Option("--count-only", "with --prefix: print how many there are").conflicts(["keysOnly", "printValueOnly"]),
    )
    .option("--limit <count>", "with --prefix: no more than so many", countArgument)
    .option("--order <order>", "with --prefix: ascend, or descend from the last key to the first", orderArgument)
    .option("--snapshot", "with --prefix: all as they were at one instant; they are held in memory until all have come")
    .action(async (keys: readonly string[], { prefix, ...shown }: Shown & { readonly prefix?: string }) => {
      const [key, ...others] = keys;
      checkPrefix(command, shell, prefix);
      checkChoice(command, key, prefix, shown);
      if (shown.snapshot === true && shown.limit !== undefined) {
        command.error("error: --snapshot is of all keys with a prefix, without --limit", { code: "quorate.usage" });
      }
      if (key === undefined) {
        await run(command, shell, READ, `keys "${prefix}…"`, (session) => printAll(session, prefix ?? "", shown));
      } else if (others.length > 0) {
        await run(command, shell, READ, `${keys.length} keys`, (session) => printTogether(session, keys, shown));
      } else {
        await run(command, shell, READ, `key "${key}"`, (session) => get(session, key, shown.printValueOnly === true));
      }
    });
}

/** `quorate put KEY VALUE|-`: prints `OK` and the new revision on one line. */
export function putCommand(shell: Shell): Command {
  const command = verb("put", "write one key: prints OK and the new revision on one line", [
    "put config/limit 10",
    "put motd - < motd.txt             # the value from standard input, byte for byte",
    "put config/limit 11 --if-revision REVISION   # only if it is unchanged since",
    "put leader n1 --if-absent         # only if there is no such key",
    "put session/7 here --ttl 30s      # until 30 s after it was written last",
    "put offset -- -5                  # a value that begins with a dash",
  ]);
  return command
    .argument("<key>", "1 to 1024 bytes of UTF-8")
    .argument("<value>", 'the value; "-" reads it from standard input; put "--" before one that begins with a dash')
    .addOption(
      new Option("--if-revision <revision>", "write only if the key has this revision, else exit code 4").conflicts(
        "ifAbsent",
      ),
    )
    .option("--if-absent", "write only if there is no such key, else exit code 4")
    .addOption(
      new Option("--ttl <duration>", "delete the key so long after it was written last")
        .argParser(durationArgument)
        .conflicts(["lease", "ifRevision", "ifAbsent"]),
    )
    .addOption(new Option("--lease <id>", "delete the key when this lease ends").conflicts(["ifRevision", "ifAbsent"]))
    .addOption(idempotencyOption())
    .action(async (key: string, value: string, { ifRevision, ifAbsent, ttl, lease, idempotencyKey }: PutFlags) => {
      await run(command, shell, WRITE, `key "${key}"`, async (session) => {
        const { client } = session;
        const bytes = await valueArgument(shell, value);
        if (ifRevision === undefined && ifAbsent === undefined) {
          return writeOk(
            session,
            await client.put(key, bytes, ...optionsArgument({ ttlMs: ttl, lease, idempotencyKey })),
          );
        }
        const expected = ifRevision === undefined ? ({ absent: true } as const) : { revision: ifRevision };
        writeOk(session, await client.compareAndSet(key, expected, bytes, ...optionsArgument({ idempotencyKey })));
      });
    });
}

/** `quorate del KEY`: prints how many keys were deleted, 0 or 1; with `--prefix` all that begin with it. */
export function delCommand(shell: Shell): Command {
  const command = verb("del", "delete one key, or all with a prefix: prints how many were deleted", [
    "del config/limit",
    "del --prefix config/              # every key that begins so",
    "del config/limit --if-revision REVISION   # only if it is unchanged since",
  ]);
  return command
    .argument("[key]", "1 to 1024 bytes of UTF-8")
    .option("--if-revision <revision>", "delete only if the key has this revision, else exit code 4")
    .option("--prefix <prefix>", "delete all keys that begin with this")
    .option("--yes", 'with --prefix "": delete all keys there are')
    .addOption(idempotencyOption().conflicts("prefix"))
    .action(async (key: string | undefined, { ifRevision, prefix, yes, idempotencyKey }: DeleteFlags) => {
      checkPrefix(command, shell, prefix);
      checkChoice(command, key, prefix, { ifRevision });
      if (prefix === "" && yes !== true) {
        command.error("error: an empty prefix means every key there is; add --yes if you want that", {
          code: "quorate.usage",
        });
      }
      const subject = key === undefined ? `keys "${prefix}…"` : `key "${key}"`;
      await run(command, shell, WRITE, subject, async (session) => {
        const { client, writeOut } = session;
        const deleted =
          key === undefined
            ? await deleteAll(session, prefix ?? "")
            : (await client.delete(key, { ifRevision, idempotencyKey })).deleted;
        const rows = { columns: ["DELETED"], rows: [[String(deleted)]] };
        writeRows(shell.stdout, writeOut ?? "simple", rows, { deleted });
      });
    });
}

/** `quorate cas KEY REVISION VALUE`: the same as `put --if-revision`. */
export function casCommand(shell: Shell): Command {
  const command = verb("cas", "write one key if it has this revision: prints OK and the new revision on one line", [
    "cas config/limit REVISION 11",
    "cas motd REVISION - < motd.txt    # the value from standard input, byte for byte",
  ]);
  return command
    .argument("<key>", "1 to 1024 bytes of UTF-8")
    .argument("<revision>", "the revision it must have, as get, put and cas print it; else exit code 4")
    .argument("<value>", 'the value; "-" reads it from standard input; put "--" before one that begins with a dash')
    .addOption(idempotencyOption())
    .action(async (key: string, revision: string, value: string, { idempotencyKey }: IdempotencyFlag) => {
      await run(command, shell, WRITE, `key "${key}"`, async (session) => {
        const [bytes, options] = [await valueArgument(shell, value), optionsArgument({ idempotencyKey })];
        writeOk(session, await session.client.compareAndSet(key, { revision }, bytes, ...options));
      });
    });
}

interface PutFlags extends IdempotencyFlag {
  readonly ifRevision?: string;
  readonly ifAbsent?: true;
  readonly ttl?: number;
  readonly lease?: string;
}

interface DeleteFlags extends IdempotencyFlag {
  readonly ifRevision?: string;
  readonly prefix?: string;
  readonly yes?: true;
}

const flagsOfLists: Readonly<Record<string, string>> = {
  keysOnly: "--keys-only",
  countOnly: "--count-only",
  limit: "--limit",
  order: "--order",
  snapshot: "--snapshot",
};

/** One key, or a prefix; what is meant for the other would be ignored. */
function checkChoice(command: Command, key: string | undefined, prefix: string | undefined, flags: object): void {
  const refuse = (why: string): never => command.error(`error: ${why}`, { code: "quorate.usage" });
  if (key === undefined && prefix === undefined) refuse("missing required argument 'key', or --prefix");
  if (key !== undefined && prefix !== undefined) refuse("give a key or --prefix, not both");
  const names = Object.entries(flags).flatMap(([name, value]) => (value === undefined ? [] : [name]));
  const forLists = Object.entries(flagsOfLists).find(([name]) => names.includes(name));
  if (key !== undefined && forLists !== undefined) refuse(`${forLists[1]} has to go with --prefix`);
  if (key === undefined && names.includes("ifRevision")) refuse("--if-revision goes with one key");
}

async function get({ client, shell, writeOut }: Session, key: string, valueOnly: boolean): Promise<void> {
  const found = await client.get(key);
  if (found === undefined) {
    shell.exitCode = ExitCode.preconditionFailed;
    return;
  }
  const { value, revision, version } = found;
  if (writeOut === "json") return writeJson(shell.stdout, { key, ...valueAsJson(value), revision, version });
  if (writeOut === "table") {
    const columns = ["KEY", "VALUE", "REVISION", "VERSION"];
    const text = valueAsJson(value).value;
    return writeRows(shell.stdout, writeOut, { columns, rows: [[key, text, revision, String(version)]] }, undefined);
  }
  writeEntry(shell.stdout, key, value, valueOnly);
}

function writeOk({ shell, writeOut }: Session, { revision, version }: Written): void {
  if (writeOut === "json") return writeJson(shell.stdout, { revision, version });
  if (writeOut !== "table") return void shell.stdout.write(revision === "" ? "OK\n" : `OK ${revision}\n`);
  writeRows(
    shell.stdout,
    "table",
    { columns: ["REVISION", "VERSION"], rows: [[revision, String(version)]] },
    undefined,
  );
}

async function valueArgument(shell: Shell, value: string): Promise<Uint8Array> {
  if (value !== "-") return new TextEncoder().encode(value);
  return (await readAll(shell.stdin, valueBytesMax)) ?? (await refuseTooLarge());
}

async function refuseTooLarge(): Promise<never> {
  const { QuorateError } = await import("@quorate/client");
  throw new QuorateError(`standard input has more than the ${valueBytesMax} bytes that any node takes`, {
    reason: "VALUE_TOO_LARGE",
    outcome: "not-applied",
    retryable: false,
    code: 3,
  });
}
