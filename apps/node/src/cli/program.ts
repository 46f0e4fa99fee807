import { type Command, CommanderError } from "commander";
import { backupCommand } from "./commands/backup/backup.ts";
import { rescueCommand } from "./commands/backup/rescue.ts";
import { completionCommand } from "./commands/completion.ts";
import { doctorCommand } from "./commands/doctor.ts";
import { certCommand } from "./commands/cert.ts";
import { authCommand, whoAmICommand } from "./commands/auth/auth.ts";
import { endpointCommand } from "./commands/endpoint.ts";
import { executeCommand } from "./commands/execute.ts";
import { ExitCode } from "../base/exit-code.ts";
import { checkFlags } from "./flag-checks.ts";
import { explainCommand } from "./commands/explain.ts";
import { leaseCommand } from "./commands/lease.ts";
import { electCommand, lockCommand } from "./commands/lock.ts";
import { casCommand, delCommand, getCommand, putCommand } from "./commands/keys.ts";
import { memberCommand } from "./commands/member.ts";
import { findMisspelledVariable } from "./misspelled-variables.ts";
import { writeJson } from "./output.ts";
import { reconfigCommand } from "./commands/reconfig.ts";
import { roleCommand } from "./commands/auth/role.ts";
import { createShell, type Shell, type Surroundings } from "./shell.ts";
import { stateCommand } from "./commands/state.ts";
import { tokenCommand } from "./commands/auth/token.ts";
import { exportCommand } from "./commands/transfer/export.ts";
import { importCommand } from "./commands/transfer/import.ts";
import { txnCommand } from "./commands/txn.ts";
import { upgradeCommand } from "./commands/upgrade.ts";
import { userCommand } from "./commands/auth/user.ts";
import { defineCommand } from "./command.ts";
import { packageVersion } from "../base/version.ts";
import { versionCommand } from "./commands/version.ts";
import { watchCommand } from "./commands/watch.ts";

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

/** Runs one command and resolves with its exit code. User errors never cause a rejection. */
export async function runProgram(surroundings: Surroundings, start: Command): Promise<ExitCode> {
  const shell = createShell(surroundings);
  const usage: string[] = [];
  const program = buildProgram(shell, surroundings, start);
  prepare(program, shell, (text) => usage.push(text));
  try {
    await program.parseAsync(surroundings.argv, { from: "user" });
    return shell.exitCode;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return usageExit(shell, error, usage.join(""));
  }
}

/** Builds the command tree. `start` has its own options; the client commands share the common ones. */
export function buildProgram(shell: Shell, { env }: Surroundings, start: Command): Command {
  const program = defineCommand(
    "quorate",
    "a replicated key-value store and state machine runtime with dynamic membership",
    ["start --name n1 --data-dir n1 --form", "put greeting hello", "get greeting", "member list"],
  );
  program.addHelpText("after", EXIT_CODES).helpCommand(true);
  program.version(`quorate ${packageVersion()}`, "--version", "print the version");
  const subcommands = [
    start,
    memberCommand(shell),
    reconfigCommand(shell),
    upgradeCommand(shell),
    getCommand(shell),
    putCommand(shell),
    delCommand(shell),
    casCommand(shell),
    watchCommand(shell),
    txnCommand(shell),
    lockCommand(shell),
    electCommand(shell),
    leaseCommand(shell),
    executeCommand(shell),
    stateCommand(shell),
    endpointCommand(shell),
    explainCommand(shell),
    exportCommand(shell),
    importCommand(shell),
    backupCommand(shell),
    rescueCommand(shell),
    doctorCommand(shell),
    certCommand(shell),
    completionCommand(shell, program),
    authCommand(shell),
    userCommand(shell),
    roleCommand(shell),
    tokenCommand(shell),
    whoAmICommand(shell),
    versionCommand(shell),
  ];
  for (const command of subcommands) program.addCommand(command);
  checkFlags(program, start);
  program.hook("preAction", (_, command) => {
    const problem = findMisspelledVariable(env);
    if (problem !== undefined) command.error(`error: ${problem}`, { code: "quorate.usage" });
  });
  return program;
}

function prepare(command: Command, shell: Shell, onUsage: (text: string) => void): void {
  command.exitOverride().configureOutput({
    writeOut: (text) => void shell.stdout.write(text),
    writeErr: onUsage,
    outputError: (text, write) => write(text),
  });
  for (const child of command.commands) prepare(child, shell, onUsage);
}

function usageExit(shell: Shell, error: CommanderError, text: string): ExitCode {
  if (error.exitCode === 0) return ExitCode.ok;
  if (wantsJson(shell.argv)) {
    const message = error.message.replace(/^error: /, "");
    writeJson(shell.stderr, {
      error: { exitCode: ExitCode.usage, reason: "USAGE", outcome: "not-applied", message, next: "see --help" },
    });
  } else {
    const hint = error.code === "commander.help" ? "" : "run `quorate --help` or `quorate COMMAND --help` for usage\n";
    shell.stderr.write(`${text}${hint}`);
  }
  return ExitCode.usage;
}

/** Searches the raw arguments, because a usage error can occur before --write-out has been parsed. */
function wantsJson(argv: readonly string[]): boolean {
  return argv.some(
    (word, index) =>
      word === "-wjson" ||
      word === "--write-out=json" ||
      (word === "json" && ["-w", "--write-out"].includes(argv[index - 1] ?? "")),
  );
}
