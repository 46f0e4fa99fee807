import { describe, expect, it } from "vitest";
import { runCli } from "./fake-cluster.test-support.ts";

describe("the check for flags that would give a wrong result if ignored", () => {
  it.each([
    [["put", "k", "v", "--if-revision", ""], "--if-revision must not be empty"],
    [["put", "k", "v", "--lease", ""], "--lease must not be empty"],
    [["--token-file", "root.token", "start"], "--token-file has no effect before the word"],
    [["put", "k", "v", "--idempotency-key="], "--idempotency-key must not be empty"],
    [["role", "grant", "r", "read", "--machine", ""], "--machine must not be empty"],
    [["token", "add", "ada", "--data-dir", ""], "--data-dir must not be empty"],
    [["--cacert", "", "get", "k"], "--cacert must not be empty"],
    [["del", "--prefix", "a/", "--prefix", "b/"], "--prefix must be given only once"],
    [["del", "--prefix", "a/", "--idempotency-key", "1"], "--idempotency-key"],
    [["state", "m", "1", "--idempotency-key", "1"], "--idempotency-key requires --delete"],
    [["user", "add", "ada", "--idempotency-key", "1"], "unknown option '--idempotency-key'"],
  ])("reports a usage error for %j", async (argv, message) => {
    const { code, stderr, connected } = await runCli(argv);
    expect({ code, connected }).toEqual({ code: 64, connected: [] });
    expect(stderr).toContain(message);
  });

  it("does not apply to the flags of `quorate start`", async () => {
    expect((await runCli(["start", "--form"])).code).toBe(0);
  });

  it("accepts an empty prefix, and a connection flag that overrides an earlier one", async () => {
    const { code, connected } = await runCli(["get", "--prefix", "", "--timeout", "1s", "--timeout", "2s"], {
      answers: { list: [] },
    });
    expect({ code, connected }).toMatchObject({ code: 0, connected: [{ timeoutMs: 2_000 }] });
  });
});

it("rejects a second value of a flag", async () => {
  const { code, stderr, calls } = await runCli(["put", "k", "v", "--ttl", "5s", "--ttl", "6s"], { answers: {} });
  expect({ code, calls }).toEqual({ code: 64, calls: [] });
  expect(stderr).toContain("--ttl must be given only once");
});

describe("harmless flags that have no effect", () => {
  const answers = { put: { revision: "r", version: 1 }, get: { value: Buffer.from("v"), revision: "r", version: 1 } };

  it.each([[["-w", "json", "get", "k", "--print-value-only"], "--print-value-only has no effect", [undefined]]])(
    "cause a warning in %j",
    async (argv, message, options) => {
      const { code, stderr, calls } = await runCli(argv, { answers });
      expect([code, calls.map(({ args }) => args[2])]).toEqual([0, options]);
      expect(stderr.trimEnd().split("\n")).toEqual([expect.stringContaining(`warning: ${message}`)]);
    },
  );
});

describe("--idempotency-key", () => {
  const written = { revision: "", version: 1 };
  const answers = {
    put: written,
    compareAndSet: written,
    delete: { deleted: 1 },
    deleteState: { deleted: 1 },
    execute: { output: 1, ...written },
    txn: { succeeded: true, results: [] },
  };

  it.each([
    ["put k v", "put"],
    ["put k v --if-absent", "compareAndSet"],
    ["cas k r v", "compareAndSet"],
    ["del k", "delete"],
    ["execute m 1 t", "execute"],
    ["state m 1 --delete", "deleteState"],
    ["txn -", "txn"],
  ])("is passed to the client by %s", async (line, method) => {
    const stdin = [Buffer.from('{"then":[]}')];
    const { code, calls } = await runCli([...line.split(" "), "--idempotency-key", "a"], { answers, stdin });
    expect([code, calls[0]?.method, calls[0]?.args.at(-1)]).toEqual([0, method, { idempotencyKey: "a" }]);
  });
});
