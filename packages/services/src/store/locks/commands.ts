import type { Command } from "@quorate/replica";
import { type CommandHandlers, commandKind, decodeJson, withEncodedOutput, encodeTagged } from "../base/commands.ts";
import type { Pages } from "./queue-pages.ts";
import { type LockStep, type LockStepResult, lockChange } from "./queue.ts";

/** {@link lockChange} as a command that can be forwarded. */
export function lockCommand(step: LockStep, pages?: Pages): Command<LockStepResult> {
  return { encode: () => encodeTagged(commandKind.lockQueue, { step, pages }), decode: decodeJson };
}

/** Executes the lock queue operations that other nodes forward. */
export const lockCommands: CommandHandlers = {
  [commandKind.lockQueue]: (content) => {
    const { step, pages } = decodeJson<{ readonly step: LockStep; readonly pages?: Pages }>(content);
    return withEncodedOutput(lockChange(step, pages));
  },
};
