import type { Command } from "@quorate/replica";
import {
  type CommandHandlers,
  commandKind,
  decodeJson,
  encodeCommand,
  encodeJson,
  withEncodedOutput,
} from "../base/commands.ts";
import { type LockStep, type LockStepped, lockChange } from "./queue.ts";

/** {@link lockChange} as a command that can be forwarded. */
export function lockCommand(step: LockStep): Command<LockStepped> {
  const kind = step[0] === "leave" ? commandKind.lock : commandKind.lockQueue;
  return { encode: () => encodeCommand(kind, encodeJson(step)), decode: decodeJson };
}

const handle: CommandHandlers[number] = (content) => withEncodedOutput(lockChange(decodeJson<LockStep>(content)));

/** Executes the lock steps that other nodes forward. */
export const lockCommands: CommandHandlers = { [commandKind.lock]: handle, [commandKind.lockQueue]: handle };
