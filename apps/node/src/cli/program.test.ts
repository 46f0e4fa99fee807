import { describe, expect, it } from "vitest";
import { createClientError, runCli } from "./fake-cluster.test-support.ts";

const FOUND = { value: Buffer.from("v"), revision: "r", version: 1 };

describe("the CLI's common options", () => {
  it("are taken from flags after the command name, else from flags before it, else from the environment", async () => {
    const env = { QUORATE_ENDPOINTS: "http://env:1", QUORATE_TIMEOUT: "3s" };
    const answers = { get: FOUND };
    const getConnectOptions = async (argv: readonly string[]) => (await runCli(argv, { env, answers })).connected[0];
    expect(await getConnectOptions(["get", "k"])).toEqual({
      endpoints: ["http://env:1"],
      discovery: true,
      timeoutMs: 3_000,
    });
    const before = ["--endpoints", "http://before:1", "--timeout", "2s"];
    expect(await getConnectOptions([...before, "get", "k"])).toEqual({
      endpoints: ["http://before:1"],
      discovery: true,
      timeoutMs: 2_000,
    });
    expect(await getConnectOptions([...before, "get", "k", "--endpoints", "after:1,b:2"])).toEqual({
      endpoints: ["http://after:1", "http://b:2"],
      discovery: true,
      timeoutMs: 2_000,
    });
  });

  it("pass --timeout to the client", async () => {
    const { connected } = await runCli(["get", "k", "--timeout", "30s"], {
      answers: { get: FOUND },
    });
    expect(connected[0]?.timeoutMs).toBe(30_000);
  });

  it("default to the local node and five seconds", async () => {
    const { connected } = await runCli(["get", "k"], { answers: { get: FOUND } });
    expect(connected).toEqual([{ endpoints: ["http://127.0.0.1:4270"], discovery: true, timeoutMs: 5_000 }]);
  });
});

describe("usage errors", () => {
  it.each([
    [["gett", "k"], {}, "Did you mean get?"],
    [["member", "ad"], {}, "Did you mean add?"],
    [["reconfig", "statsu"], {}, "statsu"],
    [["get"], {}, "missing required argument 'key'"],
    [["state", "a", "b", "c"], {}, "too many arguments"],
    [["get", "k", "--print-value-onyl"], {}, "Did you mean --print-value-only?"],
    [["get", "k", "--timeout", "5"], {}, '"5"'],
    [["get", "k", "--timeout"], {}, "argument missing"],
    [["get", "k"], { QUORATE_TIMEOUT: "soon" }, "QUORATE_TIMEOUT is invalid"],
    [["get", "k"], { QUORATE_ENDPOINT: "a:1" }, "did you mean QUORATE_ENDPOINTS?"],
    [["get", "k"], { QUORATE_ENDPOINTS: "ftp://a:1" }, 'got "ftp://a:1"'],
    [["get", "k", "--endpoints", "ftp://a:1"], {}, 'got "ftp://a:1"'],
    [["get", "k", "-w", "yaml"], {}, 'got "yaml"'],
    [["put", "k", "v", "--if-absent", "--if-revision", "r"], {}, "cannot be used with"],
    [["put", "k", "--if-absent"], {}, "missing required argument 'value'"],
    [["member", "add", "n4"], {}, "--peer-urls"],
    [["member", "add", "n4", "--peer-urls", "n4"], {}, 'got "n4"'],
    [["member", "remove", "n4", "--expected-epoch", "x"], {}, 'integer, got "x"'],
    [["reconfig"], {}, "--members"],
    [["reconfig", "--members", "n1"], {}, 'got "n1"'],
    [["reconfig", "--members", "n1=http://a:1", "abort"], {}, "cannot be used with `reconfig abort`"],
    [["cert", "n1=10.0.0.1:4270"], {}, 'got "10.0.0.1:4270"'],
    [["snapshot", "save", "file"], {}, "use `quorate backup save`"],
    [["get", "k", "--rev", "3"], {}, "`quorate backup get`"],
    [["watch", "k", "--rev=3", "-w", "json"], {}, '"next":"a key keeps only its current revision'],
    [["get", "k", "--endpoint", "a:1"], {}, "Did you mean --endpoints?"],
    [["member"], {}, "Usage: quorate member"],
    [[], {}, "Usage: quorate"],
    [["start", "--endpoints", "http://a:1"], {}, "unknown option '--endpoints'"],
  ])("%j with environment %j exits with 64, explains the problem and does not connect", async (argv, env, message) => {
    const { code, stdout, stderr, connected } = await runCli(argv, { env });
    expect([code, stdout, connected]).toEqual([64, "", []]);
    expect(stderr).toContain(message);
  });

  it("are printed as a JSON object with -w json", async () => {
    const { code, stderr } = await runCli(["get", "-w", "json"]);
    expect(code).toBe(64);
    expect(JSON.parse(stderr)).toMatchObject({ error: { exitCode: 64, reason: "USAGE", outcome: "not-applied" } });
  });
});

describe("the CLI help", () => {
  it.each([
    ["get"],
    ["put"],
    ["del"],
    ["cas"],
    ["execute"],
    ["member", "add"],
    ["member", "replace"],
    ["reconfig"],
    ["endpoint", "health"],
    ["version"],
  ])("of %s %s has examples and exits 0", async (...command) => {
    const { code, stdout, stderr } = await runCli([...command.filter((word) => word !== undefined), "--help"]);
    expect([code, stderr]).toEqual([0, ""]);
    expect(stdout).toContain("Examples:\n  $ quorate ");
  });

  it("of put fits in 30 lines of 80 columns", async () => {
    const lines = (await runCli(["put", "--help"])).stdout.trimEnd().split("\n");
    expect(lines.length).toBeLessThanOrEqual(30);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });

  it.each(["put", "completion", "member add"])("of %s leaves the global flags to the program's help", async (name) => {
    const { stdout } = await runCli([...name.split(" "), "--help"]);
    expect(stdout).not.toMatch(/--cacert|--token|--timeout/);
    expect(stdout).toContain("See `quorate --help` for the global flags");
    expect((await runCli(["--help"])).stdout).toMatch(/--timeout.*--cacert.*--token/s);
  });

  it("names the exit codes", async () => {
    const { code, stdout } = await runCli(["--help"]);
    expect(code).toBe(0);
    expect(stdout).toContain("6   outcome unknown");
  });
});

describe("the CLI version", () => {
  it.each(["version", "--version"])("is printed by `%s` without contacting a node", async (word) => {
    const { code, stdout, connected } = await runCli([word]);
    expect([code, connected]).toEqual([0, []]);
    expect(stdout).toMatch(/^quorate \d+\.\d+\.\d+(-dev)?\n$/);
  });

  it("is printed as a JSON object with -w json", async () => {
    expect(JSON.parse((await runCli(["version", "-w", "json"])).stdout)).toHaveProperty("version");
  });
});

describe("error reporting", () => {
  it("prints three lines: the message with its codes, the command's target, and advice", async () => {
    const { code, stdout, stderr, closed } = await runCli(["get", "k"], {
      answers: { get: createClientError("NO_QUORUM", "not-applied", 14) },
    });
    expect([code, stdout, closed]).toEqual([5, "", 1]);
    expect(stderr.split("\n")).toEqual([
      "quorate get: it went NO_QUORUM [NO_QUORUM, outcome: not-applied]",
      '  target: key "k", via http://127.0.0.1:4270 (needed: 2)',
      expect.stringMatching(/^ {2}next: .*majority/),
      "",
    ]);
  });

  it("prints one JSON object on standard error with -w json", async () => {
    const answers = { put: createClientError("OUTCOME_UNKNOWN", "unknown", 2) };
    const { code, stdout, stderr } = await runCli(["put", "k", "v", "-w", "json"], { answers });
    expect([code, stdout]).toEqual([6, ""]);
    expect(JSON.parse(stderr)).toMatchObject({
      error: { exitCode: 6, reason: "OUTCOME_UNKNOWN", outcome: "unknown", metadata: { needed: "2" } },
    });
  });

  it.each([
    ["put", createClientError("REVISION_MISMATCH", "not-applied", 9), 4],
    ["put", createClientError("", "not-applied", 14), 2],
    ["put", createClientError("DEADLINE", "not-applied", 4), 7],
    ["put", createClientError("DEADLINE", "unknown", 4), 6],
    ["put", createClientError("VALUE_TOO_LARGE", "not-applied", 3), 3],
    ["put", new TypeError("a bug"), 1],
  ] as const)("maps a failure of %s with %s to exit code %d", async (method, error, expected) => {
    const { code, stderr } = await runCli([method, "k", "v"], { answers: { [method]: error } });
    expect(code).toBe(expected);
    expect(stderr.trimEnd().split("\n")).toHaveLength(3);
  });

  it("suggests checking the status before retrying a membership change with an unknown outcome", async () => {
    const answers = { removeMember: createClientError("DEADLINE", "unknown", 4) };
    const { code, stderr } = await runCli(["member", "remove", "n2"], { answers });
    expect(code).toBe(6);
    expect(stderr).toContain("`quorate reconfig status` and `quorate member list`");
  });

  it.each([
    ["aborted on request; nothing was changed", false],
    ["the change was aborted on request; the old members are in force", false],
    ["the change was aborted by another coordinator; the old members are in force", false],
    ["the change was aborted because no majority of the new members answered for 10000 ms; silent: n4 at d:4", true],
  ])(
    "for a membership change aborted with the message %j, suggests checking the unresponsive member: %s",
    async (message, asks) => {
      const answers = { removeMember: createClientError("RECONFIG_ABORTED", "not-applied", 9, message) };
      const { code, stderr } = await runCli(["member", "remove", "n2"], { answers });
      expect(code).toBe(4);
      expect(stderr.includes("the named member")).toBe(asks);
      expect(stderr).toContain("--change-id a new ID");
    },
  );

  it("says that there is nothing to abort if reconfig abort finds no change in progress", async () => {
    const answers = { abortReconfiguration: createClientError("EPOCH_MISMATCH", "not-applied", 9) };
    const { stderr } = await runCli(["reconfig", "abort"], { answers });
    expect(stderr).toContain("no membership change to abort");
    expect(stderr).not.toContain("repeat with the epoch");
  });

  it("prints no success and suggests member list if reconfig abort comes after the change committed", async () => {
    const message = "the change was decided before the abort: n1, n2 are in force at epoch 5";
    const answers = { abortReconfiguration: createClientError("EPOCH_MISMATCH", "not-applied", 9, message) };
    const { code, stdout, stderr } = await runCli(["reconfig", "abort"], { answers });
    expect([code, stdout]).toEqual([4, ""]);
    expect(stderr).toContain(message);
    expect(stderr).toContain("`quorate member list`");
  });

  it("rejects a JSON input with a duplicate property before sending a request", async () => {
    const { code, stderr, calls } = await runCli(["execute", "bank", "b", "pay", '{"to":"Ann","to":"Bob"}']);
    expect([code, calls]).toEqual([3, []]);
    expect(stderr).toContain('"to" twice');
  });
});
