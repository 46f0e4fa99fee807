import type { Autopilot, AutopilotAttempt, AutopilotStatus } from "@quorate/client";
import { formatDurationMs } from "@quorate/services/values";
import type { Command } from "commander";
import { parseCountArgument, parseDurationArgument } from "../arguments.ts";
import { type Session, WRITE, defineCommand, runWithClient, setReadAction } from "../command.ts";
import { escapeControls, drawTable, writeReport } from "../output.ts";
import type { Shell } from "../shell.ts";

interface SetFlags {
  readonly voters?: number;
  readonly replaceAfter?: number;
}

/** `quorate autopilot set|status|pause|resume|disable`. */
export function autopilotCommand(shell: Shell): Command {
  const command = defineCommand("autopilot", "replace dead voters with standbys automatically", [
    "autopilot set --voters 3 --replace-after 5m",
    "autopilot status",
  ]);
  return command
    .addCommand(setCommand(shell))
    .addCommand(statusCommand(shell))
    .addCommand(stateChangeCommand(shell, "pause", "start no further changes; a change in progress continues"))
    .addCommand(stateChangeCommand(shell, "resume", "end a pause"))
    .addCommand(stateChangeCommand(shell, "disable", "turn autopilot off, and delete its settings and history"));
}

function setCommand(shell: Shell): Command {
  const command = defineCommand("set", "turn autopilot on, or change its settings; omitted settings are kept", [
    "autopilot set --voters 3 --replace-after 5m",
  ]);
  return command
    .option(
      "--voters <count>",
      "the target number of voters: an odd number from 1 to 9, or 2 for use with a witness; a lower number than the cluster has removes voters (initial default: the current number)",
      parseCountArgument,
    )
    .option(
      "--replace-after <duration>",
      "how long a voter must be unreachable before it is replaced, from 1s to 24h; choose more than a reboot takes (initial default: 5m)",
      parseDurationArgument,
    )
    .action(async ({ voters, replaceAfter: replaceAfterMs }: SetFlags) => {
      await runWithClient(command, shell, WRITE, "the autopilot settings", async (session) => {
        writeSummary(session, await session.client.autopilot.set({ voters, replaceAfterMs }));
      });
    });
}

function stateChangeCommand(
  shell: Shell,
  name: Exclude<keyof Autopilot, "set" | "status">,
  description: string,
): Command {
  const command = defineCommand(name, description, [`autopilot ${name}`]);
  return command.action(async () => {
    await runWithClient(command, shell, WRITE, "the autopilot settings", async (session) => {
      writeSummary(session, await session.client.autopilot[name]());
    });
  });
}

function statusCommand(shell: Shell): Command {
  const command = defineCommand("status", "show what autopilot will do next and why", [
    "autopilot status",
    "autopilot status -w json",
  ]);
  return setReadAction(command, shell, async ({ client, writeOut }) => {
    const status = await client.autopilot.status();
    writeReport(shell.stdout, writeOut, status, describeStatus(status));
  });
}

function writeSummary({ shell, writeOut }: Session, status: AutopilotStatus): void {
  writeReport(shell.stdout, writeOut, status, `${describeSettings(status)}\n`);
}

function describeSettings({ state, settings }: AutopilotStatus): string {
  if (settings === undefined) return "autopilot is off";
  const values = `voters ${settings.voters}, replace-after ${formatDurationMs(settings.replaceAfterMs)}`;
  return `autopilot is ${state === "paused" ? "paused" : "on"}: ${values}`;
}

function describeStatus(status: AutopilotStatus): string {
  const { state, reason, explanation, nodes, history } = status;
  if (state === "off") return `${explanation}\n`;
  const heading = state === reason ? `${state}: ` : `${state} (${reason}): `;
  const rows = nodes.map(({ name, role, zone = "", health, silentMs, note = "" }) => {
    return [name, role, zone, silentMs > 0 ? `${health} for ${formatDurationMs(silentMs)}` : health, note];
  });
  return [
    `${describeSettings(status)}\n`,
    `${explanation.startsWith(`${state};`) ? "" : heading}${escapeControls(explanation)}\n`,
    drawTable({ columns: ["NAME", "ROLE", "ZONE", "HEALTH", "NOTE"], rows }),
    ...history.map(describeAttempt),
  ].join("");
}

function describeAttempt({ action: { cause, add, remove }, outcome, startedMs, error }: AutopilotAttempt): string {
  const change = [remove && `remove ${remove}`, add && `add ${add}`].filter(Boolean).join(", ");
  const result = error === undefined ? outcome : `${outcome}: ${escapeControls(error)}`;
  return `${new Date(startedMs).toISOString()} ${cause} (${change}): ${result}\n`;
}
