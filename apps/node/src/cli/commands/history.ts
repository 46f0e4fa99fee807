import type { InstanceHistory } from "@quorate/machine";
import type { Command } from "commander";
import { READ, defineCommand, runWithClient, addJsonOption } from "../command.ts";
import { drawTable, writeReport } from "../output.ts";
import type { Shell } from "../shell.ts";
import { formatTimeline, timelineRows } from "./timeline.ts";

/** `quorate history MACHINE ID`: prints the last transitions and repairs of an instance. */
export function historyCommand(shell: Shell): Command {
  const command = defineCommand("history", "print the last transitions and repairs of a state machine instance", [
    "history order 1042",
    "history order 1042 --json >incident.json   # with whole values, for `replay` of @quorate/testing",
  ]);
  return addJsonOption(command)
    .argument("<machine>", "the name of a state machine")
    .argument("<id>", "the instance ID")
    .action((machine: string, id: string) =>
      runWithClient(command, shell, READ, `machine "${machine}", id "${id}"`, async ({ client, writeOut }) => {
        const history = await client.instances.history(machine, id);
        const text = writeOut === "table" ? drawTable(timelineRows(history)) : formatTimeline(history);
        writeReport(shell.stdout, writeOut, history, text);
        const note = explainMissingEntries(history);
        if (note !== undefined) shell.stderr.write(`${note}\n`);
      }),
    );
}

function explainMissingEntries({
  machine,
  status,
  isRecording,
  entries,
  crashes = [],
}: InstanceHistory): string | undefined {
  if (!isRecording)
    return `state machine ${machine} records no history; add \`history: true\` to its definition and deploy it`;
  if (entries.length + crashes.length > 0) return undefined;
  if (status === "absent") return "the instance is absent: it was never written, or it was deleted with its history";
  return "no transition of this instance has been recorded";
}
