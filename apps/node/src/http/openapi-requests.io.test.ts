import { describe, expect, it } from "vitest";
import { createRestFixture } from "./rest.test-support.ts";

interface Documented {
  readonly requestBody?: { readonly required?: boolean; readonly content: Record<string, object> };
  readonly responses: Record<string, { readonly headers?: object }>;
}

async function setUp() {
  const { request } = createRestFixture();
  const { text } = await request("GET", "/v1/openapi.json");
  const { paths } = JSON.parse(text) as { paths: Record<string, Record<string, Documented>> };
  return { request, text, paths };
}

describe("the OpenAPI document and the server", () => {
  it("agree on which requests need a body", async () => {
    const { request, paths } = await setUp();
    const operations = Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).flatMap(([method, { requestBody }]) =>
        requestBody ? { path, method, requestBody } : [],
      ),
    );
    expect(operations.length).toBeGreaterThan(0);
    for (const { path, method, requestBody } of operations) {
      const url = path.replace("{machine}", "icbm").replaceAll(/\{\w+\}/g, "a");
      const { status } = await request(method === "put" ? "PUT" : "POST", url, { payload: "" });
      expect(requestBody.required === true, path).toBe(status === 400);
    }
  });

  it("agree on the valid range of a TTL", async () => {
    const { request, text } = await setUp();
    const ranges = new Set<string>();
    type Range = Partial<Record<"minimum" | "maximum", number>>;
    JSON.parse(text, (name, value: Range & { anyOf?: readonly Range[] }) => {
      // A put in a transaction also accepts "none".
      const range = name === "ttlMs" && typeof value === "object" ? (value.anyOf?.[0] ?? value) : undefined;
      if (range !== undefined) ranges.add(`${range.minimum} ${range.maximum}`);
      return value;
    });
    // A list reports the time that is left.
    expect([...ranges].toSorted()).toEqual([`0 ${Number.MAX_SAFE_INTEGER}`, "1000 86400000"]);
    const statuses = [];
    for (const ttlMs of [999, 1_000, 86_400_000, 86_400_001]) {
      statuses.push((await request("POST", "/v1/leases", { payload: JSON.stringify({ ttlMs }) })).status);
    }
    expect(statuses).toEqual([400, 201, 201, 400]);
    expect((await request("POST", "/v1/locks/a/acquire", { payload: '{"ttlMs":999}' })).status).toBe(400);
  });

  it("agree on the ETag returned for a failed precondition", async () => {
    const { request, paths } = await setUp();
    await request("PUT", "/v1/kv/a", { payload: "1" });
    for (const method of ["GET", "PUT", "DELETE"] as const) {
      const { status, headers } = await request(method, "/v1/kv/a", { headers: { "if-match": '"other"' } });
      expect([status, headers.etag]).toEqual([412, expect.any(String)]);
      expect(paths["/v1/kv/{key}"]?.[method.toLowerCase()]?.responses["412"]?.headers ?? {}).toHaveProperty("ETag");
    }
  });
});
