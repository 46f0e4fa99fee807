import { writeFile } from "node:fs/promises";
import type { DeployOptions, DeployResult, RollbackOptions } from "@quorate/client";
import type { Command } from "commander";
import { ExitCode } from "../../base/exit-code.ts";
import { isQuorateError } from "../../diagnostics/client-errors.ts";
import { type CommandKind, READ, type Session, defineCommand, runWithClient } from "../command.ts";
import { CommandError, InvalidInput } from "../failure.ts";
import { escapeControls, writeReport } from "../output.ts";
import type { Shell } from "../shell.ts";

const deployKind: CommandKind = { effect: "write", timeoutMs: 120_000, connectTimeoutMs: 5_000 };
const filesHelp = "TypeScript or JavaScript files that export all state machines of the cluster";

/** The exit codes and advice for errors where the general advice does not apply. */
const knownErrors: Readonly<Record<string, readonly [ExitCode, string]>> = {
  INVALID_ARGUMENT: [ExitCode.invalidInput, "correct the cause and try again; the nodes keep their code"],
  LOCKED: [ExitCode.preconditionFailed, "check `quorate machines status`, and try again"],
  NAME_NOT_FOUND: [ExitCode.preconditionFailed, "deploy the earlier code with `quorate machines deploy`"],
  REVISION_MISMATCH: [ExitCode.preconditionFailed, "check `quorate machines status`; it may already be rolled back"],
  OUTCOME_UNKNOWN: [ExitCode.outcomeUnknown, "check `quorate machines status` before you try again"],
};

/** `quorate machines deploy`. */
export function deployCommand(shell: Shell): Command {
  const command = defineCommand(
    "deploy",
    "bundle, check and store code, and run it on all nodes; they need --allow-deploy (default timeout: 2m)",
    ["machines deploy shop.ts", "machines deploy shop.ts --dry-run"],
  );
  return addSharedOptions(command)
    .argument("<file...>", filesHelp)
    .action((files: string[], { dryRun, force, skipCheck }: DeployOptions) =>
      runWithClient(command, shell, deployKind, "", async (session) => {
        const bundle = await bundleFiles(shell, files);
        const options = { dryRun, force, skipCheck, timeoutMs: session.timeoutMs };
        await select(session, dryRun ? "would deploy" : "deployed", () =>
          session.client.machines.deploy(bundle, options),
        );
      }),
    );
}

/** `quorate machines rollback`. */
export function rollbackCommand(shell: Shell): Command {
  const command = defineCommand(
    "rollback",
    "remove the latest deployment, and run the previous one (default timeout: 2m)",
    ["machines rollback"],
  );
  return addSharedOptions(command)
    .option("--to-files", "remove all deployments, so that each node runs its --machines files again")
    .option("--if-hash <hash>", "roll back only if this deployment is selected, so that a retry cannot remove another")
    .action(({ dryRun, force, skipCheck, toFiles, ifHash }: RollbackOptions) =>
      runWithClient(command, shell, deployKind, "", (session) => {
        const options = { dryRun, force, skipCheck, toFiles, ifHash, timeoutMs: session.timeoutMs };
        return select(session, dryRun ? "would roll back to" : "rolled back to", () =>
          session.client.machines.rollback(options),
        );
      }),
    );
}

/** `quorate machines bundle`. */
export function bundleCommand(shell: Shell): Command {
  const command = defineCommand("bundle", "write a bundle to deploy through the client or REST; needs no cluster", [
    "machines bundle shop.ts --out shop.bundle",
  ]);
  return command
    .argument("<file...>", filesHelp)
    .requiredOption("--out <file>", "the file to write")
    .action((files: string[], { out }: { out: string }) =>
      runWithClient(command, shell, READ, "", async ({ writeOut }) => {
        const bundle = await bundleFiles(shell, files);
        await writeFile(out, bundle).catch((error: Error) => {
          throw new InvalidInput(`cannot write ${out}: ${error.message}`, "pass another path in --out");
        });
        writeReport(
          shell.stdout,
          writeOut,
          { file: out, bytes: bundle.length },
          `wrote ${bundle.length} bytes to ${out}\n`,
        );
      }),
    );
}

function addSharedOptions(command: Command): Command {
  return command
    .option("--dry-run", "load and check the code on one voter, but change nothing")
    .option("--skip-check", "do not check the code against the stored instances")
    .option("--force", "accept code that removes a state machine or lowers its version");
}

async function bundleFiles({ stderr }: Shell, files: readonly string[]): Promise<Uint8Array> {
  const { bundleMachines } = await import("../run-bundler.ts");
  const warn = (message: string): void => void stderr.write(`warning: ${escapeControls(message)}\n`);
  return await bundleMachines(files, warn).catch((error: Error) => {
    throw new InvalidInput(error.message, "correct the file and try again");
  });
}

async function select(
  { client, shell, writeOut }: Session,
  verb: string,
  call: () => Promise<DeployResult>,
): Promise<void> {
  // An unreachable cluster fails here, within the short timeout.
  await client.members();
  const result = await call().catch(rethrowWithAdvice);
  const { hash, machines, nodes } = result;
  const versions = machines.map(({ name, version }) => `${name} version ${version}`).join(", ") || "no state machines";
  const lines = [
    `${verb} ${hash.slice(0, 12) || "the --machines files"}: ${versions}`,
    ...nodes.map(
      ({ node, state, problem }) => `${node}: ${state}${problem === undefined ? "" : `, because ${problem}`}`,
    ),
  ];
  writeReport(shell.stdout, writeOut, result, lines.map((line) => `${escapeControls(line)}\n`).join(""));
  const inactive = nodes.filter(({ state }) => state === "failed" || state === "loading").map(({ node }) => node);
  if (inactive.length === 0) return;
  const remedy =
    hash === ""
      ? "update the files on those nodes and run `quorate machines reload`, or deploy the code again"
      : "fix the cause on those nodes, or run `quorate machines rollback`";
  throw new CommandError(`the code was selected, but is not running on ${inactive.join(", ")}`, {
    exitCode: ExitCode.error,
    reason: "INVALID_MACHINES",
    outcome: "applied",
    next: `check \`quorate machines status\`; ${remedy}`,
  });
}

function rethrowWithAdvice(error: unknown): never {
  if (!isQuorateError(error)) throw error;
  const { message, reason, outcome, metadata } = error;
  let known = knownErrors[reason];
  if ("check" in metadata)
    known = [
      ExitCode.preconditionFailed,
      "list all problems with `quorate machines check`, or accept them with --skip-check",
    ];
  if ("setting" in metadata) known = [ExitCode.preconditionFailed, "change that setting, and try again"];
  if (known === undefined) throw error;
  throw new CommandError(message, { exitCode: known[0], reason, outcome, next: known[1], metadata });
}
