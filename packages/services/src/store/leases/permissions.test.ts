import { describe, expect, it } from "vitest";
import { noCredentials, toStoredToken, system } from "../auth/caller.ts";
import { type UsersChange, operator } from "../auth/change.ts";
import { withCaller } from "../auth/context.ts";
import { updateUsers } from "../auth/update-users.ts";
import { getKey } from "../kv/kv.ts";
import { startRoutedStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { put } from "../writes/write.ts";
import { grantLease, renewLease } from "./lease.ts";

const changes: readonly UsersChange[] = [
  ...["ann", "root"].flatMap((user): UsersChange[] => [
    { kind: "addUser", user, id: `id of ${user}` },
    { kind: "addToken", user, token: toStoredToken(user, 0) },
  ]),
  { kind: "giveRole", user: "root", role: "admin" },
  { kind: "addRole", role: "writer" },
  { kind: "grant", role: "writer", grant: { right: "write", on: "kv/ann/", isPrefix: true } },
  { kind: "giveRole", user: "ann", role: "writer" },
  { kind: "enable" },
];

describe.each(["an administrator", "a program that embeds the node"])("R27: %s", (principal) => {
  it("can attach to a user's lease only keys that the user may write, while authentication is enabled", async () => {
    const { clock, nodes } = await startRoutedStoreCluster();
    const [node] = nodes;
    const newDeadline = () => clock.now() + 5_000;
    const update = async (some: readonly UsersChange[]) => {
      for (const change of some) await updateUsers(node, change, operator, newDeadline());
      await clock.sleep(1_500);
    };
    await update(changes);
    const callerOf = (user: string) => node.access.callerWith({ ...noCredentials, authorization: `Bearer ${user}` });
    const owner = withCaller(node, callerOf("ann"));
    const writer = withCaller(node, principal === "an administrator" ? callerOf("root") : system);
    const { id } = await grantLease(owner, { id: "", ttlMs: 60_000 }, newDeadline());
    const attach = (key: string, idempotencyKey?: string) =>
      put(writer, { key, value: Buffer.from("v"), expiry: { lease: id }, idempotencyKey }, newDeadline());

    const denied = { reason: "PERMISSION_DENIED", outcome: "not-applied" };
    await expect(attach("other")).rejects.toMatchObject(denied);
    await expect(attach("other", "once")).rejects.toMatchObject(denied);
    expect(await getKey(writer, "other", newDeadline())).toBeUndefined();
    expect(await attach("ann/key")).toMatchObject({ created: true });
    expect(await renewLease(owner, id, newDeadline())).toBe(60_000);

    await update([{ kind: "disable" }]);
    expect(await attach("other", "once")).toMatchObject({ created: true });
  });
});
