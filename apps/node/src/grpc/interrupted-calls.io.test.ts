import { ServiceError } from "@quorate/services/store/base/error";
import { describe, expect, it, vi } from "vitest";
import { startTestServers, tokenOf } from "../integration/interfaces.test-support.ts";
import { connectClient } from "../integration/client.test-support.ts";

async function setUp() {
  const servers = await startTestServers({});
  const client = connectClient(servers.url, { token: tokenOf("root") });
  return { ...servers, client };
}

describe("R16: a conditional put with an idempotency key whose first response is lost", () => {
  it.each([
    ["KEY_EXISTS", { ifAbsent: true }],
    ["KEY_EXISTS", { ifAbsent: true, ttlMs: 60_000 }],
    ["REVISION_MISMATCH", { ifRevision: "other", ttlMs: 60_000 }],
  ])("fails with %s and outcome not-applied, given the options %o", async (reason, options) => {
    const { client, replica } = await setUp();
    await client.put("k", "1");
    const transact = replica.transact.bind(replica);
    const attempts = vi.spyOn(replica, "transact").mockImplementationOnce(async (...given) => {
      await transact(...given);
      throw new ServiceError("OUTCOME_UNKNOWN", "the response was lost", {}, "unknown");
    });
    const put = client.put("k", "2", { ...options, idempotencyKey: "once" });
    await expect(put).rejects.toMatchObject({ reason, outcome: "not-applied" });
    expect(attempts).toHaveBeenCalledTimes(2);
  });
});

describe("R27: a call during which authentication is enabled", () => {
  it("lists the keys of a lease with the permissions of its caller", async () => {
    const { client, replica, http, enable } = await setUp();
    const { id: lease } = await client.leases.grant(60_000);
    await client.put("k", "1", { lease });
    const read = replica.read.bind(replica);
    vi.spyOn(replica, "read").mockImplementationOnce(async (...given) => {
      await enable();
      return await read(...given);
    });
    const headers = { authorization: `Bearer ${tokenOf("root")}` };
    expect((await http.inject({ url: `/v1/leases/${lease}`, headers })).json()).toMatchObject({ keys: ["k"] });
  });
});
