import type { MembershipChange, MembershipState } from "@quorate/client";
import { describeProgress } from "../progress.ts";
import type { Session } from "../command.ts";

/** Formats a recorded membership change as one line, without a newline. */
export function describeChange({ id, state, added, removed, moved, abortCause, detail }: MembershipChange): string {
  const parts = Object.entries({ add: added, remove: removed, move: moved }).filter(([, names]) => names.length > 0);
  const what = parts.map(([verb, names]) => `${verb} ${names.join(", ")}`).join("; ");
  return `change ${id} (${what}): ${state}${abortCause === undefined ? "" : `, ${abortCause}: ${detail}`}`;
}

/** Prints the members and their changes until the command is interrupted. */
export async function watchChanges({ client, shell, writeOut }: Session): Promise<void> {
  const signal = shell.interruption();
  let shown: readonly string[] = [];
  try {
    for await (const state of client.watchMembers({ signal })) {
      const lines = writeOut === "json" ? [JSON.stringify(state)] : describeState(state);
      for (const line of lines) if (!shown.includes(line)) shell.stdout.write(`${line}\n`);
      shown = lines;
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

function describeState({ members, unreachable, progress, changes }: MembershipState): readonly string[] {
  const names = members.map(({ name, storeId }) => (unreachable.includes(storeId) ? `${name} (unreachable)` : name));
  return [
    ...changes.map(describeChange),
    ...(progress ? [describeProgress(progress)] : []),
    `members: ${names.join(", ")}`,
  ];
}
