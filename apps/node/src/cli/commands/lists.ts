import type { ListOptions, ListedEntry, ListedState } from "@quorate/client";
import { valueInJson } from "../../base/json-value.ts";
import { writeEntry } from "../entry.ts";
import { ExitCode } from "../../base/exit-code.ts";
import { isQuorateError } from "../../diagnostics/client-errors.ts";
import { valueAsJson, writeJson, writeRows } from "../output.ts";
import type { Shell, Sink } from "../shell.ts";
import type { Session } from "../command.ts";

/** What `get --prefix` prints of each key. */
export interface Shown {
  readonly keysOnly?: true;
  readonly countOnly?: true;
  readonly printValueOnly?: true;
  readonly limit?: number;
  readonly order?: "ascend" | "descend";
  readonly snapshot?: true;
}

const entryColumns = ["KEY", "VALUE", "REVISION", "VERSION"];

/** Deletes that are under way at a time. */
const deletesMax = 256;

/** Prints every key with a prefix, as it comes: there may be more than fit into memory. */
export async function printAll(session: Session, prefix: string, shown: Shown): Promise<void> {
  const { client, shell, writeOut } = session;
  const { limit, order, snapshot } = shown;
  const options: ListOptions = { prefix, limit, reverse: order === "descend", snapshot };
  if (shown.countOnly === true) return await printCount(session, client.listKeys(options));
  if (writeOut === "table") return await printTable(session, options, shown.keysOnly === true);
  if (shown.keysOnly === true) {
    const line = (key: string): string => (writeOut === "json" ? JSON.stringify({ key }) : `${key}\n`);
    return await printEach(session, client.listKeys(options), line);
  }
  if (writeOut !== "json") {
    for await (const entry of client.list(options)) writeListed(shell.stdout, entry, shown);
    return;
  }
  await printEach(session, client.list(options), ({ key, value, revision, version }) =>
    JSON.stringify({ key, ...valueInJson(value), revision, version }),
  );
}

/** Prints the instances of a machine that hold a state: each id, then the state as JSON. */
export async function printStates(session: Session, machine: string, prefix: string, shown: Shown): Promise<void> {
  const { client, shell, writeOut } = session;
  const { limit, order, snapshot } = shown;
  const states = client.list(machine, { prefix, limit, reverse: order === "descend", snapshot });
  if (shown.countOnly === true) return await printCount(session, states);
  if (writeOut !== "table") {
    const textOf = (one: ListedState<unknown>): string =>
      writeOut === "json" ? JSON.stringify(one) : `${one.id}\n${JSON.stringify(one.state)}\n`;
    return await printEach(session, states, textOf, "machines");
  }
  const rows: string[][] = [];
  for await (const { id, state, revision, version } of states)
    rows.push([id, JSON.stringify(state), revision, String(version)]);
  writeRows(shell.stdout, "table", { columns: ["ID", "STATE", "REVISION", "VERSION"], rows }, undefined);
}

/** Prints some keys as they were at one instant; exit code 4 if any is missing. */
export async function printTogether(session: Session, keys: readonly string[], shown: Shown): Promise<void> {
  const { client, shell, writeOut } = session;
  const found = await client.snapshot(keys);
  if (found.includes(undefined)) shell.exitCode = ExitCode.preconditionFailed;
  const entries = keys.flatMap((key, index) => {
    const entry = found[index];
    return entry === undefined ? [] : [{ key, ...entry }];
  });
  if (writeOut === "table") return writeTable(shell, entries);
  if (writeOut === "json") {
    const listed = entries.map(({ key, value, revision, version }) => {
      return { key, ...valueInJson(value), revision, version };
    });
    return writeJson(shell.stdout, { entries: listed });
  }
  for (const entry of entries) writeListed(shell.stdout, entry, shown);
}

/** A value alone ends its line here, too: with others behind it nobody could tell them apart. */
function writeListed(sink: Sink, { key, value }: ListedEntry, { printValueOnly }: Shown): void {
  if (printValueOnly !== true) return writeEntry(sink, key, value, false);
  sink.write(value);
  sink.write("\n");
}

function writeTable(shell: Shell, entries: readonly ListedEntry[]): void {
  const rows = entries.map(({ key, value, revision, version }) => {
    return [key, valueAsJson(value).value, revision, String(version)];
  });
  writeRows(shell.stdout, "table", { columns: entryColumns, rows }, undefined);
}

/**
 * Deletes every key with a prefix that is there when it comes by. Resolves with how many there were; rejects with an error
 * that tells it, too, if some were deleted before.
 */
export async function deleteAll({ client }: Session, prefix: string): Promise<number> {
  let deleted = 0;
  let some: string[] = [];
  const flush = async (): Promise<void> => {
    const failures: unknown[] = [];
    const count = (answer: { readonly deleted: number }): void => void (deleted += answer.deleted);
    // Those that are under way are counted whatever becomes of the others.
    await Promise.all(some.map((key) => client.delete(key).then(count, (error: unknown) => failures.push(error))));
    if (failures.length > 0) throw failures.find(isUnknown) ?? failures[0];
    some = [];
  };
  try {
    for await (const key of client.listKeys({ prefix })) {
      if (some.push(key) === deletesMax) await flush();
    }
    await flush();
    return deleted;
  } catch (error) {
    if (deleted === 0 || !isQuorateError(error)) throw error;
    const { QuorateError } = await import("@quorate/client");
    const { message, reason, retryable, code, metadata } = error;
    throw new QuorateError(`${deleted} keys were deleted, then: ${message}`, {
      reason,
      retryable,
      code,
      // Neither of the two certain ones is true of all keys.
      outcome: "unknown",
      metadata: { ...metadata, deleted: String(deleted) },
      cause: error,
    });
  }
}

function isUnknown(error: unknown): boolean {
  return isQuorateError(error) && error.outcome === "unknown";
}

async function printCount({ shell, writeOut }: Session, listed: AsyncIterable<unknown>): Promise<void> {
  let count = 0;
  for await (const _ of listed) count++;
  if (writeOut === "json") return writeJson(shell.stdout, { count });
  writeRows(shell.stdout, writeOut ?? "simple", { columns: ["COUNT"], rows: [[String(count)]] }, { count });
}

async function printTable({ client, shell }: Session, options: ListOptions, keysOnly: boolean): Promise<void> {
  const entries: ListedEntry[] = [];
  if (!keysOnly) {
    for await (const entry of client.list(options)) entries.push(entry);
    return writeTable(shell, entries);
  }
  const rows: string[][] = [];
  for await (const key of client.listKeys(options)) rows.push([key]);
  writeRows(shell.stdout, "table", { columns: ["KEY"], rows }, undefined);
}

/** In JSON they are the entries of one document, or what else its field is called. */
async function printEach<Listed>(
  { shell, writeOut }: Session,
  listed: AsyncIterable<Listed>,
  textOf: (one: Listed) => string,
  field = "entries",
): Promise<void> {
  const isJson = writeOut === "json";
  let before = isJson ? `{"${field}":[` : "";
  for await (const one of listed) {
    shell.stdout.write(`${before}${textOf(one)}`);
    before = isJson ? "," : "";
  }
  if (isJson) shell.stdout.write(`${before === "," ? "" : before}]}\n`);
}
