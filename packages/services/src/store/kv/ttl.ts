import type { Change, Command, Current } from "@quorate/replica";
import { commandKind, encodeCommand } from "../base/commands.ts";
import { parseTtlTag, ttlTagPrefix } from "./ttl-tag.ts";

// How a key's TTL is stored in its own register (R70). Pure.

/** Returns the metadata tag of a register that is deleted this long after the write, unless it is written again. */
export function ttlTag(ttlMs: number): string {
  return `${ttlTagPrefix}${ttlMs}`;
}

/** The revision of the write from which a register's TTL counts. A write that keeps the TTL records it in the tag. */
export function ttlRenewalOf({ tag, revision }: Pick<Current, "tag" | "revision">): string {
  const space = tag?.startsWith(ttlTagPrefix) === true ? tag.indexOf(" ") : -1;
  return tag === undefined || space < 0 ? revision : tag.slice(space + 1);
}

/**
 * The tag of a write that keeps the TTL or lease of `current`. Unless the format level lets the tag name a renewal, a TTL
 * starts again.
 */
export function keptTagOf(current: Current | undefined, mayNameRenewal: boolean): string | undefined {
  const ttlMs = parseTtlTag(current?.tag);
  if (current === undefined || ttlMs === undefined || !mayNameRenewal) return current?.tag;
  const renewal = ttlRenewalOf(current);
  // A TTL that the same transaction has set has no revision yet, and counts from the commit.
  return renewal === "" ? current.tag : `${ttlTag(ttlMs)} ${renewal}`;
}

/** The same change, except that a value that it writes keeps the TTL or lease of the one that it replaces. */
export function changeKeepingExpiry<Output>(change: Change<Output>, mayNameRenewal: boolean): Change<Output> {
  return (current) => {
    const decision = change(current);
    if (decision.kind !== "write" || current?.tag === undefined) return decision;
    return { ...decision, tag: keptTagOf(current, mayNameRenewal) };
  };
}

/** {@link changeKeepingExpiry} as a command that can be forwarded: its flag in one byte, then the original command. */
export function commandKeepingExpiry<Output>(command: Command<Output>, mayNameRenewal: boolean): Command<Output> {
  const flag = (): Uint8Array => Uint8Array.of(mayNameRenewal ? 1 : 0);
  return { ...command, encode: () => encodeCommand(commandKind.keepingExpiry, flag(), command.encode()) };
}

/** The same change, except that a value that it writes has this TTL. */
export function changeWithTtl<Output>(change: Change<Output>, ttlMs: number | undefined): Change<Output> {
  if (ttlMs === undefined) return change;
  const tag = ttlTag(ttlMs);
  return (current) => {
    const decision = change(current);
    return decision.kind === "write"
      ? { kind: "write", payload: decision.payload, tag, isRenewal: true, output: decision.output }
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
