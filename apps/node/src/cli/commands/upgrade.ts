import type { Command } from "commander";
import type { Progress } from "@quorate/client";
import type { Shell } from "../shell.ts";
import { defineCommand } from "../command.ts";
import { type ChangeFlags, runChange, addCommonChangeFlags } from "./membership-change.ts";

const phases = {
  PROBING:
    "checking that every member supports the latest format level; unless this is a dry run, each store records it",
  COMMITTING: "committing the new format level",
};

/** `quorate upgrade`. */
export function upgradeCommand(shell: Shell): Command {
  const command = defineCommand(
    "upgrade",
    "raise the cluster's storage format level once every member runs the new release; this cannot be undone",
    ["upgrade --dry-run", "upgrade"],
  );
  return addCommonChangeFlags(command).action(async (flags: ChangeFlags) => {
    const change = { subject: "the cluster's format level", done: describeResult, phases };
    await runChange(command, shell, flags, change, ({ client }, options) => client.upgrade(options));
  });
}

/** Describes the result. The ADOPTING phase is reported only if this call raised the cluster's format level. */
function describeResult({ level }: Progress, phases: ReadonlySet<string>): string {
  return phases.has("ADOPTING")
    ? `the cluster now uses format level ${level}`
    : `the cluster already uses the latest format level, ${level}`;
}
