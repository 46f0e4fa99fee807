import { expect, it } from "vitest";
import { compareAndSetCommand, kvCommands, putCommand } from "./commands.ts";
import { commandKeepingExpiry, commandWithTtl, ttlTag } from "./ttl.ts";

it("a forwarded put keeps its TTL", () => {
  const command = commandWithTtl(putCommand(Uint8Array.of(7)), 5_000).encode();
  const change = kvCommands[command[0] ?? 0]?.(command.subarray(1));
  expect(change?.(undefined)).toMatchObject({ kind: "write", tag: ttlTag(5_000) });
});

it.each([
  [true, `${ttlTag(5_000)} r1`],
  [false, ttlTag(5_000)],
])("a forwarded compare-and-set keeps the TTL of the key, and names its renewal: %s", (mayNameRenewal, tag) => {
  const plain = compareAndSetCommand({ kind: "revision", revision: "r1" }, Uint8Array.of(7));
  const command = commandKeepingExpiry(plain, mayNameRenewal).encode();
  const change = kvCommands[command[0] ?? 0]?.(command.subarray(1));
  const current = { payload: Uint8Array.of(1), revision: "r1", version: 1, tag: ttlTag(5_000) };
  expect(change?.(current)).toMatchObject({ kind: "write", payload: Buffer.of(7), tag });
});
