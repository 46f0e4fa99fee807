import { type Command, CommanderError } from "commander";
import { ExitCode } from "../base/exit-code.ts";
import { checkFlags } from "./flag-checks.ts";
import { findMisspelledVariable } from "./misspelled-variables.ts";
import { writeJson } from "./output.ts";
import { createShell, type Shell, type ProcessContext } from "./shell.ts";
import { loadCommands } from "./command-table.ts";
import { defineCommand, failUsage } from "./command.ts";
import { packageVersion } from "../base/version.ts";

const EXIT_CODES = `
Exit codes:
  0   success
  1   other error
  2   cannot connect
  3   invalid input, authentication failed or permission denied
  4   precondition failed or key not found
  5   unhealthy, no quorum or not a member
  6   outcome unknown: the write may have been applied
  7   timed out; nothing was changed
  64  usage error`;

/** What to use instead of a command or flag of etcdctl, by the usage error that it causes. */
const etcdctlCounterparts: readonly (readonly [RegExp, string])[] = [
  [
    /unknown command 'snapshot'/,
    "use `quorate backup save`, `quorate backup inspect` or `quorate start --form --restore`",
  ],
  [
    /unknown option '--rev[=']/,
    "a key keeps only its current revision, which `get -w json` prints and --if-revision compares; a watch starts with the current values, and `quorate backup get` reads an earlier one from a backup",
  ],
];

/** Runs one command and resolves with its exit code. User errors never cause a rejection. */
export async function runProgram(context: ProcessContext, start: Command): Promise<ExitCode> {
  const shell = createShell(context);
  const usage: string[] = [];
  const program = await buildProgram(shell, context, start);
  redirectOutput(program, shell, (text) => usage.push(text));
  try {
    await program.parseAsync(context.argv, { from: "user" });
    return shell.exitCode;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return reportUsageError(shell, error, usage.join(""));
  }
}

/** Builds the part of the command tree that the arguments need. `start` has its own options; the client commands share the common ones. */
export async function buildProgram(shell: Shell, { argv, env }: ProcessContext, start: Command): Promise<Command> {
  const program = defineCommand(
    "quorate",
    "a replicated key-value store and state machine runtime with dynamic membership",
    ["start --name n1 --data-dir n1 --form", "put greeting hello", "get greeting", "member list"],
  );
  program.addHelpText("after", EXIT_CODES).helpCommand(true);
  program.version(`quorate ${packageVersion()}`, "--version", "print the version");
  program.addCommand(start);
  for (const create of await loadCommands(argv)) program.addCommand(create(shell, program));
  checkFlags(program, start, shell.stderr);
  program.hook("preAction", (_, command) => {
    const problem = findMisspelledVariable(env);
    if (problem !== undefined) failUsage(command, problem);
  });
  return program;
}

function redirectOutput(command: Command, shell: Shell, onUsage: (text: string) => void): void {
  command.exitOverride().configureOutput({
    writeOut: (text) => void shell.stdout.write(text),
    writeErr: onUsage,
    outputError: (text, write) => write(text),
  });
  for (const child of command.commands) redirectOutput(child, shell, onUsage);
}

function reportUsageError(shell: Shell, error: CommanderError, text: string): ExitCode {
  if (error.exitCode === 0) return ExitCode.ok;
  const [, counterpart] = etcdctlCounterparts.find(([pattern]) => pattern.test(error.message)) ?? [];
  if (wantsJson(shell.argv)) {
    const message = error.message.replace(/^error: /, "");
    const next = counterpart ?? "see --help";
    writeJson(shell.stderr, {
      error: { exitCode: ExitCode.usage, reason: "USAGE", outcome: "not-applied", message, next },
    });
  } else {
    const hint = counterpart ?? "run `quorate --help` or `quorate COMMAND --help` for usage";
    shell.stderr.write(error.code === "commander.help" ? text : `${text}${hint}\n`);
  }
  return ExitCode.usage;
}

/** Searches the raw arguments, because a usage error can occur before --write-out has been parsed. */
function wantsJson(argv: readonly string[]): boolean {
  return argv
    .slice(0, argv.includes("--") ? argv.indexOf("--") : undefined)
    .some(
      (word, index) =>
        word === "-wjson" ||
        word === "--write-out=json" ||
        (word === "json" && ["-w", "--write-out"].includes(argv[index - 1] ?? "")),
    );
}
