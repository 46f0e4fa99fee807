import { expect, it } from "vitest";
import { createRestFixture } from "../rest.test-support.ts";

it.each(["ttl=", "lease=", "ttl", "ttl=5s&lease="])(
  "PUT /v1/kv/k?%s is rejected, and writes nothing",
  async (query) => {
    const { request } = createRestFixture();
    expect((await request("PUT", `/v1/kv/k?${query}`, { payload: "v" })).status).toBe(400);
    expect((await request("GET", "/v1/kv/k")).status).toBe(404);
  },
);

it.each(["/v1/kv?prefix=&limit=", "/v1/watch?key=&prefix=", "/v1/watch?machine=&prefix=", "/v1/watch?machine=m&id="])(
  "GET %s is rejected, because it would select more than was meant",
  async (path) => {
    expect((await createRestFixture().request("GET", path)).status).toBe(400);
  },
);
