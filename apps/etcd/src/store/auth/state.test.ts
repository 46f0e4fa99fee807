import { expect, it } from "vitest";
import { PermissionType } from "../../wire/messages.ts";
import type { User } from "./format.ts";
import { AuthState } from "./state.ts";

it.each([
  [100, true],
  [1_000_000, false],
])("caches the ranges of 20 users whose role has a key of %i bytes: %s", (bytes, isCached) => {
  const state = new AuthState();
  const permission = { permType: PermissionType.readwrite, key: Buffer.alloc(bytes, "k"), rangeEnd: Buffer.alloc(0) };
  state.apply({ revision: 2, role: { name: "role", permissions: [permission] } });
  const users = Array.from(
    { length: 20 },
    (_, index): User => ({
      name: `u${index}`,
      passwordHash: "",
      noPassword: true,
      passwordRevision: 1,
      roles: ["role"],
    }),
  );
  const [first] = users.map((user) => state.rangesOf(user, "read"));
  const again = state.rangesOf(users.at(0)!, "read");
  expect([again === first, again.has("k".repeat(bytes))]).toEqual([isCached, true]);
});
