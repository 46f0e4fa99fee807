import { join } from "node:path";
import { withTimeout, eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { SecureCluster } from "./witness/secure-cluster.ts";

it("a standby serves clients while the voters restart, die and are replaced, with TLS and authentication", async () => {
  const fixture = await SecureCluster.create();
  onTestFinished(() => fixture.close());
  await fixture.start("a", "--form");
  await fixture.enableAuthentication("a");
  const joining = ["--join", fixture.url("a")];
  const asStandby = [...joining, "--role", "standby", "--zone", "z"];
  await fixture.start("b", ...joining);
  await fixture.start("c", ...joining);
  await Promise.all([fixture.start("s", ...asStandby), fixture.start("t", ...asStandby)]);
  const client = fixture.client(["s"]);

  // The standby identifies the client by the common name of its certificate, although the standby's own certificate has
  // all permissions.
  const certified = fixture.client(["s"], { token: undefined });
  await expect(certified.get("k")).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
  const user = "client";
  await client.auth.change({ addUser: user });
  await client.auth.change({ addRole: "readers" });
  await client.auth.change({ grant: { role: "readers", permission: { right: "read", on: "kv/", prefix: true } } });
  await client.auth.change({ giveRole: { user, role: "readers" } });
  await eventually("the new user", async () => (await certified.get("k")) === undefined);
  await expect(certified.put("k", "")).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });

  let seen = "";
  const watching = (async () => {
    for await (const event of certified.watch({ key: "k" })) {
      if (event.type === "put") seen = Buffer.from(event.value).toString();
      if (seen === "last") return;
    }
  })();
  const lock = await client.lock("l", { ttlMs: hangMs });
  let writes = 0;
  const write = async (value: string): Promise<void> => {
    expect(await client.put("k", value, { idempotencyKey: value })).toMatchObject({ version: ++writes });
    await eventually(`the watch to report ${value}`, () => seen === value);
  };
  for (const name of ["a", "b", "c"]) {
    await fixture.process(name).kill();
    await write(`without ${name}`);
    await fixture.start(name);
  }
  await fixture.process("a").kill();
  await client.replaceMember("a", "t", fixture.url("t"));
  await fixture.waitForRoles({ t: "voter", b: "voter", c: "voter" }, ["s", "t"]);

  // Both restart with their original flags, although these name a node that no longer exists.
  for (const name of ["s", "t"]) {
    await fixture.process(name).kill();
    await fixture.start(name, ...asStandby);
  }
  await write("last");
  await withTimeout("the watch to end", hangMs, watching);
  expect(await fixture.client(["b"]).election("l").leader()).toMatchObject({ fence: lock.fence });
  expect(await fixture.cli("s", "backup", "save", join(fixture.process("s").directory, "..", "backup"))).toMatchObject({
    code: 0,
  });
  // The quorum of the write need not include b.
  await eventually(async () => expect(await fixture.hasOnDisk("b", "last")).toBe(true));
  expect(await fixture.hasOnDisk("s", "without b")).toBe(false);
});
