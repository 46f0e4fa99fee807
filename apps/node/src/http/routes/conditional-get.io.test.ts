import { describe, expect, it } from "vitest";
import { notAppliedProblem, createRestFixture } from "../rest.test-support.ts";

describe.each([
  ["a key", "/v1/kv/k", "PUT", "/v1/kv/k"],
  ["an instance", "/v1/machines/icbm/1", "POST", "/v1/machines/icbm/1/execute"],
] as const)("a conditional read of %s (RFC 9110, 13.1)", (_, url, method, writeUrl) => {
  it.each([
    [{ "if-none-match": "TAG" }, 304],
    [{ "if-none-match": '"other", W/TAG' }, 304],
    [{ "if-none-match": "*" }, 304],
    [{ "if-none-match": '"other"' }, 200],
    [{ "if-none-match": "unquoted" }, 200],
    [{ "if-match": "TAG" }, 200],
    [{ "if-match": "*" }, 200],
    [{ "if-match": "W/TAG" }, 412],
    [{ "if-match": "TAG", "if-none-match": "TAG" }, 304],
    [{ "if-match": '"other"', "if-none-match": "TAG" }, 412],
  ])("with %j returns %i and the ETag", async (conditions, status) => {
    const { request } = createRestFixture();
    const etag = String((await request(method, writeUrl, { payload: '{"transition":"sign"}' })).headers.etag);
    const headers = Object.fromEntries(
      Object.entries(conditions).map(([name, tags]) => [name, tags.replace("TAG", etag)]),
    );
    const response = await request("GET", url, { headers });
    expect([response.status, response.headers.etag, response.text === ""]).toEqual([status, etag, status === 304]);
    if (status !== 412) expect((await request("HEAD", url, { headers })).status).toBe(status);
  });
});

it("an instance without a stored state matches no precondition, as in a write", async () => {
  const { request } = createRestFixture();
  const get = (headers: Record<string, string>) => request("GET", "/v1/machines/icbm/1", { headers });
  expect(await get({ "if-match": "*" })).toMatchObject(notAppliedProblem(412, "REVISION_MISMATCH"));
  expect((await get({ "if-none-match": "*" })).status).toBe(200);
});

it("an instance's state is served with no-store, because a migration does not change its ETag", async () => {
  const { request } = createRestFixture();
  await request("POST", "/v1/machines/icbm/1/execute", { payload: '{"transition":"sign"}' });
  expect((await request("GET", "/v1/machines/icbm/1")).headers["cache-control"]).toBe("no-store, no-transform");
});
