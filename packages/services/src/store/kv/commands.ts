import {
  type CompareAndSetResult,
  type DeleteResult,
  type Expected,
  compareAndSetChange,
  deleteChange,
  putChange,
} from "@quorate/machine";
import type { Command } from "@quorate/replica";
import {
  type CommandHandlers,
  commandKind,
  decodeJson,
  encodeCommand,
  withEncodedOutput,
  encodeTagged,
} from "../base/commands.ts";
import { changeKeepingExpiry, changeWithTtl } from "./ttl.ts";

/** {@link putChange} as a command that can be forwarded. */
export function putCommand(value: Uint8Array): Command<{ readonly created: boolean }> {
  return { encode: () => encodeCommand(commandKind.put, value), decode: (output) => ({ created: output[0] === 1 }) };
}

/** {@link deleteChange}, or the deletion of an instance, as a command that can be forwarded. */
export function deleteCommand(ifRevision?: string, kind: number = commandKind.delete): Command<DeleteResult> {
  return { encode: () => encodeTagged(kind, ifRevision ?? null), decode: decodeJson };
}

/** {@link compareAndSetChange} as a command that can be forwarded. */
export function compareAndSetCommand(expected: Expected, value: Uint8Array): Command<CompareAndSetResult> {
  return {
    encode: () => {
      // A revision is never empty, so the empty string encodes "absent".
      const revision = Buffer.from(expected.kind === "absent" ? "" : expected.revision);
      const length = new Uint8Array(4);
      new DataView(length.buffer).setUint32(0, revision.length);
      return encodeCommand(commandKind.compareAndSet, length, revision, value);
    },
    decode: decodeJson,
  };
}

const plainCommands: CommandHandlers = {
  [commandKind.put]: (value) => withEncodedOutput(putChange(value), ({ created }) => Uint8Array.of(created ? 1 : 0)),
  [commandKind.delete]: (content) => withEncodedOutput(deleteChange(decodeJson<string | null>(content) ?? undefined)),
  [commandKind.compareAndSet]: (content) => {
    const length = new DataView(content.buffer, content.byteOffset, content.byteLength).getUint32(0);
    const revision = new TextDecoder("utf-8", { ignoreBOM: true }).decode(content.subarray(4, 4 + length));
    const expected: Expected = length === 0 ? { kind: "absent" } : { kind: "revision", revision };
    return withEncodedOutput(compareAndSetChange(expected, content.subarray(4 + length)));
  },
};

/** Executes the writes of keys that other nodes forward. */
export const kvCommands: CommandHandlers = {
  ...plainCommands,
  [commandKind.withTtl]: (content) => {
    const ttlMs = new DataView(content.buffer, content.byteOffset, content.byteLength).getUint32(0);
    const change = plainCommands[content[4] ?? 0]?.(content.subarray(5));
    return change && changeWithTtl(change, ttlMs);
  },
  [commandKind.keepingExpiry]: (content) => {
    const change = plainCommands[content[1] ?? 0]?.(content.subarray(2));
    return change && changeKeepingExpiry(change, content[0] === 1);
  },
};
