import { access, chown, mkdir, mkdtemp, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { OperationError } from "@quorate/replica";
import { expect, it } from "vitest";
import { startAuth } from "../start/security/start-auth.ts";
import { newToken, toStoredToken } from "@quorate/services/store/auth/caller";
import { operator } from "@quorate/services/store/auth/change";
import { accessRegister, decodeUsers } from "@quorate/services/store/auth/content";
import { updateUsers } from "@quorate/services/store/auth/update-users";
import { queueUsersChange } from "../start/security/auth-recovery-file.ts";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { systemRandom } from "@quorate/transport-grpc/system";
import { openEmbeddedNode } from "./cluster.test-support.ts";
import { connectClient } from "../integration/client.test-support.ts";

it("the embedding program has full access while remote clients must authenticate", async () => {
  const directory = await mkdtemp(join(tmpdir(), "quorate-users-"));
  const db = await openEmbeddedNode({ name: "a", dir: join(directory, "a"), listen: "http://127.0.0.1:0" });
  const anonymous = connectClient(db.url);
  try {
    await db.auth.change({ addUser: "ada" });
    await db.auth.change({ giveRole: { user: "ada", role: "admin" } });
    await expect(db.auth.change({ enabled: true })).rejects.toMatchObject({ reason: "NO_ADMINISTRATOR" });
    await db.auth.change({ addToken: "ada" });
    await db.auth.change({ enabled: true });
    await expect(anonymous.get("a")).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
    await db.put("a", "x");
    // These calls use the RPC connection instead of the direct path.
    await (await db.lock("job")).release();
    expect((await db.members()).members).toHaveLength(1);
    await db.auth.change({ enabled: false });
    expect(await anonymous.get("a")).toBeDefined();
  } finally {
    await db.close();
    await rm(directory, { recursive: true, force: true });
  }
});

it("a node applies all offline user changes in its directory, and logs an error if it cannot read them", async () => {
  const dir = await mkdtemp(join(tmpdir(), "quorate-notes-"));
  const messages: string[] = [];
  const start = () =>
    openEmbeddedNode({
      name: "a",
      dir,
      listen: "http://127.0.0.1:0",
      log: ({ message }) => void messages.push(message),
    });
  const changesFile = join(dir, "quorate-users.json");
  let db = await start();
  try {
    for (const user of ["ada", "eve"]) await db.auth.change({ addUser: user });
    await db.close();

    for (const user of ["ada", "eve"]) {
      await queueUsersChange(dir, { kind: "addToken", user, token: toStoredToken(newToken(systemRandom), Date.now()) });
    }
    db = await start();
    await eventually(() => expect(access(changesFile)).rejects.toThrow("ENOENT"));
    expect((await db.auth.list()).users.map(({ tokens }) => tokens.length)).toEqual([1, 1]);
    await db.close();

    await mkdir(changesFile);
    db = await start();
    await eventually(() => expect(messages.join()).toContain(`requests in ${dir}: EISDIR`));
  } finally {
    await db.close();
    await rm(dir, { recursive: true, force: true });
  }
});

it("a node applies an offline user change that is queued while an earlier one waits for a quorum", async () => {
  const dir = await mkdtemp(join(tmpdir(), "quorate-notes-"));
  const replica = new MemoryReplica();
  const node = memoryNode(replica);
  const queueTokenChange = (user: string) =>
    queueUsersChange(dir, { kind: "addToken", user, token: toStoredToken(newToken(systemRandom), Date.now()) });
  try {
    await writeFile(join(dir, "CURRENT"), "");
    for (const user of ["ada", "eve"]) await updateUsers(node, { kind: "addUser", user, id: user }, operator, 0);
    await queueTokenChange("ada");
    replica.failure = new OperationError("NO_QUORUM", "not-applied", "nobody answers");
    const callsBefore = replica.deadlines.length;
    startAuth(node, dir);
    await eventually(() => expect(replica.deadlines.length).toBeGreaterThan(callsBefore));
    await queueTokenChange("eve");
    replica.failure = undefined;
    await eventually(() => expect(access(join(dir, "quorate-users.json"))).rejects.toThrow("ENOENT"));
    const { users } = decodeUsers(replica.registers.get(accessRegister)?.payload);
    expect(users.map(({ tokens }) => tokens.length)).toEqual([1, 1]);
  } finally {
    node.leaseExpiry.stop();
    await rm(dir, { recursive: true, force: true });
  }
});

it.runIf(process.getuid?.() === 0)(
  "an offline user changes file written by root belongs to the owner of the store",
  async () => {
    const dir = await mkdtemp(join(tmpdir(), "quorate-notes-"));
    try {
      await writeFile(join(dir, "CURRENT"), "");
      await chown(join(dir, "CURRENT"), 12_345, 12_346);
      await queueUsersChange(dir, { kind: "disable" });
      expect(await stat(join(dir, "quorate-users.json"))).toMatchObject({ uid: 12_345, gid: 12_346 });
    } finally {
      await rm(dir, { recursive: true, force: true });
    }
  },
);
