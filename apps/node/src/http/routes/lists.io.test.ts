import { describe, expect, it } from "vitest";
import { notAppliedProblem, createRestFixture } from "../rest.test-support.ts";

describe("GET /v1/kv", () => {
  it("lists keys by prefix in sorted pages, and returns binary values as valueBase64", async () => {
    const { request } = createRestFixture();
    for (const key of ["a/2", "a/1", "b", "a/3"]) await request("PUT", `/v1/kv/${key}`, { payload: `of ${key}` });
    await request("PUT", "/v1/kv/a/bytes", { payload: Buffer.from([0xff, 0]) });
    const first = await request("GET", "/v1/kv?prefix=a/&limit=3");
    expect(first).toMatchObject({ status: 200, type: "application/json; charset=utf-8" });
    const register = { revision: expect.any(String), version: 1 };
    expect(JSON.parse(first.text)).toEqual({
      entries: ["a/1", "a/2", "a/3"].map((key) => ({ key, value: `of ${key}`, ...register })),
      next: "a/3",
    });
    const others = await request("GET", "/v1/kv?prefix=a/&after=a/3");
    expect(JSON.parse(others.text)).toEqual({
      entries: [{ key: "a/bytes", valueBase64: "/wA=", ...register }],
      next: null,
    });
    for (const parameter of ["keys-only=true", "keys-only"]) {
      const keys = await request("GET", `/v1/kv?${parameter}&limit=1`);
      expect(JSON.parse(keys.text)).toEqual({ entries: [{ key: "a/1", ...register }], next: "a/1" });
    }
  });

  it("supports reverse order, snapshot pagination and reading specific keys", async () => {
    const { request } = createRestFixture();
    for (const key of ["a", "b", "c"]) await request("PUT", `/v1/kv/${key}`, { payload: key });
    const listKeys = async (query: string) => {
      const { entries, next, mark } = JSON.parse((await request("GET", `/v1/kv?${query}`)).text) as {
        readonly entries: readonly { readonly key: string }[];
        readonly next: string | null;
        readonly mark?: string;
      };
      return { keys: entries.map(({ key }) => key).join(""), next, mark };
    };
    expect(await listKeys("reverse=true&limit=2")).toEqual({ keys: "cb", next: "b" });
    expect(await listKeys("reverse=true&after=b")).toEqual({ keys: "a", next: null });
    const first = await listKeys("snapshot=true&limit=2");
    await request("PUT", "/v1/kv/bb", { payload: "" });
    expect([first.keys, await listKeys(`snapshot=true&after=${first.next}`)]).toEqual([
      "ab",
      { keys: "c", next: null },
    ]);
    const part = await listKeys("snapshot=true&prefix=b&limit=1");
    const elsewhere = await request("GET", `/v1/kv?prefix=c&after=${part.next}`);
    expect(elsewhere).toMatchObject(notAppliedProblem(409, "RANGE_CHANGED"));
    expect([part.keys, await listKeys(`prefix=b&after=${part.next}`)]).toEqual(["b", { keys: "bb", next: null }]);
    expect(await listKeys("snapshot=false&limit=2")).toEqual({ keys: "ab", next: "b" });
    expect(await listKeys("key=c&key=none&key=a")).toEqual({ keys: "ca", next: null });
  });

  it.each([
    "limit=0",
    "limit=10001",
    "limit=many",
    "keys-only=1",
    "prefix=a&prefix=b",
    "reverse=yes",
    "snapshot=true&after=a",
    "mark=m",
    "key=a&prefix=a",
    `key=${Array.from({ length: 129 }, (_, index) => index).join("&key=")}`,
  ])("rejects the query %s", async (parameter) => {
    const { request } = createRestFixture();
    const response = await request("GET", `/v1/kv?${parameter}`);
    expect(response).toMatchObject(notAppliedProblem(400, "INVALID_ARGUMENT"));
    expect(response.problem?.["detail"]).not.toContain("NaN");
  });
});

describe("GET /v1/machines/{machine}", () => {
  it("lists the instances that have a stored state", async () => {
    const { request } = createRestFixture();
    for (const id of ["b", "a"]) {
      await request("POST", `/v1/machines/icbm/${id}/execute`, {
        payload: '{"transition":"sign"}',
      });
    }
    const { status, text } = await request("GET", "/v1/machines/icbm");
    const { machines, next } = JSON.parse(text) as { machines: readonly { id: string; state: object }[]; next: null };
    expect({ status, next, ids: machines.map(({ id }) => id) }).toEqual({ status: 200, next: null, ids: ["a", "b"] });
    const one = JSON.parse((await request("GET", "/v1/machines/icbm/a")).text) as { state: object };
    expect(machines[0]?.state).toEqual(one.state);
    await expect(request("GET", "/v1/machines/unheard-of")).resolves.toMatchObject(
      notAppliedProblem(404, "UNKNOWN_MACHINE"),
    );
  });
});
