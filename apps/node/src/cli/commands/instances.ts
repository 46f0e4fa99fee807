import { decodeText } from "@quorate/primitives";
import type { Instances, ListInstancesOptions, ListedInstance, RepairResult } from "@quorate/client";
import { Argument, type Command } from "commander";
import { parseCountArgument } from "../arguments.ts";
import { READ, WRITE, defineCommand, runWithClient, addJsonOption } from "../command.ts";
import { meansStandardInput } from "../standard-input.ts";
import { InvalidInput, parseInput } from "../failure.ts";
import { readJson } from "../json-input.ts";
import { writeReport, writeRows } from "../output.ts";
import { readAll, type Shell } from "../shell.ts";
import { formatOperands } from "../shell-words.ts";
import { retryAllCommand } from "./retry-effects.ts";

type Condition = ListInstancesOptions["condition"];

interface Repair {
  readonly name: string;
  readonly description: string;
  /** The arguments after the instance ID, for the help. */
  readonly example?: string;
  /** Why there can be nothing to do. */
  readonly unchanged?: string;
  readonly run: (instances: Instances, machine: string, id: string, operand: string) => Promise<RepairResult>;
}

/** It exceeds any valid state, even an indented one. */
const inputBytesMax = 16 * 1024 ** 2;

/** The columns after the machine and the ID, and their fields. */
const details: Readonly<Record<Condition, Readonly<Record<string, keyof ListedInstance>>>> = {
  retrying: { EFFECT: "effect", "NEXT ATTEMPT": "at", ERROR: "error", CAUSE: "cause" },
  failed: { "FAILED AT": "at", ERROR: "error", CAUSE: "cause" },
  paused: { "PAUSED AT": "at" },
  finished: {},
};

const effectRepairs: readonly Repair[] = [
  {
    name: "retry-effect",
    description: "end the backoff of an effect, so that its next attempt starts now",
    example: "charge",
    unchanged: "the effect is not waiting for a retry delay",
    run: (instances, machine, id, effect) => instances.retryEffect(machine, id, effect),
  },
  {
    name: "cancel-effect",
    description: "cancel an effect, and run its onError transition with the code EFFECT_CANCELLED",
    example: "charge",
    unchanged: "the effect already has a result",
    run: (instances, machine, id, effect) => instances.cancelEffect(machine, id, effect),
  },
];

const pauseRepairs: readonly Repair[] = [
  {
    name: "pause",
    description:
      "hold the alarms, outgoing messages and waiting effects of an instance; calls run until an alarm is due",
    unchanged: "the instance is already paused",
    run: (instances, machine, id) => instances.pause(machine, id),
  },
  {
    name: "resume",
    description: "end the pause of an instance",
    unchanged: "the instance is not paused",
    run: (instances, machine, id) => instances.resume(machine, id),
  },
];

/** `quorate instances list|retry-all|retry-effect|cancel-effect|pause|resume|replace-state`. */
export function instancesCommand(shell: Shell): Command {
  const command = defineCommand("instances", "find and repair state machine instances that are stuck", [
    "instances list retrying",
    "instances retry-effect order 1042 charge",
    "instances pause order 1042",
  ])
    .addCommand(listCommand(shell))
    .addCommand(retryAllCommand(shell));
  for (const repair of effectRepairs)
    command.addCommand(repairCommand(shell, repair).argument("<effect>", "the name or the ID of a pending effect"));
  for (const repair of pauseRepairs) command.addCommand(repairCommand(shell, repair));
  return command.addCommand(replaceStateCommand(shell));
}

function listCommand(shell: Shell): Command {
  const command = defineCommand("list", "list the instances that are retrying, failed, paused or finished", [
    "instances list retrying",
    "instances list finished --machine order --limit 10 --json",
  ]);
  return addJsonOption(command)
    .addArgument(new Argument("<condition>", "the condition of the instances").choices(Object.keys(details)))
    .option("--machine <name>", "only the instances of this state machine")
    .option("--limit <count>", "the maximum number of instances", parseCountArgument)
    .action((condition: Condition, { machine, limit }: Omit<ListInstancesOptions, "condition">) =>
      runWithClient(command, shell, READ, "", async ({ client, writeOut }) => {
        const instances = await Array.fromAsync(client.instances.list({ condition, machine, limit }));
        const fields = { MACHINE: "machine", ID: "id", ...details[condition] } as const;
        const rows = instances.map((each) => Object.values(fields).map((field) => formatCell(each[field])));
        writeRows(shell.stdout, writeOut, { columns: Object.keys(fields), rows }, { instances });
      }),
    );
}

function formatCell(value: string | Date = "-"): string {
  return typeof value === "string" ? value : value.toISOString();
}

function replaceStateCommand(shell: Shell): Command {
  const command: Command = repairCommand(shell, {
    name: "replace-state",
    description: "replace the state of an instance without running a transition, and keep its pending work",
    example: "- --if-revision REVISION <state.json",
    async run(instances, machine, id, json) {
      const text = meansStandardInput(command, shell, json) ? await readStandardInput(shell) : json;
      const state = readJson("the state", text, `quote the JSON for the shell, for example '{"status":"open"}'`);
      const { ifRevision } = command.opts<{ ifRevision: string }>();
      return await instances.replaceState(machine, id, state, { ifRevision });
    },
  });
  return command
    .argument("<json>", 'the whole new state as JSON, or "-" to read it from standard input')
    .requiredOption(
      "--if-revision <revision>",
      "required: the revision from `quorate state -w json`; if the instance has another, exit with code 4",
    );
}

async function readStandardInput({ stdin }: Shell): Promise<string> {
  const bytes = await readAll(stdin, inputBytesMax);
  if (bytes === undefined)
    throw new InvalidInput(`standard input must be at most ${inputBytesMax} bytes`, "store a smaller state");
  const next = "convert the JSON, and run the command again";
  return parseInput("cannot read standard input", next, () => decodeText(bytes));
}

function repairCommand(
  shell: Shell,
  { name, description, example = "", unchanged = "nothing to do", run }: Repair,
): Command {
  const command = defineCommand(name, description, [`instances ${name} order 1042 ${example}`.trimEnd()]);
  return addJsonOption(command)
    .argument("<machine>", "the name of a state machine")
    .argument("<id>", "the instance ID")
    .action(async (machine: string, id: string) => {
      const kind = { ...WRITE, stateCommand: `state -w json ${formatOperands(machine, id)}` };
      await runWithClient(command, shell, kind, `machine "${machine}", id "${id}"`, async ({ client, writeOut }) => {
        const result = await run(client.instances, machine, id, command.args[2] ?? "");
        const text = result.changed ? `OK ${result.revision}` : `unchanged: ${unchanged}`;
        writeReport(shell.stdout, writeOut, result, `${text}\n`);
      });
    });
}
