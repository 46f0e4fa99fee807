import { expect, it, vi } from "vitest";
import { createRestFixture } from "../rest.test-support.ts";

it.each([
  ["ttl=", "ttl", 0],
  ["lease=", "lease", 0],
  ["ttl", "ttl", 0],
  ["ttl=5s&lease=", "lease", 1],
])("PUT /v1/kv/k?%s ignores the empty parameter, with one warning", async (query, name, expiring) => {
  const warn = vi.fn<() => void>();
  const { request, node } = createRestFixture({ log: { ...createRestFixture().node.log, warn } });
  const put = async () => (await request("PUT", `/v1/kv/k?${query}`, { payload: "v" })).status;
  expect([await put(), await put(), node.ttlExpiry.size]).toEqual([201, 204, expiring]);
  expect(warn.mock.calls).toEqual([[`PUT /v1/kv/* ignores the empty parameter ${name}`]]);
});
