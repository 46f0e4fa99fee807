import { defineMachine } from "@quorate/machine";
import * as v from "valibot";
import { describe, expect, it } from "vitest";
import { createRestFixture } from "../http/rest.test-support.ts";

const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: {
    add: { input: v.unknown(), apply: (state: number) => ({ state: state + 1, output: state + 1 }) },
  },
});
const [first, reordered] = ['{"b":[{"y":1,"x":2}],"a":1}', '{ "a": 1.0, "b": [{ "x": 2, "y": 1 }] }'];
const executeStepJson = (input: string) =>
  `{"execute":{"machine":"counter","id":"a","transition":"add","input":${input}}}`;

describe.each([
  [
    "a transition",
    "/v1/machines/counter/a/execute",
    (input: string) => `{"transition":"add","input":${input}}`,
    "pYHlGUL3qtMrtVknQ1mHtExes8Bpcgi-",
  ],
  [
    "a transaction",
    "/v1/txn",
    (input: string) => `{"then":[${executeStepJson(input)}],"else":[${executeStepJson(input)}]}`,
    "3FUfjQlR4VAjmJ0y-gxZ_4BRz5AvyKyO",
  ],
])("the retry of %s with an idempotency key", (_, url, bodyOf, digest) => {
  function setUp() {
    const { request, replica } = createRestFixture({ machines: new Map([[counter.name, counter]]) });
    const send = async (input: string) => {
      const { text, problem } = await request("POST", url, {
        headers: { "idempotency-key": "k" },
        payload: bodyOf(input),
      });
      return problem?.["reason"] ?? /"output":(\d+)/.exec(text)?.[1];
    };
    return { send, replica };
  }

  it("may reorder the properties of its JSON input, but may not change its arrays or values", async () => {
    const { send } = setUp();
    expect([await send(first), await send(reordered), await send(first)]).toEqual(["1", "1", "1"]);
    for (const other of ['{"b":[{"y":2,"x":1}],"a":1}', '{"b":{"0":{"y":1,"x":2}},"a":1}']) {
      expect(await send(other)).toBe("INVALID_ARGUMENT");
    }
  });

  it("matches a stored record whose digest is not canonical", async () => {
    const { send, replica } = setUp();
    const record = `{"ttlMs":600000,"registers":[],"request":"${digest}","answer":"EAEaCTIHEgExGgAgAQ=="}`;
    await replica.write("time/lease/~done.glTDKakoUPbVOd03b0gW7idkUX2l4CNV", Buffer.from(record));
    expect([await send(first), await send(reordered)]).toEqual(["1", "INVALID_ARGUMENT"]);
    expect(replica.registers.has("machine/counter/a")).toBe(false);
  });
});
