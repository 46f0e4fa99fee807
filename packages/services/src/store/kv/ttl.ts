import type { Change, Command } from "@quorate/replica";
import { commandKind, encodeCommand } from "../base/commands.ts";

// How a key's TTL is stored in its own register (R24). Pure.

/**
 * The prefix of a metadata tag that holds a TTL. No lease id contains a colon, and clients of release 0.2.0 recognize a
 * key with a TTL by the leading tilde.
 */
const tagPrefix = "~ttl:";

/** Returns the metadata tag of a register that is deleted this long after the write, unless it is written again. */
export function ttlTag(ttlMs: number): string {
  return `${tagPrefix}${ttlMs}`;
}

/** Parses the TTL in a register's metadata tag; undefined for any other tag, such as a lease id. */
export function parseTtlTag(tag: string | undefined): number | undefined {
  return tag?.startsWith(tagPrefix) === true ? Number(tag.slice(tagPrefix.length)) : undefined;
}

/** The same change, except that a value that it writes has this TTL. */
export function changeWithTtl<Output>(change: Change<Output>, ttlMs: number | undefined): Change<Output> {
  if (ttlMs === undefined) return change;
  const tag = ttlTag(ttlMs);
  return (current) => {
    const decision = change(current);
    return decision.kind === "write"
      ? { kind: "write", payload: decision.payload, tag, output: decision.output }
      : decision;
  };
}

/** {@link changeWithTtl} as a command that can be forwarded: the TTL in four bytes, then the original command. */
export function commandWithTtl<Output>(command: Command<Output>, ttlMs: number | undefined): Command<Output> {
  if (ttlMs === undefined) return command;
  return {
    ...command,
    encode: () => {
      const ttl = Buffer.allocUnsafe(4);
      ttl.writeUInt32BE(ttlMs);
      return encodeCommand(commandKind.withTtl, ttl, command.encode());
    },
  };
}
