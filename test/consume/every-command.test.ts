import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { buildProgram as buildGateway } from "../../apps/etcd/src/cli/commands.ts";
import { startCommand } from "../../apps/node/src/cli/commands/start.ts";
import { buildProgram } from "../../apps/node/src/cli/program.ts";
import { type ProcessContext, createShell } from "../../apps/node/src/cli/shell.ts";

function commandLinesOf(command: ReturnType<typeof buildGateway>): readonly string[] {
  return [command.name(), ...command.commands.flatMap(commandLinesOf).map((line) => `${command.name()} ${line}`)];
}

it("every-command.sh, which tests each form of installation, runs every subcommand", async () => {
  const script = readFileSync(new URL("every-command.sh", import.meta.url), "utf8").replaceAll(/^#.*/gm, "");
  const context = { argv: [], env: {}, stdout: {}, stderr: {} } as unknown as ProcessContext;
  const program = await buildProgram(createShell(context), context, startCommand());
  const lines = [program, buildGateway([])].flatMap(commandLinesOf);
  expect(lines).toEqual(expect.arrayContaining(["quorate backup save", "quorate-etcd migrate"]));
  expect(lines.filter((line) => !new RegExp(`${line}[\\s)]`).test(script))).toEqual([]);
});
