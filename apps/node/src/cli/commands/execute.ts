import type { Command } from "commander";
import { type IdempotencyFlag, idempotencyOption, optionsArgument } from "../idempotency-flag.ts";
import { readJson } from "../json-input.ts";
import { writeJson, writeRows } from "../output.ts";
import type { Shell } from "../shell.ts";
import { run, verb, WRITE } from "../command.ts";

/** What to do about an input that is no JSON. */
export const inputAdvice = `quote it for the shell, for example '{"general":"Lee"}'`;

/** `quorate execute MACHINE ID TRANSITION [JSON]`: runs one transition and prints its output as JSON. */
export function executeCommand(shell: Shell): Command {
  const command = verb("execute", "run one transition of a state machine: prints its output as JSON", [
    `execute icbm launch-1 sign '{"general":"Lee"}'`,
    "execute counter hits increment",
  ]);
  return command
    .argument("<machine>", "a machine the nodes were started with (--machines)")
    .argument("<id>", "which one of them")
    .argument("<transition>", "what it should do")
    .argument("[json]", "the transition's input")
    .addOption(idempotencyOption())
    .action(
      async (machine: string, id: string, transition: string, json: string | undefined, flags: IdempotencyFlag) => {
        const subject = `machine "${machine}", id "${id}", transition "${transition}"`;
        const look = `state ${quoted(machine)} ${quoted(id)}`;
        await run(command, shell, { ...WRITE, look }, subject, async ({ client, writeOut }) => {
          const input = json === undefined ? undefined : await parseInput(json);
          const options = optionsArgument({ idempotencyKey: flags.idempotencyKey });
          const { output, revision, version } = await client
            .machine(machine, id)
            .execute(transition, input, ...options);
          if (writeOut === "json") return writeJson(shell.stdout, { output, revision, version });
          if (writeOut !== "table") return writeJson(shell.stdout, output);
          const row = [JSON.stringify(output), revision, String(version)];
          return writeRows(
            shell.stdout,
            "table",
            { columns: ["OUTPUT", "REVISION", "VERSION"], rows: [row] },
            undefined,
          );
        });
      },
    );
}

/** As a shell takes it for one word. */
function quoted(word: string): string {
  return /^[\w./:@-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

async function parseInput(json: string): Promise<unknown> {
  const { inexactNumber } = await import("@quorate/machine");
  return readJson("the input", json, inputAdvice, inexactNumber);
}
