import { describe, expect, it } from "vitest";
import { notAppliedProblem, createRestFixture } from "../rest.test-support.ts";

describe("write options over REST", () => {
  it("create a key if it is absent, with a TTL and an idempotency key", async () => {
    const { request } = createRestFixture();
    const createIfAbsent = (key: string, payload: string) =>
      request("PUT", "/v1/kv/k?ttl=30s", { payload, headers: { "if-none-match": "*", "idempotency-key": key } });
    expect((await createIfAbsent("first", "1")).status).toBe(201);
    expect((await createIfAbsent("first", "1")).status).toBe(201);
    expect(await createIfAbsent("second", "2")).toMatchObject(notAppliedProblem(412, "KEY_EXISTS"));
    expect((await request("GET", "/v1/kv/k")).text).toBe("1");
  });

  it("replace a key under a lease only at the expected revision", async () => {
    const { request } = createRestFixture();
    const { lease } = JSON.parse((await request("POST", "/v1/leases", { payload: '{"ttlMs":60000}' })).text) as {
      lease: string;
    };
    const { etag } = (await request("PUT", "/v1/kv/k", { payload: "1" })).headers;
    const replace = () =>
      request("PUT", `/v1/kv/k?lease=${lease}`, { payload: "2", headers: { "if-match": String(etag) } });
    expect((await replace()).status).toBe(204);
    expect(await replace()).toMatchObject(notAppliedProblem(412, "REVISION_MISMATCH"));
    await request("DELETE", `/v1/leases/${lease}`);
    expect((await request("GET", "/v1/kv/k")).status).toBe(404);
  });

  it("attach a key to a lease in a transaction", async () => {
    const { request } = createRestFixture();
    const granted = await request("POST", "/v1/leases", { payload: '{"ttlMs":60000}' });
    const { lease } = JSON.parse(granted.text) as { lease: string };
    const payload = `{"then":[{"put":{"key":"a","value":"1","lease":"${lease}"}},{"put":{"key":"b","value":"2","ttlMs":30000}}]}`;
    const response = await request("POST", "/v1/txn", { payload, headers: { "idempotency-key": "k" } });
    expect(JSON.parse(response.text)).toEqual({ succeeded: true, results: [{ created: true }, { created: true }] });
    expect(JSON.parse((await request("GET", `/v1/leases/${lease}`)).text)).toMatchObject({ keys: ["a"] });
  });

  it("run a transition only if its precondition holds", async () => {
    const { request } = createRestFixture();
    const executeSign = () =>
      request("POST", "/v1/machines/icbm/a/execute", {
        payload: '{"transition":"sign"}',
        headers: { "if-none-match": "*" },
      });
    expect(JSON.parse((await executeSign()).text)).toMatchObject({ output: 1 });
    expect(await executeSign()).toMatchObject(notAppliedProblem(412, "KEY_EXISTS"));
  });
});
