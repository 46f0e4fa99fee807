import { defineMachine, reject } from "@quorate/machine";
import { pino } from "pino";
import { describe, expect, it } from "vitest";
import { FailureLog } from "@quorate/services/actors/transitions/failure-log";
import { notAppliedProblem, createRestFixture } from "../rest.test-support.ts";
import { realClock } from "@quorate/services/testing/platform.test-support";

/** A machine that returns its input, which may be any JSON value. */
const echo = defineMachine({
  name: "echo",
  initial: null,
  transitions: {
    take: {
      input: { "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value }) } },
      apply: (state: null, input: unknown) => ({ state, output: input }),
    },
  },
});

describe("the REST API for state machines", () => {
  const execute = (body: unknown) => ({ payload: typeof body === "string" ? body : JSON.stringify(body) });

  it("returns the output, revision and version of a transition, and the new state on a read", async () => {
    const { request, replica } = createRestFixture();
    const first = await request("POST", "/v1/machines/icbm/a%2Fb/execute", execute({ transition: "sign" }));
    const { revision } = replica.registers.get("machine/icbm/a/b")!;
    expect(first).toMatchObject({ status: 200, headers: { etag: `"${revision}"` } });
    expect(JSON.parse(first.text)).toEqual({ output: 1, revision, version: 1 });
    const state = await request("GET", "/v1/machines/icbm/a%2Fb");
    expect(JSON.parse(state.text)).toEqual({ state: { signatures: 1 }, revision, version: 1 });
  });

  it("returns the initial state and a null revision before the first transition", async () => {
    const { request } = createRestFixture();
    const { text } = await request("GET", "/v1/machines/icbm/new");
    expect(JSON.parse(text)).toEqual({ state: { signatures: 0 }, revision: null, version: 0 });
  });

  it("resets an instance to its initial state on DELETE, and honours If-Match", async () => {
    const { request } = createRestFixture();
    const url = "/v1/machines/icbm/a";
    expect(await request("DELETE", url)).toMatchObject(notAppliedProblem(404, "KEY_NOT_FOUND"));
    const { revision } = JSON.parse((await request("POST", `${url}/execute`, execute({ transition: "sign" }))).text);
    const stale = await request("DELETE", url, { headers: { "if-match": '"r0"' } });
    expect(stale).toMatchObject(notAppliedProblem(412, "REVISION_MISMATCH"));
    expect(stale.problem?.["detail"]).toBe(`icbm "a" has revision ${revision}`);
    expect(await request("DELETE", url, { headers: { "if-match": `"${revision}"` } })).toMatchObject({
      status: 204,
      text: "",
    });
    expect(JSON.parse((await request("GET", url)).text)).toMatchObject({ state: { signatures: 0 }, version: 0 });
    expect(await request("DELETE", "/v1/machines/none/a")).toMatchObject(notAppliedProblem(404, "UNKNOWN_MACHINE"));
  });

  it.each<[unknown, number, string]>([
    ["", 400, "INVALID_ARGUMENT"],
    ["{", 400, "INVALID_ARGUMENT"],
    [[], 400, "INVALID_ARGUMENT"],
    [{}, 400, "INVALID_ARGUMENT"],
    [{ transition: 5 }, 400, "INVALID_ARGUMENT"],
    [{ transition: "" }, 400, "INVALID_ARGUMENT"],
    [{ transition: "sign", inputs: {} }, 400, "INVALID_ARGUMENT"],
    [{ transition: "sign", input: { general: "Lee" } }, 400, "INVALID_ARGUMENT"],
    [{ transition: "launch" }, 404, "UNKNOWN_TRANSITION"],
    [{ transition: "toString" }, 404, "UNKNOWN_TRANSITION"],
    [{ transition: "sign", input: "x".repeat(2_000) }, 413, "VALUE_TOO_LARGE"],
  ])("rejects the execute body %j without calling the replica", async (body, status, reason) => {
    const { request, replica } = createRestFixture();
    await expect(request("POST", "/v1/machines/icbm/a/execute", execute(body))).resolves.toMatchObject(
      notAppliedProblem(status, reason),
    );
    expect(replica.deadlines).toEqual([]);
  });

  it.each([
    [[], '"transition" is required'],
    [5, "JSON object, got 5"],
    [{ transition: 5 }, '"transition" must be a string, got 5'],
    [{ transition: "sign", inputs: {} }, '"inputs" is not a known field (did you mean "input"?)'],
  ])("explains what is wrong with the body %j", async (body, detail) => {
    const { problem } = await createRestFixture().request("POST", "/v1/machines/icbm/a/execute", execute(body));
    expect(problem?.["detail"]).toContain(detail);
  });

  it.each([
    ["is nested 100,000 levels deep", `${"[".repeat(100_000)}${"]".repeat(100_000)}`, "nested more than"],
    ["has a number too large for JSON", "[1e400]", "Infinity"],
    ["has a duplicate property", '{"to":"Ann","amount":1,"to":"Bob"}', '"to" twice'],
  ])("rejects an input that %s", async (_, input, detail) => {
    const { request, replica } = createRestFixture({
      machines: new Map([[echo.name, echo]]),
      valueBytesMax: 1_000_000,
    });
    const response = await request(
      "POST",
      "/v1/machines/echo/a/execute",
      execute(`{"transition":"take","input":${input}}`),
    );
    expect(response).toMatchObject(notAppliedProblem(400, "INVALID_ARGUMENT"));
    expect(response.problem?.["detail"]).toContain(detail);
    expect(replica.deadlines).toEqual([]);
  });

  it("rejects a body that is not UTF-8", async () => {
    const { request, replica } = createRestFixture({ machines: new Map([[echo.name, echo]]) });
    const [before, after] = ['{"transition":"take","input":"', '"}'];
    const payload = Buffer.concat([Buffer.from(before ?? ""), Buffer.of(0xff), Buffer.from(after ?? "")]);
    const response = await request("POST", "/v1/machines/echo/a/execute", { payload });
    expect(response).toMatchObject(notAppliedProblem(400, "INVALID_ARGUMENT"));
    expect(response.problem?.["detail"]).toContain("UTF-8");
    expect(replica.deadlines).toEqual([]);
  });

  it("passes an input property named __proto__ to the transition", async () => {
    const { request } = createRestFixture({ machines: new Map([[echo.name, echo]]) });
    const body = '{"transition":"take","input":{"a":{"__proto__":{"x":1}}}}';
    const { text } = await request("POST", "/v1/machines/echo/a/execute", execute(body));
    expect(text).toContain('"output":{"a":{"__proto__":{"x":1}}}');
  });

  it("returns 404 with the known machine names for an unknown machine", async () => {
    const { request } = createRestFixture();
    const response = await request("POST", "/v1/machines/other/a/execute", execute({ transition: "sign" }));
    expect(response).toMatchObject(notAppliedProblem(404, "UNKNOWN_MACHINE"));
    expect(response.problem).toMatchObject({ metadata: { known: "icbm" } });
  });

  it("returns 422 and changes nothing if a transition throws an Error", async () => {
    const { request } = createRestFixture();
    const sign = () => request("POST", "/v1/machines/icbm/a/execute", execute({ transition: "sign" }));
    await sign();
    await sign();
    const rejected = await sign();
    expect(rejected).toMatchObject(notAppliedProblem(422, "REJECTED_BY_TRANSITION"));
    expect(rejected.problem).toMatchObject({ detail: "launched already" });
    expect(JSON.parse((await request("GET", "/v1/machines/icbm/a")).text)).toMatchObject({ version: 2 });
  });

  it("returns the code and details of a rejection, but logs a bug in a transition once and returns 500", async () => {
    const shop = defineMachine({
      name: "shop",
      initial: {},
      transitions: {
        buy: { apply: () => reject("EXPIRED", { at: 7 }, "the offer has ended") },
        look: { apply: (state) => ({ state, output: (state as { offer: { ends: number } }).offer.ends }) },
      },
    });
    const lines: string[] = [];
    const log = pino({}, { write: (line) => lines.push(line) });
    const { request } = createRestFixture({
      machines: new Map([[shop.name, shop]]),
      failureLog: new FailureLog(realClock, log),
    });
    const run = (transition: string) => request("POST", "/v1/machines/shop/a/execute", execute({ transition }));
    const rejected = await run("buy");
    expect(rejected).toMatchObject(notAppliedProblem(422, "REJECTED_BY_TRANSITION"));
    expect(rejected.problem).toMatchObject({
      detail: "the offer has ended",
      refusal: { code: "EXPIRED", details: { at: 7 } },
    });
    expect(lines).toEqual([]);
    expect(await run("look")).toMatchObject(notAppliedProblem(500, "TRANSITION_FAILED"));
    await run("look");
    expect(lines).toHaveLength(1);
    expect(JSON.parse(lines[0] ?? "")).toMatchObject({
      machine: "shop",
      transition: "look",
      id: "a",
      err: { stack: expect.stringContaining("machines.io.test.ts") },
    });
  });
});
