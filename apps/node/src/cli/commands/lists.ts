import type { ListOptions, ListedEntry, ListedState } from "@quorate/client";
import { encodeValueForJson } from "../../base/json-value.ts";
import { writeEntry, writeKey, escapeControls, valueAsJson, writeCount, writeJson, writeRows } from "../output.ts";
import { ExitCode } from "../../base/exit-code.ts";
import { withListProgress } from "../list-progress.ts";
import { type Shell, type Sink, joinWrites } from "../shell.ts";
import type { Session } from "../command.ts";

/** The flags that select what `get --prefix` prints. */
export interface ListFlags {
  readonly keysOnly?: true;
  readonly countOnly?: true;
  readonly printValueOnly?: true;
  readonly limit?: number;
  readonly order?: "ascend" | "descend";
  readonly snapshot?: boolean;
}

const entryColumns = ["KEY", "VALUE", "REVISION", "VERSION"];

/** Streams all keys with a prefix, because they may not fit in memory. */
export async function printKeysWithPrefix(session: Session, prefix: string, flags: ListFlags): Promise<void> {
  const { client, shell, writeOut } = session;
  const { limit, order, snapshot } = flags;
  const options: ListOptions = { prefix, limit, reverse: order === "descend", snapshot };
  const keys = () => withListProgress(shell, (progress) => client.listKeys({ ...options, ...progress }));
  const entries = () => withListProgress(shell, (progress) => client.list({ ...options, ...progress }));
  if (flags.countOnly === true) return await printCount(session, keys());
  using stdout = joinWrites(shell.stdout);
  if (flags.keysOnly === true) {
    if (writeOut === "table")
      return writeRows(shell.stdout, "table", {
        columns: ["KEY"],
        rows: await Array.fromAsync(keys(), (key) => [key]),
      });
    if (writeOut === "json") return await printEach(session, keys(), (key) => JSON.stringify({ key }));
    for await (const key of keys()) writeKey(stdout, key);
    return;
  }
  if (writeOut === "table") return writeTable(shell, await Array.fromAsync(entries()));
  if (writeOut === "json") return await printEach(session, entries(), (entry) => JSON.stringify(entryToJson(entry)));
  for await (const entry of entries()) writeListedEntry(stdout, entry, flags);
}

function entryToJson({ key, value, revision, version }: ListedEntry): object {
  return { key, ...encodeValueForJson(value), revision, version };
}

/** Prints the ID and the JSON state of each instance that has a stored state. */
export async function printStates(session: Session, machine: string, prefix: string, flags: ListFlags): Promise<void> {
  const { client, shell, writeOut } = session;
  const { limit, order, snapshot } = flags;
  const options: ListOptions = { prefix, limit, reverse: order === "descend", snapshot };
  const states = withListProgress(shell, (progress) => client.list(machine, { ...options, ...progress }));
  if (flags.countOnly === true) return await printCount(session, states);
  if (writeOut !== "table") {
    const formatState = (one: ListedState<unknown>): string =>
      writeOut === "json" ? JSON.stringify(one) : `${escapeControls(one.id)}\n${JSON.stringify(one.state)}\n`;
    return await printEach(session, states, formatState, "machines");
  }
  const rows: string[][] = [];
  for await (const { id, state, revision, version } of states)
    rows.push([id, JSON.stringify(state), revision, String(version)]);
  writeRows(shell.stdout, "table", { columns: ["ID", "STATE", "REVISION", "VERSION"], rows });
}

/** Reads several keys atomically and prints them. Exits with code 4 if any is missing. */
export async function printKeysAtomically(session: Session, keys: readonly string[], flags: ListFlags): Promise<void> {
  const { client, shell, writeOut } = session;
  const found = await client.snapshot(keys);
  if (found.includes(undefined)) shell.exitCode = ExitCode.preconditionFailed;
  const entries = keys.flatMap((key, index) => {
    const entry = found[index];
    return entry === undefined ? [] : [{ key, ...entry }];
  });
  if (writeOut === "table") return writeTable(shell, entries);
  if (writeOut === "json") return writeJson(shell.stdout, { entries: entries.map(entryToJson) });
  for (const entry of entries) writeListedEntry(shell.stdout, entry, flags);
}

/** In a list, even a bare value needs a newline to separate it from the next. */
function writeListedEntry(sink: Sink, { key, value }: ListedEntry, { printValueOnly }: ListFlags): void {
  if (printValueOnly !== true) return writeEntry(sink, key, value, false);
  sink.write(value);
  sink.write("\n");
}

/** Prints entries as a table. */
export function writeTable(shell: Shell, entries: readonly ListedEntry[]): void {
  const rows = entries.map(({ key, value, revision, version }) => {
    return [key, valueAsJson(value).value, revision, String(version)];
  });
  writeRows(shell.stdout, "table", { columns: entryColumns, rows });
}

async function printCount({ shell, writeOut }: Session, listed: AsyncIterable<unknown>): Promise<void> {
  let count = 0;
  for await (const _ of listed) count++;
  writeCount(shell.stdout, writeOut, "count", count);
}

/** With JSON output, the items form the array `field` of one document. */
async function printEach<Listed>(
  { shell, writeOut }: Session,
  listed: AsyncIterable<Listed>,
  format: (one: Listed) => string,
  field = "entries",
): Promise<void> {
  using stdout = joinWrites(shell.stdout);
  const isJson = writeOut === "json";
  let before = isJson ? `{"${field}":[` : "";
  for await (const one of listed) {
    stdout.write(`${before}${format(one)}`);
    before = isJson ? "," : "";
  }
  if (isJson) stdout.write(`${before === "," ? "" : before}]}\n`);
}
