import type { Command } from "commander";
import type { ChangeProgress } from "../progress.ts";
import type { Shell } from "../shell.ts";
import { verb } from "../command.ts";
import { type ChangeFlags, runChange, withCommonFlags } from "./change.ts";

const phases = {
  PROBING: "asking every member which formats it knows, and to note the newest",
  COMMITTING: "deciding on the newest formats",
};

/** `quorate upgrade`. */
export function upgradeCommand(shell: Shell): Command {
  const command = verb(
    "upgrade",
    "let the cluster use the newest formats, once every member runs a new release; there is no way back to an older one",
    ["upgrade --dry-run", "upgrade"],
  );
  return withCommonFlags(command).action(async (flags: ChangeFlags) => {
    const change = { subject: "the formats of the cluster", done: inWords, phases };
    await runChange(command, shell, flags, change, ({ client }, options) => client.upgrade(options));
  });
}

/** Only what was decided on just now has to be adopted. */
function inWords({ level }: ChangeProgress, phases: ReadonlySet<string>): string {
  return phases.has("ADOPTING")
    ? `the cluster uses formats of level ${level} from now on`
    : `the cluster uses formats of level ${level} already, the newest`;
}
