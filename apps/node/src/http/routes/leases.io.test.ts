import { hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { notAppliedProblem, createRestFixture } from "../rest.test-support.ts";

function setUp() {
  const { request, ...others } = createRestFixture();
  const post = async (url: string, body?: object) => {
    const response = await request("POST", url, body === undefined ? {} : { payload: JSON.stringify(body) });
    return { ...response, body: response.problem === undefined ? JSON.parse(response.text) : undefined };
  };
  const read = async (url: string) => JSON.parse((await request("GET", url)).text);
  return { request, post, read, ...others };
}

describe("/v1/leases", () => {
  it("grants, renews, shows, lists and revokes leases", async () => {
    const { request, post, read } = setUp();
    const granted = await post("/v1/leases", { ttlMs: 600_000 });
    const { lease } = granted.body;
    expect([granted.status, granted.body]).toEqual([201, { lease: expect.any(String), ttlMs: 600_000 }]);
    expect((await request("PUT", `/v1/kv/a?lease=${lease}`, { payload: "1" })).status).toBe(201);
    expect((await post(`/v1/leases/${lease}/keep-alive`)).body).toEqual({ ttlMs: 600_000 });
    expect(await read(`/v1/leases/${lease}`)).toMatchObject({ ttlMs: 600_000, keys: ["a"] });
    expect(await read("/v1/leases")).toEqual({ leases: [lease], next: null });
    expect((await request("DELETE", `/v1/leases/${lease}`)).status).toBe(204);
    expect((await request("GET", "/v1/kv/a")).status).toBe(404);
    expect(await post(`/v1/leases/${lease}/keep-alive`)).toMatchObject(notAppliedProblem(404, "LEASE_NOT_FOUND"));
    expect(await request("PUT", `/v1/kv/a?lease=${lease}`, { payload: "1" })).toMatchObject(
      notAppliedProblem(404, "LEASE_NOT_FOUND"),
    );
  });

  it("writes a key with a TTL, and rejects invalid TTL and lease parameters", async () => {
    const { request, node } = setUp();
    expect((await request("PUT", "/v1/kv/a?ttl=30s", { payload: "1" })).status).toBe(201);
    expect((await request("PUT", "/v1/kv/a?ttl=30s", { payload: "2" })).status).toBe(204);
    expect(node.ttlExpiry.size).toBe(1);
    for (const query of ["ttl=soon", "ttl=10ms", "ttl=30s&lease=a", "lease=a%2Fb"]) {
      expect(await request("PUT", `/v1/kv/a?${query}`, { payload: "3" })).toMatchObject(
        notAppliedProblem(400, "INVALID_ARGUMENT"),
      );
    }
    const ifAbsent = { payload: "3", headers: { "if-none-match": "*" } };
    expect(await request("PUT", "/v1/kv/a?ttl=30s", ifAbsent)).toMatchObject(notAppliedProblem(412, "KEY_EXISTS"));
    expect((await request("GET", "/v1/kv/a")).text).toBe("2");
  });
});

describe("/v1/locks", () => {
  it("grants a lock to one holder at a time, with increasing fencing tokens", async () => {
    const { post, read } = setUp();
    expect(await read("/v1/locks/a%2Fb")).toEqual({ held: false, fence: null, value: null, waiting: 0 });
    const first = (await post("/v1/locks/a%2Fb/acquire", { ttlMs: 10_000, value: "me" })).body;
    expect(first).toEqual({ fence: 1, lease: expect.any(String) });
    expect(await post("/v1/locks/a%2Fb/acquire", { waitMs: 20 })).toMatchObject(notAppliedProblem(409, "LOCKED"));
    expect(await read("/v1/locks/a%2Fb")).toEqual({ held: true, fence: 1, value: "me", waiting: 0 });
    expect(await read("/v1/leases")).toEqual({ leases: [first.lease], next: null });
    const next = post("/v1/locks/a%2Fb/acquire", { waitMs: hangMs });
    // A release with another fencing token, such as a delayed retry, must not release the current acquisition.
    const late = { lease: first.lease, fence: 1_000 };
    expect((await post("/v1/locks/a%2Fb/release", late)).body).toEqual({ released: false });
    expect((await post("/v1/locks/a%2Fb/release", { lease: first.lease })).body).toEqual({ released: true });
    expect((await next).body.fence).toBe(3);
    expect((await post("/v1/locks/a%2Fb/release", { lease: first.lease })).body).toEqual({ released: false });
  });

  it.each([
    ["/v1/locks/a/acquire", { waitMs: -1 }],
    ["/v1/locks/a/acquire", { ttl: "10s" }],
    ["/v1/locks/a/acquire", { ttlMs: "10" }],
    ["/v1/locks/a/acquire", { ttlMs: 5_000, lease: "l" }],
    ["/v1/locks/a/release", {}],
    ["/v1/leases", {}],
    ["/v1/leases", { ttlMs: 5 }],
  ])("rejects POST %s with the body %j", async (url, body) => {
    const { post, replica } = setUp();
    expect(await post(url, body)).toMatchObject(notAppliedProblem(400, "INVALID_ARGUMENT"));
    expect(replica.registers.size).toBe(0);
  });
});
