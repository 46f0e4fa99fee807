import { expect, it } from "vitest";
import { messageOf } from "./errors.ts";

const aggregate = new AggregateError([new Error("first"), "second"]);
const cyclic = Object.assign(new Error("replaced"), { message: "" });
cyclic.cause = cyclic;

it.each([
  ["an error", new Error("own", { cause: aggregate }), "own"],
  ["a value that is no error", 7, "7"],
  ["an AggregateError without a message", aggregate, "first; second"],
  [
    "a wrapper without a message",
    Object.assign(new Error("replaced", { cause: aggregate }), { message: "" }),
    "first; second",
  ],
  ["an error that is its own cause", cyclic, ""],
])("messageOf describes %s", (_, thrown, message) => {
  expect(messageOf(thrown)).toBe(message);
});
