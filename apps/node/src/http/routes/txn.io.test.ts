import { describe, expect, it } from "vitest";
import { notAppliedProblem, createRestFixture } from "../rest.test-support.ts";

const sign = { execute: { machine: "icbm", id: "1", transition: "sign" } };

function setUp() {
  const { request, replica } = createRestFixture();
  const post = (document: unknown) =>
    request("POST", "/v1/txn", { payload: typeof document === "string" ? document : JSON.stringify(document) });
  return { request, post, replica };
}

describe("POST /v1/txn", () => {
  it("runs the branch that the comparisons select, and returns one result per operation", async () => {
    const { request, post } = setUp();
    const plain = await request("PUT", "/v1/kv/a", { payload: "1" });
    const binary = await request("PUT", "/v1/kv/bytes", { payload: Buffer.from([0xff]) });
    const { status, text } = await post({
      compare: [{ key: "a", value: "1" }],
      then: [
        { get: { key: "a" } },
        { get: { key: "bytes" } },
        { get: { key: "none" } },
        { put: { key: "b", valueBase64: "/w==" } },
        { delete: { key: "a" } },
        sign,
        { get: { machine: "icbm", id: "2" } },
      ],
    });
    expect(status).toBe(200);
    expect(JSON.parse(text)).toEqual({
      succeeded: true,
      results: [
        { key: "a", value: "1", revision: plain.headers.etag?.slice(1, -1), version: 1 },
        { key: "bytes", valueBase64: "/w==", revision: binary.headers.etag?.slice(1, -1), version: 1 },
        { key: "none", value: null, revision: null, version: 0 },
        { created: true },
        { deleted: 1 },
        { output: 1 },
        { state: { signatures: 0 }, revision: null, version: 0 },
      ],
    });
    expect((await request("GET", "/v1/kv/b")).text).toBe(Buffer.from([0xff]).toString());
    expect((await request("GET", "/v1/kv/a")).status).toBe(404);
  });

  it("applies the value size limit to each value, and a separate limit to the request body", async () => {
    const { post } = setUp();
    const put = (bytes: number) => ({ put: { key: "a", valueBase64: Buffer.alloc(bytes).toString("base64") } });
    expect((await post({ then: [put(900)], else: [put(900)] })).status).toBe(200);
    expect(await post({ then: [put(2_000)] })).toMatchObject(notAppliedProblem(413, "VALUE_TOO_LARGE"));
    expect(await post(" ".repeat(6 * 1024 * 1024 + 1))).toMatchObject(notAppliedProblem(413, "VALUE_TOO_LARGE"));
  });

  it("returns 200 with succeeded: false if a comparison fails", async () => {
    const { post } = setUp();
    const { status, text } = await post({ compare: [{ key: "a", absent: true, result: "NOT_EQUAL" }], then: [sign] });
    expect([status, JSON.parse(text)]).toEqual([200, { succeeded: false, results: [] }]);
  });

  it("changes nothing if a transition rejects", async () => {
    const { request, post } = setUp();
    const rejected = await post({ then: [{ put: { key: "a", value: "1" } }, sign, sign, sign] });
    expect(rejected).toMatchObject(notAppliedProblem(422, "REJECTED_BY_TRANSITION"));
    expect(rejected.problem).toMatchObject({ detail: "launched already" });
    expect((await request("GET", "/v1/kv/a")).status).toBe(404);
  });

  it.each<[string, unknown, string]>([
    ["invalid JSON", "{", "not valid JSON"],
    ["a duplicate property", '{"then":[],"then":[]}', "twice"],
    ["an array as the body", [], "an object"],
    ["an unknown property", { compares: [] }, 'property "compares"'],
    ["a branch that is not an array", { then: {} }, '"then" must be an array'],
    [
      "an operation of two kinds",
      { then: [{ get: { key: "a" }, delete: { key: "a" } }] },
      "then[0] must contain exactly one",
    ],
    ["an operation with a condition", { then: [{ put: { key: "a", value: "1", ifRevision: "r" } }] }, "ifRevision"],
    ["a put without a value", { then: [{ put: { key: "a" } }] }, "has no value"],
    ["a value that is a number", { then: [{ put: { key: "a", value: 1 } }] }, "then[0].put.value must be a string"],
    ["broken base64", { then: [{ put: { key: "a", valueBase64: "/w" } }] }, "base64"],
    ["a lone surrogate", '{"then":[{"put":{"key":"a","value":"\\ud800"}}]}', "surrogate"],
    ["an empty key", { then: [{ delete: { key: "" } }] }, "non-empty"],
    ["a machine without an id", { then: [{ get: { machine: "icbm" } }] }, "then[0].get.id"],
    ["a comparison without a target", { compare: [{ key: "a" }] }, "exactly one of"],
    ["a comparison with two targets", { compare: [{ key: "a", version: 1, absent: true }] }, "exactly one of"],
    ["a comparison with a negative version", { compare: [{ key: "a", version: -1 }] }, "got -1"],
    ["an unknown comparison operator", { compare: [{ key: "a", version: 1, result: ">" }] }, "GREATER"],
    ["absent: false", { compare: [{ key: "a", absent: false }] }, "NOT_EQUAL"],
    [
      "a number that would lose precision",
      '{"then":[{"execute":{"machine":"icbm","id":"1","transition":"sign","input":12345678901234567890}}]}',
      "send it as a string",
    ],
  ])("rejects a transaction with %s", async (_, document, detail) => {
    const { post, replica } = setUp();
    const rejected = await post(document);
    expect(rejected).toMatchObject(notAppliedProblem(400, "INVALID_ARGUMENT"));
    expect(rejected.problem?.["detail"]).toContain(detail);
    expect(replica.deadlines).toEqual([]);
  });

  it("rejects GET and query parameters", async () => {
    const { request } = setUp();
    await expect(request("GET", "/v1/txn")).resolves.toMatchObject({ status: 405, headers: { allow: "POST" } });
    await expect(request("POST", "/v1/txn?preview=true", { payload: "{}" })).resolves.toMatchObject(
      notAppliedProblem(400, "INVALID_ARGUMENT"),
    );
  });
});
