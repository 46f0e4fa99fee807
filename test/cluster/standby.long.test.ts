import { join } from "node:path";
import { within } from "@quorate/demo";
import { expect, it, onTestFinished } from "vitest";
import { eventually } from "./support/bed.ts";
import { WitnessBed, withinMs } from "./witness/bed.ts";

it("serves through a standby while its voters restart, die and are replaced, with TLS and authentication", {
  timeout: 4 * withinMs,
}, async () => {
  const bed = await WitnessBed.create();
  onTestFinished(() => bed.close());
  await bed.start("a", "--form");
  await bed.enableAuthentication("a");
  const joining = ["--join", bed.url("a")];
  const asStandby = [...joining, "--role", "standby", "--zone", "z"];
  await bed.start("b", ...joining);
  await bed.start("c", ...joining);
  await Promise.all([bed.start("s", ...asStandby), bed.start("t", ...asStandby)]);
  const client = bed.client(["s"]);

  // The standby identifies the client by the common name of its certificate, although the standby's own certificate has
  // all permissions.
  const certified = bed.client(["s"], { token: undefined });
  await expect(certified.get("k")).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
  const user = "client";
  await client.auth.change({ addUser: user });
  await client.auth.change({ addRole: "readers" });
  await client.auth.change({ grant: { role: "readers", permission: { right: "read", on: "kv/", prefix: true } } });
  await client.auth.change({ giveRole: { user, role: "readers" } });
  await eventually("the new user", withinMs, async () => (await certified.get("k")) === undefined || undefined);
  await expect(certified.put("k", "")).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });

  let seen = "";
  const watching = (async () => {
    for await (const event of certified.watch({ key: "k" })) {
      if (event.type === "put") seen = Buffer.from(event.value).toString();
      if (seen === "last") return;
    }
  })();
  const lock = await client.lock("l", { ttlMs: 60_000 });
  let writes = 0;
  const write = async (value: string): Promise<void> => {
    expect(await client.put("k", value, { idempotencyKey: value })).toMatchObject({ version: ++writes });
    await eventually(`the watch to report ${value}`, withinMs, () => seen === value || undefined);
  };
  for (const name of ["a", "b", "c"]) {
    await bed.process(name).kill();
    await write(`without ${name}`);
    await bed.start(name);
  }
  await bed.process("a").kill();
  await client.replaceMember("a", "t", bed.url("t"));
  await bed.untilRoles({ t: "voter", b: "voter", c: "voter" }, ["s", "t"]);

  // Both restart with their original flags, although these name a node that no longer exists.
  for (const name of ["s", "t"]) {
    await bed.process(name).kill();
    await bed.start(name, ...asStandby);
  }
  await write("last");
  await within("the watch to end", withinMs, watching);
  expect(await bed.client(["b"]).election("l").leader()).toMatchObject({ fence: lock.fence });
  expect(await bed.cli("s", "backup", "save", join(bed.process("s").directory, "..", "backup"))).toMatchObject({
    code: 0,
  });
  // The quorum of the write need not include b.
  await expect.poll(() => bed.hasOnDisk("b", "last"), { timeout: withinMs }).toBe(true);
  expect(await bed.hasOnDisk("s", "without b")).toBe(false);
});
