import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ReplicaStatus } from "@quorate/replica";
import { expect, it, onTestFinished } from "vitest";
import { recordDamage, recordMembership } from "./recovery.ts";

/** Records the damage of `self` in a cluster whose members a, b and w have these roles. */
async function recordDamageOf(self: string, roleOfB: "suspended" | undefined): Promise<unknown> {
  const directory = await mkdtemp(join(tmpdir(), "quorate-recovery-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const members = Object.entries({ a: undefined, b: roleOfB, w: "witness" }).map(([node, role]) => ({
    node,
    store: node,
    address: node,
    role,
  }));
  const status = { cluster: "c", store: self, stage: { kind: "member" }, configuration: { kind: "stable", members } };
  await recordMembership(self, directory, status as unknown as ReplicaStatus);
  return await recordDamage(directory, "bits flipped");
}

it.each([
  ["one of two voters", "a", undefined],
  ["the witness", "w", undefined],
  ["a suspended voter", "b", "suspended"],
] as const)("recovery replaces the damaged store of %s", async (_, self, roleOfB) => {
  await expect(recordDamageOf(self, roleOfB)).resolves.toMatchObject({ lost: { node: self } });
});

it("recovery leaves the damaged store of the only voter in place", async () => {
  await expect(recordDamageOf("a", "suspended")).rejects.toThrow("was left in place");
});
