import { isUtf8 } from "node:buffer";
import type { KeyEvent, StateEvent, Watching, Client } from "@quorate/client";
import type { Command } from "commander";
import { encodeValueForJson } from "../../base/json-value.ts";
import { writeEntry, escapeControls, valueAsJson, writeJson } from "../output.ts";
import { ExitCode } from "../../base/exit-code.ts";
import type { Shell } from "../shell.ts";
import { READ, checkPrefix, runWithClient, type Session, defineCommand, failUsage } from "../command.ts";
import { wordsAfterSeparator } from "../standard-input.ts";

interface WatchFlags {
  readonly prefix?: string;
  readonly machine?: string;
  readonly stdinOnly?: true;
}

type AnyEvent = KeyEvent | StateEvent<unknown>;
/** An event that is printed, or that triggers the command. */
type Change = Exclude<AnyEvent, { readonly type: "synced" }>;

/** Linux allows 128 KiB for a variable, including its name. */
const valueBytesMax = 128 * 1024 - "QUORATE_WATCH_VALUE=\0".length;

/** `quorate watch KEY|--prefix P [-- COMMAND]`: prints the current values, then every change until interrupted. */
export function watchCommand(shell: Shell): Command {
  const command = defineCommand(
    "watch",
    "print the current values, then stream changes as PUT or DELETE, the key and the value",
    [
      "watch config/limit",
      "watch --prefix config/",
      "watch --prefix config/ -w json    # one event per line",
      "watch config/limit -- ./reload    # runs for each event, with QUORATE_WATCH_KEY and related variables set",
      "watch --machine orders            # all instances; for one: watch --machine orders o-17",
    ],
  );
  return command
    .usage("[options] [key] [-- command...]")
    .argument("[words...]", "the key, or with --machine an instance ID; after --, a command to run for each event")
    .option("--prefix <prefix>", 'watch all keys or instance IDs with this prefix; "" watches all')
    .option("--machine <name>", "watch the instances of this state machine instead of keys")
    .option("--stdin-only", "give the command each value only on standard input, which allows large and binary values")
    .action(async (words: readonly string[], flags: WatchFlags) => {
      const { prefix, machine } = flags;
      const program = wordsAfterSeparator(command, shell);
      if (flags.stdinOnly === true && program.length === 0) failUsage(command, "--stdin-only requires a command");
      const names = words.slice(0, words.length - program.length);
      const [name] = names;
      checkPrefix(command, shell, prefix);
      if (names.length > 1)
        failUsage(command, "watch takes one key; put a command after --, as in `quorate watch KEY -- COMMAND`");
      if (name !== undefined && prefix !== undefined) failUsage(command, "a key and --prefix cannot be used together");
      if (name === undefined && prefix === undefined && machine === undefined) {
        failUsage(command, "missing required argument 'key', or --prefix");
      }
      const keys = name === undefined ? `keys "${prefix ?? ""}…"` : `key "${name}"`;
      const subject = machine === undefined ? keys : `machine ${machine}`;
      await runWithClient(command, shell, READ, subject, (session) => {
        const events = startWatch(session.client, name, flags);
        shell.stdoutClosed?.addEventListener("abort", () => events.close());
        return program.length === 0
          ? printEvents(session, events)
          : runProgramForEachEvent(session, events, program, flags);
      });
    });
}

function startWatch(client: Client, name: string | undefined, { prefix, machine }: WatchFlags): Watching<AnyEvent> {
  if (machine !== undefined) return client.watch({ machine, id: name, prefix });
  return client.watch(name === undefined ? { prefix: prefix ?? "" } : { key: name });
}

async function printEvents({ shell, writeOut }: Session, events: Watching<AnyEvent>): Promise<void> {
  const { stdout } = shell;
  if (writeOut === "table") stdout.write(formatRow(["EVENT", "KEY", "VALUE", "REVISION"]));
  for await (const event of events) {
    if (writeOut === "json") writeJson(stdout, eventToJson(event));
    else if (event.type === "synced") continue;
    else if (writeOut === "table") {
      const revision = event.type === "put" ? event.revision : "";
      const value = valueAsJson(valueOf(event)).value;
      stdout.write(formatRow([event.type.toUpperCase(), keyOrInstanceId(event), value, revision]));
    } else {
      stdout.write(`${event.type.toUpperCase()}\n`);
      if ("id" in event) stdout.write(`${escapeControls(event.id)}\n${Buffer.from(valueOf(event)).toString()}\n`);
      else writeEntry(stdout, event.key, valueOf(event), false);
    }
  }
}

async function runProgramForEachEvent(
  { shell }: Session,
  events: Watching<AnyEvent>,
  program: readonly string[],
  { stdinOnly }: WatchFlags,
): Promise<void> {
  for await (const event of events) {
    if (event.type === "synced") continue;
    const value = valueOf(event);
    const inVariable = stdinOnly === true ? undefined : Buffer.from(value);
    const problem =
      findUnfitVariable(event, inVariable) ?? (await shell.execute(program, buildEventEnv(event, inVariable), value));
    if (problem === undefined) continue;
    const name = escapeControls(keyOrInstanceId(event));
    shell.stderr.write(`quorate watch: while handling ${name}, ${program.join(" ")} ${problem}\n`);
    shell.exitCode = ExitCode.error;
    return;
  }
}

/** Uses fixed column widths, because the rows of a stream are not known in advance. */
function formatRow(cells: readonly string[]): string {
  const widths = [6, 24, 24];
  return `${cells
    .map((cell, index) => escapeControls(cell).padEnd(widths[index] ?? 0))
    .join("  ")
    .trimEnd()}\n`;
}

function eventToJson(event: AnyEvent): object {
  if (event.type !== "put" || "id" in event) return event;
  const { type, key, value, revision, version, more } = event;
  return { type, key, ...encodeValueForJson(value), revision, version, more };
}

/** The same variables as etcdctl sets, with the prefix QUORATE. The exact value is also passed on standard input. */
function buildEventEnv(event: Change, value: Buffer | undefined): Readonly<Record<string, string | undefined>> {
  return {
    QUORATE_WATCH_EVENT_TYPE: event.type.toUpperCase(),
    QUORATE_WATCH_KEY: keyOrInstanceId(event),
    QUORATE_WATCH_VALUE: value?.toString(),
    QUORATE_WATCH_REVISION: event.type === "put" ? event.revision : "",
  };
}

/** Says why the environment cannot hold an event exactly. A command must not act on a missing or altered value. */
function findUnfitVariable(event: Change, value: Buffer | undefined): string | undefined {
  if (keyOrInstanceId(event).includes("\0")) return "was not run: QUORATE_WATCH_KEY cannot hold a NUL character";
  if (value === undefined || (value.length <= valueBytesMax && isUtf8(value) && !value.includes(0))) return undefined;
  const what = value.length > valueBytesMax ? `more than ${valueBytesMax} bytes, got ${value.length}` : "binary data";
  return `was not run: QUORATE_WATCH_VALUE cannot hold ${what}; pass --stdin-only, and read the value from standard input`;
}

function keyOrInstanceId(event: Change): string {
  return "id" in event ? event.id : event.key;
}

function valueOf(event: Change): Uint8Array {
  if (event.type === "delete") return new Uint8Array(0);
  return "id" in event ? Buffer.from(JSON.stringify(event.state)) : event.value;
}
