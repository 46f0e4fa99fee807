import type { NodeMachines, ReloadOptions } from "@quorate/client";
import type { Incompatibility } from "@quorate/services/internal";
import type { Command } from "commander";
import { ExitCode } from "../../base/exit-code.ts";
import { pluralize } from "../../base/text.ts";
import { isQuorateError } from "../../diagnostics/client-errors.ts";
import { type CommandKind, READ, type Session, defineCommand, runWithClient, setReadAction } from "../command.ts";
import { CommandError, InvalidInput } from "../failure.ts";
import { escapeControls, writeReport, writeRows } from "../output.ts";
import type { Shell } from "../shell.ts";
import { bundleCommand, deployCommand, rollbackCommand } from "./deploy.ts";

const RELOAD: CommandKind = { effect: "write", timeoutMs: 30_000, connectTimeoutMs: 5_000 };

/** The exit codes and advice for the errors of a reload, where the general advice does not apply. */
const reloadErrors: Readonly<Record<string, readonly [ExitCode, string]>> = {
  INVALID_ARGUMENT: [ExitCode.invalidInput, "correct the --machines files on the named nodes, then reload again"],
  UNREACHABLE: [ExitCode.cannotConnect, "start the named nodes, or reload the others with --skip-unreachable"],
  DEADLINE: [
    ExitCode.timedOut,
    "check the named nodes with `quorate doctor`; if they are down, use --skip-unreachable",
  ],
  LOCKED: [ExitCode.preconditionFailed, "wait for the other reload, then check `quorate machines status`"],
  OUTCOME_UNKNOWN: [ExitCode.outcomeUnknown, "reload again; `quorate machines status` shows the code of each node"],
};

/** `quorate machines status|deploy|rollback|bundle|check|reload`. */
export function machinesCommand(shell: Shell): Command {
  const command = defineCommand("machines", "deploy state machine code without restarting the nodes", [
    "machines deploy shop.ts",
    "machines check shop.ts",
    "machines reload",
  ]);
  for (const create of [statusCommand, deployCommand, rollbackCommand, bundleCommand, checkCommand, reloadCommand]) {
    command.addCommand(create(shell));
  }
  return command;
}

function statusCommand(shell: Shell): Command {
  const command = defineCommand("status", "show the version and fingerprint of each state machine on each node", [
    "machines status",
  ]);
  return setReadAction(command, shell, async (session) => {
    const nodes = await session.client.machines.status();
    writeNodes(session, nodes);
    const codes = nodes.filter(({ machines }) => machines.length > 0).map(({ machines }) => JSON.stringify(machines));
    if (new Set(codes).size > 1) {
      const advice = nodes.some(({ hash }) => hash !== undefined)
        ? "if this persists, run `quorate doctor`"
        : "update their files and run `quorate machines reload`";
      shell.stderr.write(`warning: the nodes run different code; ${advice}\n`);
    }
  });
}

function reloadCommand(shell: Shell): Command {
  const command = defineCommand(
    "reload",
    "make every node load its --machines files again; if any node fails, all keep their code (default timeout: 30s)",
    ["machines reload", "machines reload --dry-run"],
  );
  return command
    .option("--dry-run", "load and compare the code on every node, but do not activate it")
    .option("--force", "accept code that removes a state machine or lowers its version")
    .option("--skip-unreachable", "proceed without the nodes that cannot be reached")
    .action(({ dryRun, force, skipUnreachable }: ReloadOptions) =>
      runWithClient(command, shell, RELOAD, "", async (session) => {
        const { client } = session;
        // A cluster that cannot be reached at all gets the general advice.
        await client.members();
        // With its default, the client detects an unreachable node sooner than it gives up on a slow load.
        const timeoutMs = session.timeoutMs === RELOAD.timeoutMs ? undefined : session.timeoutMs;
        const options = { dryRun, force, skipUnreachable, timeoutMs };
        writeNodes(session, await client.machines.reload(options).catch(rethrowWithAdvice));
        if (dryRun === true) shell.stderr.write("dry run: the code was not activated\n");
      }),
    );
}

function rethrowWithAdvice(error: unknown): never {
  if (!isQuorateError(error)) throw error;
  const { message, reason, outcome, metadata } = error;
  const known = reloadErrors[reason];
  if (known === undefined) throw error;
  const [exitCode, advice] = known;
  const next = "deployed" in metadata ? "`quorate machines status` shows the deployed code" : advice;
  throw new CommandError(message, { exitCode, reason, outcome, next, metadata });
}

function writeNodes({ shell, writeOut }: Session, nodes: readonly NodeMachines[]): void {
  const columns = ["NODE", "ROLE", "MACHINE", "VERSION", "FINGERPRINT"];
  const isDeployed = nodes.some(({ hash }) => hash !== undefined);
  if (isDeployed) columns.push("DEPLOYMENT");
  const rows = nodes.flatMap(({ node, role, machines, error, hash = "-" }) =>
    (machines.length === 0
      ? [[node, role, error === undefined ? "(none)" : "(unknown)", "-", "-"]]
      : machines.map(({ name, version, fingerprint }) => [node, role, name, String(version), fingerprint])
    ).map((row) => (isDeployed ? [...row, hash.slice(0, 12)] : row)),
  );
  const document = { nodes: nodes.map((node) => ({ ...node, error: node.error?.message })) };
  writeRows(shell.stdout, writeOut, { columns, rows }, document);
  for (const { node, error, problem } of nodes) {
    if (problem !== undefined)
      shell.stderr.write(`warning: ${node} serves no state machines, because ${escapeControls(problem)}\n`);
    if (error !== undefined) shell.stderr.write(`warning: skipped ${node}: ${error.message}\n`);
  }
}

function checkCommand(shell: Shell): Command {
  const command = defineCommand(
    "check",
    "list the stored instances and pending work that new code would fail on; it runs locally on a backup snapshot",
    ["machines check shop.ts"],
  );
  return command
    .argument("<file...>", "TypeScript or JavaScript files that export state machines")
    .action((files: string[]) => runWithClient(command, shell, READ, "", (session) => check(session, files)));
}

async function check({ client, shell, writeOut }: Session, files: readonly string[]): Promise<void> {
  const { openSandbox, checkCompatibility } = await import("../run-check.ts");
  const sandbox = await openSandbox(files).catch((error: Error) => {
    throw new InvalidInput(error.message.replace(/^--machines /, ""), "correct the file and try again");
  });
  let problems = 0;
  const report = (problem: Incompatibility): void => {
    problems++;
    const { machine, id, kind, name, message } = problem;
    const line = `${machine} ${JSON.stringify(id)}: ${kind}${name && ` ${JSON.stringify(name)}`}: ${message}`;
    writeReport(shell.stdout, writeOut, problem, `${escapeControls(line)}\n`);
  };
  try {
    const counts = await checkCompatibility(sandbox.machines, (await client.backup()).entries, report);
    for (const name of new Set([...sandbox.machines.keys(), ...counts.keys()])) {
      const instances = pluralize(counts.get(name) ?? 0, "instance");
      const version = sandbox.machines.get(name)?.version;
      shell.stderr.write(
        version === undefined
          ? `warning: skipped ${instances} of ${name}, which the files do not export\n`
          : `checked ${instances} of ${name} against version ${version}\n`,
      );
    }
  } finally {
    sandbox.close();
  }
  if (problems === 0) return;
  throw new CommandError(`found ${pluralize(problems, "problem")}`, {
    exitCode: ExitCode.preconditionFailed,
    reason: "INVALID_MACHINES",
    next: "correct version, migrate or migrateInput, and keep the transitions that pending work calls",
    metadata: { problems: String(problems) },
  });
}
