import type { Command } from "@quorate/replica";
import { type CommandHandlers, commandKind, decodeJson, withEncodedOutput, encodeTagged } from "../base/commands.ts";
import type { Pages } from "./queue-pages.ts";
import { type LockStep, type LockStepResult, lockChange } from "./queue.ts";

/** {@link lockChange} as a command that can be forwarded. */
export function lockCommand(step: LockStep, pages?: Pages): Command<LockStepResult> {
  const encode = (): Uint8Array =>
    step[0] === "leave" && pages === undefined
      ? encodeTagged(commandKind.lock, step)
      : encodeTagged(commandKind.lockQueue, { step, pages });
  return { encode, decode: decodeJson };
}

/** Executes the lock queue operations that other nodes forward. */
export const lockCommands: CommandHandlers = {
  [commandKind.lock]: (content) => {
    const step = decodeJson<LockStep>(content);
    // Release 0.2.0 also forwards `join`, which ignores the lower bound for fencing tokens. If this node refuses an
    // operation, the sender applies it itself.
    return step[0] === "leave" || step[0] === "end" ? withEncodedOutput(lockChange(step)) : undefined;
  },
  [commandKind.lockQueue]: (content) => {
    const { step, pages } = decodeJson<{ readonly step: LockStep; readonly pages?: Pages }>(content);
    return withEncodedOutput(lockChange(step, pages));
  },
};
