import type { ChangeOptions } from "@quorate/client";
import { type Command, Option } from "commander";
import { epochArgument } from "../arguments.ts";
import { writeRows } from "../output.ts";
import { type ChangeProgress, type PhaseWords, progressLine } from "../progress.ts";
import type { Shell } from "../shell.ts";
import { CHANGE, run, type Session } from "../command.ts";

/** The options every change of the members has. */
export interface ChangeFlags {
  readonly dryRun?: true;
  readonly expectedEpoch?: number;
  readonly allowDegraded?: true;
}

/** Adds the options that every change of the set has to a command. */
export function withChangeFlags(command: Command): Command {
  return withCommonFlags(
    command.option(
      "--allow-degraded",
      "change the set even if a new member dies before it has all data, or if one more failure would stop the cluster then",
    ),
  );
}

/** Adds the options of whatever all members take part in. */
export function withCommonFlags(command: Command): Command {
  return command
    .option("--dry-run", "probe the members and check the change, but change nothing")
    .addOption(
      new Option(
        "--expected-epoch <epoch>",
        "refuse, exit code 4, unless the set of members in force has this epoch",
      ).argParser(epochArgument),
    );
}

/** What is said of a change. `phases` are those that it went through. */
interface ChangeWords {
  readonly subject: string;
  readonly done: string | ((last: ChangeProgress, phases: ReadonlySet<string>) => string);
  /** What happens in the phases that are not those of a change of the set. */
  readonly phases?: PhaseWords;
}

/** Runs a change of the members, with progress on standard error and the result on standard output. */
export async function runChange(
  command: Command,
  shell: Shell,
  flags: ChangeFlags,
  change: ChangeWords,
  act: (session: Session, options: ChangeOptions) => Promise<ChangeProgress>,
): Promise<void> {
  await run(command, shell, CHANGE, change.subject, async (session) => {
    const line = progressLine(shell.stderr, shell.now, change.phases);
    const phases = new Set<string>();
    const options: ChangeOptions = {
      timeoutMs: session.timeoutMs,
      onProgress: (progress: ChangeProgress) => {
        phases.add(progress.phase);
        line.show(progress);
      },
      ...(flags.expectedEpoch === undefined ? {} : { expectedEpoch: flags.expectedEpoch }),
      ...(flags.dryRun === undefined ? {} : { dryRun: true }),
      ...(flags.allowDegraded === undefined ? {} : { allowDegraded: true }),
    };
    let last: ChangeProgress;
    try {
      last = await act(session, options);
    } finally {
      line.finish();
    }
    const done = typeof change.done === "string" ? change.done : change.done(last, phases);
    writeResult(session, flags.dryRun === true, done, last);
  });
}

function writeResult({ shell, writeOut }: Session, dryRun: boolean, done: string, last: ChangeProgress): void {
  const { phase, epoch, keysDone, keysTotal, bytesDone, silent = [], level } = last;
  if (writeOut === undefined || writeOut === "simple") {
    const sentence = dryRun
      ? `dry run: nothing changed, the change is possible from epoch ${epoch}`
      : `${done}, epoch ${epoch}${silent.length === 0 ? "" : `; no answer yet from ${silent.join(", ")}`}`;
    shell.stdout.write(`${sentence}\n`);
    return;
  }
  const columns = ["PHASE", "EPOCH", "KEYS DONE", "KEYS TOTAL", "DRY RUN"];
  const row = [phase, String(epoch), String(keysDone), String(keysTotal), String(dryRun)];
  writeRows(
    shell.stdout,
    writeOut,
    { columns, rows: [row] },
    { phase, epoch, keysDone, keysTotal, bytesDone, silent, dryRun, level },
  );
}
