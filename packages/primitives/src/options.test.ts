import { expect, it } from "vitest";
import { nearestName } from "./nearest-name.ts";
import { checkOptions, findOptionsProblem } from "./options.ts";

const names = { ttlMs: true, ifRevision: true, ifAbsent: true };

it.each([
  ["ttl", "ttlMs"],
  ["TTL_MS", "ttlMs"],
  ["ifRevison", "ifRevision"],
  ["revision", "ifRevision"],
  ["ifAbsnet", "ifAbsent"],
  ["overwrite", undefined],
  ["", undefined],
])("the name nearest to %j is %s", (given, meant) => {
  expect(nearestName(given, Object.keys(names))).toBe(meant);
});

it("R28: an unknown option is reported with the nearest and all valid names", () => {
  expect(findOptionsProblem({ ttl: 1 }, names, "put")).toBe(
    "unknown option put.ttl (did you mean put.ttlMs?); valid options are ttlMs, ifRevision, ifAbsent",
  );
  expect(findOptionsProblem({ constructor: 1 }, {})).toBe("unknown option constructor; this call takes no options");
  expect(findOptionsProblem(Object.create({ inherited: 1 }), names)).toContain("unknown option inherited");
});

it.each([[null], [5], ["r1"], [[]], [new Map()], [Promise.resolve({})]])("%o is not an object of options", (given) => {
  expect(findOptionsProblem(given, names)).toMatch(/^options must be an object, got /);
});

it.each([[undefined], [{}], [{ ttlMs: 1, other: undefined }], [Object.create(null)]])("%o is valid", (given) => {
  expect(findOptionsProblem(given, names)).toBeUndefined();
});

it("the compiler requires every name of the type", () => {
  const options: { a?: number; b?: number } = { b: 1 };
  // @ts-expect-error `b` is missing
  expect(() => checkOptions(options, { a: true })).toThrow(TypeError);
});
