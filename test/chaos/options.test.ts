import { describe, expect, it } from "vitest";
import { UsageError } from "../../tools/arguments.ts";
import { readOptions } from "./options.ts";

describe("chaos command line", () => {
  it("defaults to a five-minute run and parses the flags of each kind of run", () => {
    expect(readOptions([]).what).toEqual({ kind: "chaos", minutes: 5 });
    expect(readOptions(["--minutes", "0.5", "--seed", "7"])).toMatchObject({
      what: { kind: "chaos", minutes: 0.5 },
      seed: 7,
    });
    expect(readOptions(["--witness"]).what).toEqual({ kind: "chaos", minutes: 5, witness: true });
    expect(readOptions(["--disk-images"]).what).toEqual({ kind: "disk-images" });
    expect(readOptions(["--deleted-keys", "1000"]).what).toEqual({ kind: "deleted-keys", keys: 1000 });
    expect(readOptions(["--deleted-keys", "1e6", "--seed="]).what).toEqual({ kind: "deleted-keys", keys: 1e6 });
    expect(readOptions(["--orders", "10", "--secure"]).what).toEqual({ kind: "orders", orders: 10, isSecure: true });
  });

  it.each([
    ["--minutes", "soon"],
    ["--minutes", "0"],
    ["--seed", "-1"],
    ["--deleted-keys", "1.5"],
    ["--disk-images", "--minutes=1"],
    ["--disk-images", "--witness"],
    ["--orders=5", "--witness"],
    ["--secure", "--minutes=1"],
    ["--no-such-flag"],
  ])("rejects the arguments %s %s", (...argv) => {
    expect(() => readOptions(argv)).toThrow(UsageError);
  });
});
