import { expect, it } from "vitest";
import { startTestServers, tokenOf } from "../../integration/interfaces.test-support.ts";

const url = "/v1/whoami";

it("GET /v1/whoami names the caller and its permissions", async () => {
  const { http, enable } = await startTestServers({ bob: [{ right: "read", on: "kv/a/", isPrefix: true }] });
  expect((await http.inject({ url })).json()).toEqual({ enabled: false, user: null, roles: [], permissions: [] });
  await enable();
  const response = await http.inject({ url, headers: { authorization: `Bearer ${tokenOf("bob")}` } });
  expect(response.json()).toEqual({
    enabled: true,
    user: "bob",
    roles: ["bob"],
    permissions: [{ right: "read", on: "kv/a/", prefix: true }],
  });
});

it("a 401 makes a browser prompt for the token, unless a script sent the request", async () => {
  const { http, enable } = await startTestServers({});
  await enable();
  const challengesFor = async (headers: Record<string, string>) =>
    String((await http.inject({ url, headers })).headers["www-authenticate"]);
  expect(await challengesFor({})).toMatch(/^Bearer .*Basic /);
  expect(await challengesFor({ "x-requested-with": "fetch" })).toBe('Bearer realm="quorate"');
});
