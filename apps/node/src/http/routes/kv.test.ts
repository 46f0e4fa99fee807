import { expect, it } from "vitest";
import { exact, rest } from "../rest.test-support.ts";

it.each(["ttl=", "lease=", "ttl", "ttl=5s&lease="])(
  "PUT /v1/kv/k?%s writes no key that never expires",
  async (query) => {
    const { ask, replica } = rest();
    expect(await ask("PUT", `/v1/kv/k?${query}`, { payload: "v" })).toMatchObject(exact(400, "INVALID_ARGUMENT"));
    expect(replica.registers.size).toBe(0);
  },
);
