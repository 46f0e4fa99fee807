import type { Command } from "commander";
import { runWithClient, defineCommand, WRITE } from "../command.ts";
import { readInput } from "../json-input.ts";
import { writeJson, writeRows } from "../output.ts";
import { formatOperands } from "../shell-words.ts";
import type { Shell } from "../shell.ts";
import { type IdempotencyFlag, idempotencyOption } from "../arguments.ts";

interface ExecuteFlags extends IdempotencyFlag {
  readonly ifRevision?: string;
}

/** `quorate execute MACHINE ID TRANSITION [JSON]`: runs one transition and prints its output as JSON. */
export function executeCommand(shell: Shell): Command {
  const command = defineCommand(
    "execute",
    "run a transition of a state machine instance and print its output as JSON",
    [`execute icbm launch-1 sign '{"general":"Lee"}'`, "execute counter hits increment"],
  );
  return command
    .argument("<machine>", "the name of a state machine that the cluster runs")
    .argument("<id>", "the instance ID")
    .argument("<transition>", "the name of the transition")
    .argument("[json]", "the transition's input, as JSON")
    .option(
      "--if-revision <revision>",
      "run the transition only if the instance has this revision; otherwise exit with code 4",
    )
    .addOption(idempotencyOption())
    .action(async (machine: string, id: string, transition: string, json: string | undefined, flags: ExecuteFlags) => {
      const subject = `machine "${machine}", id "${id}", transition "${transition}"`;
      const stateCommand = `state ${formatOperands(machine, id)}`;
      await runWithClient(command, shell, { ...WRITE, stateCommand }, subject, async ({ client, writeOut }) => {
        const input = json === undefined ? undefined : readInput(json);
        const options = { ifRevision: flags.ifRevision, idempotencyKey: flags.idempotencyKey };
        const { output, revision, version } = await client.machine(machine, id).execute(transition, input, options);
        if (writeOut === "json") return writeJson(shell.stdout, { output, revision, version });
        if (writeOut !== "table") return writeJson(shell.stdout, output);
        const row = [JSON.stringify(output), revision, String(version)];
        return writeRows(shell.stdout, "table", { columns: ["OUTPUT", "REVISION", "VERSION"], rows: [row] });
      });
    });
}
