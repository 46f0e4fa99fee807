// @isolated: replaces modules
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeAll, expect, it, vi } from "vitest";

type ErrorClass = new (...args: never[]) => Error;

const root = join(import.meta.dirname, "..");

/** Every named entry point of the published libraries; `@quorate/node` only re-exports the client's error. */
const entryPoints = globSync(["packages/*/package.json", "protos/package.json"], { cwd: root }).flatMap((file) => {
  const { exports, private: isPrivate } = JSON.parse(readFileSync(join(root, file), "utf8")) as {
    private?: true;
    exports: Record<string, { "@quorate/source"?: string }>;
  };
  if (isPrivate) return [];
  return Object.values(exports).flatMap(({ "@quorate/source": source }) =>
    source === undefined || source.includes("*") ? [] : [join(root, dirname(file), source)],
  );
});

/** Loads a fresh copy of every library, and returns its exported error classes by name. */
async function loadErrorClasses(): Promise<ReadonlyMap<string, ErrorClass>> {
  vi.resetModules();
  const classes = new Map<string, ErrorClass>();
  for (const entryPoint of entryPoints) {
    for (const value of Object.values((await import(entryPoint)) as object)) {
      // Keyed by the name of the class, because a deprecated alias exports a class under a second name.
      if (typeof value === "function" && value.prototype instanceof Error) classes.set(value.name, value as ErrorClass);
    }
  }
  return classes;
}

const createInstance = (errorClass: ErrorClass): unknown => Object.create(errorClass.prototype as object);

let first: ReadonlyMap<string, ErrorClass>;
let second: ReadonlyMap<string, ErrorClass>;

beforeAll(async () => {
  first = await loadErrorClasses();
  second = await loadErrorClasses();
});

it("instanceof accepts the same error class of another copy of its package, and no other class", () => {
  expect([...first.keys()]).toEqual(expect.arrayContaining(["QuorateError", "OperationError", "StoreError"]));
  for (const [name, errorClass] of first) {
    expect(second.get(name)).not.toBe(errorClass);
    const accepted = [...second].filter(([, other]) => createInstance(other) instanceof errorClass);
    expect(accepted.map(([otherName]) => otherName)).toEqual([name]);
    for (const other of [new Error(name), { name }, name, null, undefined])
      expect(other).not.toBeInstanceOf(errorClass);
  }
});

it("an instance of a subclass matches its base class from every copy of the package, but not the reverse", () => {
  for (const [name, base] of first) {
    class Subclass extends base {}
    expect(createInstance(Subclass)).toBeInstanceOf(Subclass);
    expect(createInstance(Subclass)).toBeInstanceOf(second.get(name));
    expect(createInstance(base)).not.toBeInstanceOf(Subclass);
  }
});
