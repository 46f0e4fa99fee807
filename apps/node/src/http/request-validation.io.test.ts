import { describe, expect, it } from "vitest";
import { notAppliedProblem, createRestFixture } from "./rest.test-support.ts";

describe("unsupported headers and query parameters", () => {
  it.each([
    [{ "content-range": "bytes 6-10/11" }, 400, "whole"],
    [{ "content-encoding": "gzip" }, 415, "gzip"],
    [{ "if-unmodified-since": "Sat, 19 Dec 2026 02:00:00 GMT" }, 400, "If-Match"],
  ])("cause a write with the headers %o to be rejected", async (headers, status, advice) => {
    const { request, replica } = createRestFixture();
    const response = await request("PUT", "/v1/kv/k", { payload: "v", headers });
    expect(response).toMatchObject(notAppliedProblem(status, "INVALID_ARGUMENT"));
    expect(response.problem?.["detail"]).toContain(advice);
    expect(replica.registers.size).toBe(0);
  });

  it.each([
    ["PUT", "/v1/kv/k?cas=0", "If-Match"],
    ["GET", "/v1/kv/k?ttl=30s", "belongs to PUT"],
    ["PUT", "/v1/kv/faq?id=1", "%3F"],
    ["GET", "/v1/kv/faq?id=1", "%3F"],
    ["GET", "/v1/kv/key?snapshot=true", "belongs to a list"],
    ["GET", "/v1/kv/?prefix=a", "GET /v1/kv?prefix="],
    ["DELETE", "/v1/kv/?prefix=a", "DELETE /v1/kv?prefix="],
    ["DELETE", "/v1/kv/?after=a", "DELETE /v1/kv?prefix="],
    ["GET", "/v1/machines/icbm/faq?id=1", "%3F"],
    ["GET", "/v1/registers?prefx=a", "did you mean prefix?"],
    ["GET", "/v1/status?node=n2", "this route has none"],
  ] as const)("cause %s %s to be rejected with a hint", async (method, url, advice) => {
    const { request, replica } = createRestFixture();
    const response = await request(method, url);
    expect(response).toMatchObject(notAppliedProblem(400, "INVALID_ARGUMENT"));
    expect(response.problem?.["detail"]).toContain(advice);
    expect(replica.registers.size).toBe(0);
  });

  it("cause a transaction with If-Match to be rejected", async () => {
    const { request, replica } = createRestFixture();
    const parts = { payload: '{"then":[{"put":{"key":"k","value":"v"}}]}', headers: { "if-match": '"r1"' } };
    await expect(request("POST", "/v1/txn", parts)).resolves.toMatchObject(notAppliedProblem(400, "INVALID_ARGUMENT"));
    expect(replica.registers.size).toBe(0);
  });

  it("are ignored where HTTP allows it", async () => {
    const { request } = createRestFixture();
    await request("PUT", "/v1/kv/k", { payload: "value", headers: { "content-encoding": "identity" } });
    const headers = { range: "bytes=0-1", "if-modified-since": "Sat, 19 Dec 2026 02:00:00 GMT", accept: "text/html" };
    await expect(request("GET", "/v1/kv/k", { headers })).resolves.toMatchObject({ status: 200, text: "value" });
    expect((await request("GET", "/metrics?name[]=a")).status).toBe(200);
  });
});

it.each(["/v1/kv/k?_=1700000000", "/v1/machines/icbm/a?_=1"])("GET %s accepts a cache-busting query", async (url) => {
  const { request } = createRestFixture();
  await request("PUT", "/v1/kv/k", { payload: "v" });
  expect((await request("GET", url)).status).toBe(200);
});
