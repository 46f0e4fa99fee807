import { expect, it } from "vitest";
import { connectTo, startFakeNodes } from "./harness.test-support.ts";

it("rejects withTtl if the node ignores it, instead of reporting keys as permanent", async () => {
  const client = connectTo([(await startFakeNodes(1))[0]]);
  await client.put("a", "1");
  await expect(client.list({ withTtl: true }).next()).rejects.toMatchObject({ reason: "UNIMPLEMENTED" });
});

it("rejects withTtl in lists that have no TTLs", async () => {
  const client = connectTo([(await startFakeNodes(1))[0]]);
  const invalid = { reason: "INVALID_ARGUMENT", message: expect.stringContaining("withTtl") };
  await expect(client.listKeys({ withTtl: true }).next()).rejects.toMatchObject(invalid);
  await expect(client.list("counter", { withTtl: true }).next()).rejects.toMatchObject(invalid);
});
