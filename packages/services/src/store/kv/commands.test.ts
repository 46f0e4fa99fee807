import { expect, it } from "vitest";
import { kvCommands, putCommand } from "./commands.ts";
import { commandWithTtl, ttlTag } from "./ttl.ts";

it("a forwarded put keeps its TTL", () => {
  const command = commandWithTtl(putCommand(Uint8Array.of(7)), 5_000).encode();
  const change = kvCommands[command[0] ?? 0]?.(command.subarray(1));
  expect(change?.(undefined)).toMatchObject({ kind: "write", tag: ttlTag(5_000) });
});
