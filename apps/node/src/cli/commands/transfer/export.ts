import { shellQuote } from "@quorate/primitives";
import type { Command } from "commander";
import { ExitCode } from "../../../base/exit-code.ts";
import { encodeValueForJson } from "../../../base/json-value.ts";
import { type Session, type CommandKind, checkPrefix, runWithClient, defineCommand } from "../../command.ts";
import { CommandError, InvalidInput } from "../../failure.ts";
import { withListProgress } from "../../list-progress.ts";
import { writeCount } from "../../output.ts";
import type { Shell } from "../../shell.ts";
import { createCountLine } from "../../progress.ts";
import { isStandardOutput, writeOutput } from "../backup/output-file.ts";
import { continuedEnd, emptyExport, incompleteField } from "./markers.ts";
import { pluralize } from "../../../base/text.ts";

interface ExportFlags {
  readonly prefix?: string;
  readonly snapshot?: boolean;
  readonly ttl: boolean;
  readonly overwrite?: true;
  readonly allowPartial?: true;
}

/** The timeout applies to each page, and is long enough to outlast a node failure. */
const EXPORT: CommandKind = { effect: "read", timeoutMs: 30_000 };

/** Lines are written in batches of about this length. */
const batchChars = 64 * 1024;

/** `quorate export [FILE]`. */
export function exportCommand(shell: Shell): Command {
  const command = defineCommand(
    "export",
    "export keys, values and remaining TTLs as JSON Lines, for `quorate import`",
    ["export keys.jsonl", "export --prefix config/ > config.jsonl", "export --prefix account/ accounts.jsonl"],
  );
  return command
    .argument("[file]", 'the file to write; "-" is standard output', "-")
    .option("--prefix <prefix>", "export only keys with this prefix (default: all keys)")
    .option("--snapshot", "read a snapshot, which is the default")
    .option("--no-snapshot", "read each key at its own moment; this starts sooner, and survives the loss of a node")
    .option("--no-ttl", "omit TTLs, so that an import makes every key permanent")
    .option("--allow-partial", "export the keys that you may read, even if that is not all of the prefix")
    .option("--overwrite", "replace an existing file once the export is complete")
    .action(async (file: string, flags: ExportFlags) => {
      checkPrefix(command, shell, flags.prefix);
      await runWithClient(command, shell, EXPORT, `prefix "${flags.prefix ?? ""}"`, async (session) => {
        // Detect a prefix passed as the file name, because `consul kv export` takes a prefix as its argument.
        if (file.endsWith("/")) {
          const next = `to export the keys with that prefix, pass --prefix=${shellQuote(file)}`;
          throw new InvalidInput(`the export destination must be a file name, got ${JSON.stringify(file)}`, next);
        }
        const output = (await isStandardOutput(shell, file)) ? "-" : file;
        const exported = await exportTo(session, output, flags);
        if (exported === undefined) return;
        const sink = output === "-" ? shell.stderr : shell.stdout;
        const { writeOut = "simple" } = session;
        if (writeOut === "simple") sink.write(formatSummary(exported, output, flags));
        else writeCount(sink, writeOut, "exported", exported);
      });
    });
}

/** Names the range and the file, which reveals a prefix that was passed as the file by mistake. */
function formatSummary(count: number, output: string, { prefix }: ExportFlags): string {
  const range = prefix ? `prefix ${JSON.stringify(prefix)}` : "all keys";
  return `export complete: ${pluralize(count, "key")} (${range})${output === "-" ? "" : ` to ${output}`}\n`;
}

/** Resolves with the number of keys, or with undefined if the reader of a pipe has exited, as `head` does. */
async function exportTo(session: Session, output: string, flags: ExportFlags): Promise<number | undefined> {
  const { shell } = session;
  const line = createCountLine(shell, "exported", "keys");
  let count = 0;
  try {
    await writeOutput(shell, output, flags, async (target) => {
      // The end of a line depends on whether another follows, so it is written with the next.
      let [batch, last] = ["", ""];
      for await (const text of generateRecords(session, flags)) {
        if (count++ > 0) batch += `${last.slice(0, -1)}${continuedEnd}\n`;
        last = text;
        if (batch.length < batchChars) continue;
        await target.write(Buffer.from(batch));
        batch = "";
        // Progress would garble lines that go to the same terminal.
        if (output !== "-" || shell.stdout.isTTY !== true) line.show(count);
      }
      await target.write(Buffer.from(count === 0 ? emptyExport : `${batch}${last}\n`));
    });
    return count;
  } catch (error) {
    if (output === "-" && ((error as Error).cause as NodeJS.ErrnoException | undefined)?.code === "EPIPE") {
      shell.exitCode = ExitCode.error;
      return undefined;
    }
    // Append a failure marker, so that an import can report why its input is incomplete.
    if (output === "-" && shell.stdout.isTTY !== true) shell.stdout.write(`{"${incompleteField}":true}\n`);
    throw error;
  } finally {
    line.finish();
  }
}

async function* generateRecords(
  { client, shell, timeoutMs }: Session,
  flags: ExportFlags,
): AsyncGenerator<string, void> {
  const { prefix = "", snapshot, ttl: withTtl } = flags;
  const { fetchKeyPermissions } = await import("./permissions.ts");
  if (flags.allowPartial !== true && !(await fetchKeyPermissions(client)).allowsPrefix("read", prefix)) {
    throw new CommandError(`no read permission on all of prefix ${JSON.stringify(prefix)}, so keys could be missing`, {
      reason: "PERMISSION_DENIED",
      exitCode: ExitCode.invalidInput,
      next: "pass a prefix that `quorate whoami` lists (--prefix app/ for kv/app/*), or --allow-partial to export the keys that you may read",
    });
  }
  const entries = withListProgress(shell, (progress) =>
    client.list({ prefix, snapshot, withTtl, timeoutMs, ...progress }),
  );
  for await (const { key, value, ttlMs } of entries) {
    const expiresAt = ttlMs && new Date(Date.now() + ttlMs);
    yield JSON.stringify({ key, ...encodeValueForJson(value), ttlMs, expiresAt });
  }
}
