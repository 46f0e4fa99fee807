import type { Failure, ListFailuresOptions } from "@quorate/client";
import { type Command, Option } from "commander";
import { mapConcurrently } from "@quorate/primitives";
import { ExitCode } from "../../base/exit-code.ts";
import { isQuorateError } from "../../diagnostics/client-errors.ts";
import { parseCountArgument } from "../arguments.ts";
import { READ, type Session, WRITE, defineCommand, runWithClient, failUsage, addJsonOption } from "../command.ts";
import { CommandError } from "../failure.ts";
import { escapeControls, writeReport, writeRows } from "../output.ts";
import { formatOperands } from "../shell-words.ts";
import type { Shell } from "../shell.ts";

interface Filter extends Pick<ListFailuresOptions, "id" | "kind" | "limit"> {
  readonly machine?: string;
}

type Action = "retry" | "discard";

/** The number of instances whose failures are handled concurrently. */
const concurrency = 16;

/** The errors that concern a single failure. Any other error would recur, so it ends the command. */
const skippable = new Set(["KEY_NOT_FOUND", "NAME_EXISTS", "PERMISSION_DENIED", "OVERLOADED", "VALUE_TOO_LARGE"]);

/** `quorate failures list|retry|discard`. */
export function failuresCommand(shell: Shell): Command {
  const command = defineCommand("failures", "list, retry or discard failed alarms, messages and effects", [
    "failures list",
    "failures retry FAILURE_ID",
    "failures discard --all --machine order",
  ]);
  const retry = resolveCommand(shell, "retry", "make failed work pending again, as the user who started it");
  return command
    .addCommand(listCommand(shell))
    .addCommand(
      retry.option("--take-over", "run the work of the given IDs with your own permissions; check its input first"),
    )
    .addCommand(resolveCommand(shell, "discard", "remove failures without running their work"));
}

function addFilterOptions(command: Command): Command {
  return addJsonOption(command)
    .option("--machine <name>", "only the failures of this state machine")
    .option("--id <id>", "only the failures of this instance; requires --machine")
    .addOption(new Option("--kind <kind>", "only the failures of this kind").choices(["alarm", "message", "effect"]));
}

function parseFilter(command: Command, { machine, id, kind, limit }: Filter): ListFailuresOptions {
  if (id !== undefined && machine === undefined) failUsage(command, "--id requires --machine");
  return { machine, id, kind, limit };
}

function listCommand(shell: Shell): Command {
  const command = defineCommand("list", "list the failures of the instances that you may read", [
    "failures list",
    "failures list --machine order --kind message --json",
  ]);
  return addFilterOptions(command)
    .option("--limit <count>", "the maximum number of failures", parseCountArgument)
    .option("--stack", "also print the stack trace and causes of each error; JSON output always has them")
    .action(async (options: Filter & { readonly stack?: true }) => {
      const filter = parseFilter(command, options);
      await runWithClient(command, shell, READ, "", async ({ client, writeOut }) => {
        const failures = await Array.fromAsync(client.failures.list(filter));
        const columns = ["ID", "WORK", "FAILED AT", "COUNT", "REASON", "MESSAGE"];
        writeRows(shell.stdout, writeOut, { columns, rows: failures.map(failureToRow) }, { failures });
        if (options.stack === true && writeOut !== "json") shell.stdout.write(failures.map(formatTrace).join(""));
      });
    });
}

function formatTrace({ failureId, stack }: Failure): string {
  if (stack === undefined) return "";
  return `\n${[`${failureId}:`, ...stack.split("\n")].map(escapeControls).join("\n  ")}\n`;
}

function failureToRow(failure: Failure): string[] {
  const { failureId, kind, name, to, transition, type, failedAt, count, reason, code, message } = failure;
  const subject = to === undefined ? name : `to ${to.machine} ${to.id}`;
  const work = `${kind} ${subject}: ${transition ?? type}`;
  const cause = code === undefined ? reason : `${reason} (${code})`;
  return [failureId, work, failedAt.toISOString(), String(count), cause, message];
}

function resolveCommand(shell: Shell, action: Action, description: string): Command {
  const command = defineCommand(action, description, [
    `failures ${action} FAILURE_ID`,
    `failures ${action} --all --machine order --kind effect`,
  ]);
  return addFilterOptions(command)
    .argument("[failure-id...]", "IDs from `quorate failures list`")
    .option(
      "--all",
      `all failures, or all that match --machine, --id and --kind${action === "retry" ? ", except cancelled effects" : ""}`,
    )
    .action(async (ids: readonly string[], options: Filter & { readonly all?: true; readonly takeOver?: true }) => {
      const filter = parseFilter(command, options);
      if ((options.all === true) === ids.length > 0) failUsage(command, "specify either failure IDs or --all");
      if (options.all && options.takeOver) failUsage(command, "--take-over requires failure IDs, not --all");
      if (ids.length > 0 && Object.values(filter).some((given) => given !== undefined)) {
        failUsage(command, "--machine, --id and --kind require --all");
      }
      await runWithClient(command, shell, WRITE, "", async (session) => {
        const { groups, cancelled } =
          ids.length > 0 ? { groups: [ids], cancelled: [] } : await selectFailures(session, action, filter);
        reportResults(
          session,
          action,
          { ...(await resolveFailures(session, action, groups, options.takeOver)), cancelled },
          ids.length > 0,
        );
      });
    });
}

/**
 * Lists all failures before any is retried. Otherwise work that fails again would be listed and retried indefinitely.
 */
async function selectFailures({ client }: Session, action: Action, filter: ListFailuresOptions): Promise<Selection> {
  const [groups, cancelled] = [new Map<string, string[]>(), [] as string[]];
  for await (const failure of client.failures.list(filter)) {
    if (action === "retry" && isCancelledEffect(failure)) cancelled.push(failure.failureId);
    else groups.getOrInsertComputed(`${failure.machine}/${failure.id}`, () => []).push(failure.failureId);
  }
  return { groups: [...groups.values()], cancelled };
}

/** If the effect's `onError` failed, a retry repeats only that transition, which completes the cancellation. */
function isCancelledEffect({ kind, code, transition }: Failure): boolean {
  return kind === "effect" && code === "EFFECT_CANCELLED" && transition === undefined;
}

interface Selection {
  /** The failure IDs of each instance. */
  readonly groups: readonly (readonly string[])[];
  /** The effects that an administrator has cancelled. They are retried only if they are named (R41). */
  readonly cancelled: readonly string[];
}

interface Tally {
  done: number;
  readonly missing: string[];
  readonly errors: { readonly failureId: string; readonly reason: string; readonly message: string }[];
  /** The error that ended the run early. */
  fatal?: Error;
}

/**
 * Retries or discards the failures. Each instance's failures are handled sequentially, so that retried messages keep
 * their order.
 */
async function resolveFailures(
  { client }: Session,
  action: Action,
  groups: readonly (readonly string[])[],
  takeOver: boolean | undefined,
): Promise<Tally> {
  const resolve = (failureId: string): Promise<boolean> =>
    action === "retry" ? client.failures.retry(failureId, { takeOver }) : client.failures.discard(failureId);
  const tally: Tally = { done: 0, missing: [], errors: [] };
  await mapConcurrently(groups, concurrency, async (group) => {
    let full: { readonly reason: string; readonly message: string } | undefined;
    for (const failureId of group) {
      if (tally.fatal !== undefined) return;
      try {
        // Once a message is rejected as OVERLOADED, skip the later ones so that they do not overtake it.
        if (full !== undefined) tally.errors.push({ failureId, ...full });
        else if (await resolve(failureId)) tally.done++;
        else tally.missing.push(failureId);
      } catch (error) {
        if (!isQuorateError(error) || !skippable.has(error.reason)) return void (tally.fatal ??= error as Error);
        const cause = { reason: error.reason, message: error.message };
        tally.errors.push({ failureId, ...cause });
        if (error.reason === "OVERLOADED") full = cause;
      }
    }
  });
  return tally;
}

/** With --all, a failure that has vanished since the listing is not an error. */
function reportResults(
  { shell, writeOut }: Session,
  action: Action,
  { done, missing, errors, fatal, cancelled }: Tally & Pick<Selection, "cancelled">,
  isNamed: boolean,
): void {
  const verb = action === "retry" ? "retried" : "discarded";
  const notFound = { reason: "NAME_NOT_FOUND", message: "the failure does not exist" };
  const skipped = [...(isNamed ? missing.map((failureId) => ({ failureId, ...notFound })) : []), ...errors];
  writeReport(
    shell.stdout,
    writeOut,
    { [verb]: done, skipped, ...(cancelled.length > 0 && { cancelled }) },
    `${verb} ${done}\n`,
  );
  if (writeOut !== "json") {
    for (const failureId of cancelled) {
      const retry = `quorate failures retry ${formatOperands(failureId)}`;
      shell.stderr.write(`skipped an effect that an administrator cancelled; to run it anyway, use \`${retry}\`\n`);
    }
    for (const { failureId, reason, message } of skipped)
      shell.stderr.write(`${escapeControls(`${failureId}: ${message} [${reason}]`)}\n`);
  }
  if (fatal !== undefined) throw fatal;
  const [first] = skipped;
  if (first === undefined) return;
  throw new CommandError(`${skipped.length} of ${skipped.length + done} failures could not be ${verb}`, {
    exitCode: ExitCode.preconditionFailed,
    reason: first.reason,
    outcome: done === 0 ? "not-applied" : "applied",
    next: "`quorate failures list` shows the remaining failures; discard those that are obsolete",
  });
}
