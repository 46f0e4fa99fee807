import { describe, expect, it } from "vitest";
import { notAppliedProblem, createRestFixture } from "./rest.test-support.ts";

const execute = { payload: '{"transition":"sign"}' };
const path = "/v1/machines/icbm/a/execute";

describe("cross-origin protection", () => {
  it.each([
    { origin: "http://evil.example", "content-type": "text/plain" },
    { origin: "null" },
    { origin: "http://localhost:3000" },
    { "sec-fetch-site": "cross-site", "sec-fetch-mode": "no-cors" },
    { "sec-fetch-site": "same-site", "sec-fetch-mode": "navigate" },
  ])("rejects a POST with the headers %o and runs no transition", async (headers) => {
    const { request, replica } = createRestFixture();
    const response = await request("POST", path, { ...execute, headers });
    expect(response).toMatchObject(notAppliedProblem(403, "ORIGIN_NOT_ALLOWED"));
    expect(response.problem?.["detail"]).toContain("--cors");
    expect(replica.registers.size).toBe(0);
  });

  it("allows links from other sites, same-origin requests and non-browser clients", async () => {
    const { request } = createRestFixture();
    const linked = { "sec-fetch-site": "cross-site", "sec-fetch-mode": "navigate" };
    expect((await request("GET", "/v1/status", { headers: linked })).status).toBe(200);
    const own = { host: "127.0.0.1:4280", origin: "http://127.0.0.1:4280", "sec-fetch-site": "same-origin" };
    expect((await request("POST", path, { ...execute, headers: own })).status).toBe(200);
    expect((await request("POST", path, execute)).status).toBe(200);
  });

  it("accepts an allowed origin, and lets the browser cache the preflight for a day", async () => {
    const origin = "https://app.example.com";
    const { request } = createRestFixture({}, false, undefined, { origins: [`${origin}/`] });
    const preflightHeaders = {
      origin,
      "access-control-request-method": "PUT",
      "access-control-request-headers": "if-match",
    };
    const preflight = await request("OPTIONS", "/v1/kv/k", { headers: preflightHeaders });
    expect(preflight).toMatchObject({
      status: 204,
      headers: {
        "access-control-allow-origin": origin,
        "access-control-allow-methods": expect.stringContaining("PUT"),
        "access-control-allow-headers": "if-match",
        "access-control-max-age": "86400",
      },
    });
    const put = await request("PUT", "/v1/kv/k", { payload: "v", headers: { origin, "sec-fetch-site": "cross-site" } });
    expect(put).toMatchObject({ status: 201, headers: { "access-control-allow-origin": origin, vary: "Origin" } });
    const other = await request("PUT", "/v1/kv/k", { payload: "v", headers: { origin: "https://other.example.com" } });
    expect(other.status).toBe(403);
  });
});

describe("the Host header", () => {
  const hosts = ["n1.example.com"];

  it.each(["localhost", "LOCALHOST:80", "a.localhost", "10.0.0.1:4280", "[::1]:4280", "N1.example.com.:4280", ""])(
    'is accepted if it is "%s"',
    async (host) => {
      const { request } = createRestFixture({}, false, undefined, { hosts });
      expect((await request("GET", "/v1/status", { headers: { host } })).status).toBe(200);
    },
  );

  it("is not checked for health probes", async () => {
    const { request } = createRestFixture();
    for (const path of ["/livez", "/readyz"]) {
      expect((await request("GET", path, { headers: { host: "the-balancers-name" } })).status).toBe(200);
    }
  });

  it.each(["evil.example", "127.0.0.1.evil.example:4280", "n1.example.com.evil.example", "localhost.evil.example"])(
    'is rejected with a hint about --allowed-hosts if it is "%s"',
    async (host) => {
      const { request, replica } = createRestFixture({}, false, undefined, { hosts });
      const response = await request("PUT", "/v1/kv/k", { payload: "v", headers: { host } });
      expect(response).toMatchObject(notAppliedProblem(421, "HOST_NOT_ALLOWED"));
      expect(response.problem?.["detail"]).toContain("--allowed-hosts");
      expect(replica.registers.size).toBe(0);
    },
  );
});
