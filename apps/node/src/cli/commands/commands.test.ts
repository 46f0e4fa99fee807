import { describe, expect, it } from "vitest";
import { createClientError, runCli } from "../fake-cluster.test-support.ts";

const VALUE = { value: Buffer.from([0xff, 0x0a]), revision: "5.a.0", version: 3 };
const WRITTEN = { revision: "7.b.0", version: 4, created: false };
const DONE = { phase: "DONE", keysDone: 10, keysTotal: 10, bytesDone: 1_440, epoch: 3 };
const MEMBERS = {
  clusterId: "c1",
  epoch: 2,
  joint: true,
  members: [
    { name: "n1", storeId: "s1", peerUrl: "http://a:1" },
    { name: "n2", storeId: "s2", peerUrl: "http://b:2" },
  ],
  joining: [
    { name: "n1", storeId: "s1", peerUrl: "http://a:1" },
    { name: "n2", storeId: "s3", peerUrl: "http://b:2" },
  ],
};

const laggingMember = (storeId: string, missing: number) => ({ name: "n1", storeId, state: "catching up", missing });

describe("quorate get", () => {
  it("prints the key, then the value's raw bytes", async () => {
    const { code, bytes, stderr, closed } = await runCli(["get", "k"], { answers: { get: VALUE } });
    expect([code, stderr, closed]).toEqual([0, "", 1]);
    expect(bytes).toEqual(Buffer.concat([Buffer.from("k\n"), VALUE.value, Buffer.from("\n")]));
  });

  it("prints only the value with --print-value-only, and ends the line only on a terminal", async () => {
    const argv = ["get", "k", "--print-value-only"];
    const open = { ...VALUE, value: Buffer.from("v") };
    expect((await runCli(argv, { answers: { get: VALUE } })).bytes).toEqual(VALUE.value);
    expect((await runCli(argv, { answers: { get: open } })).stdout).toBe("v");
    expect((await runCli(argv, { answers: { get: open }, isTTY: true })).stdout).toBe("v\n");
    // An invalid byte could be a control character for the terminal.
    expect((await runCli(argv, { answers: { get: VALUE }, isTTY: true })).bytes).toEqual(Buffer.from("\ufffd\n"));
  });

  it("prints nothing for a missing key and exits 4, in every format", async () => {
    for (const format of ["simple", "json", "table"]) {
      const { code, stdout, stderr } = await runCli(["get", "k", "-w", format]);
      expect([code, stdout, stderr]).toEqual([4, "", ""]);
    }
  });

  it("includes the encoding of the value in JSON output", async () => {
    const { stdout } = await runCli(["get", "k", "-w", "json"], { answers: { get: VALUE } });
    expect(JSON.parse(stdout)).toEqual({ key: "k", value: "/wo=", encoding: "base64", revision: "5.a.0", version: 3 });
  });
});

describe("quorate put, del and cas", () => {
  it("put prints OK and the revision on one line", async () => {
    const { code, stdout, calls } = await runCli(["put", "k", "v"], { answers: { put: WRITTEN } });
    expect([code, stdout]).toEqual([0, "OK 7.b.0\n"]);
    expect(calls).toEqual([{ method: "put", args: ["k", new TextEncoder().encode("v"), {}] }]);
  });

  it("put reads its value from standard input, byte for byte, if the argument is -", async () => {
    const stdin = [new Uint8Array([0xff, 0x00]), new Uint8Array([0x0a])];
    const { calls } = await runCli(["put", "k", "-"], { stdin, answers: { put: WRITTEN } });
    expect(Buffer.from(calls[0]?.args[1] as Uint8Array)).toEqual(Buffer.from([0xff, 0x00, 0x0a]));
  });

  it("put stops reading standard input once it exceeds the maximum value size", async () => {
    const chunk = new Uint8Array(1024 ** 2);
    let read = 0;
    const stdin = (function* () {
      for (; read < 2_000; read++) yield chunk;
    })();
    const { code, stderr, calls } = await runCli(["put", "k", "-"], { stdin });
    expect([code, calls]).toEqual([3, []]);
    expect(stderr).toContain("VALUE_TOO_LARGE");
    expect(read).toBeLessThan(4);
  });

  it("rejects an argument with invalid UTF-8, which could collide with another key", async () => {
    for (const argv of [
      ["put", "men\ufffd", "v"],
      ["get", "men\ufffd"],
      ["put", "k", "men\ufffd"],
    ]) {
      const { code, stderr, calls } = await runCli(argv);
      expect([code, calls]).toEqual([3, []]);
      expect(stderr).toContain("UTF-8");
    }
  });

  it("put accepts a value that starts with a dash after --", async () => {
    const { code, calls } = await runCli(["put", "k", "--", "--flag"], { answers: { put: WRITTEN } });
    expect([code, Buffer.from(calls[0]?.args[1] as Uint8Array).toString()]).toEqual([0, "--flag"]);
  });

  it.each([
    [["put", "k", "v", "--if-revision", "5.a.0"], { revision: "5.a.0" }],
    [["put", "k", "v", "--if-absent"], { absent: true }],
    [["cas", "k", "5.a.0", "v"], { revision: "5.a.0" }],
  ])("%j sends a compare-and-set with the precondition %j", async (argv, expected) => {
    const { code, stdout, calls } = await runCli(argv, { answers: { compareAndSet: WRITTEN } });
    expect([code, stdout, calls[0]?.args[1]]).toEqual([0, "OK 7.b.0\n", expected]);
  });

  it("del prints the number of deleted keys, and succeeds if it is 0", async () => {
    const { code, stdout, calls } = await runCli(["del", "k", "--if-revision", "r"], {
      answers: { delete: { deleted: 1 } },
    });
    expect([code, stdout, calls[0]?.args]).toEqual([0, "1\n", ["k", { ifRevision: "r" }]]);
    const none = await runCli(["del", "k"], { answers: { delete: { deleted: 0 } } });
    expect([none.code, none.stdout]).toEqual([0, "0\n"]);
  });
});

describe("quorate execute", () => {
  it("prints the output as JSON", async () => {
    const answers = { execute: { output: { launched: true }, revision: "r", version: 2 } };
    const { code, stdout, calls } = await runCli(["execute", "icbm", "l1", "sign", '{"general":"Lee"}'], { answers });
    expect([code, stdout]).toEqual([0, '{"launched":true}\n']);
    expect(calls[0]?.args).toEqual(["icbm", "l1", "sign", { general: "Lee" }, {}]);
  });

  it("rejects an input that is not JSON with exit code 3 and sends no request", async () => {
    const { code, stderr, calls } = await runCli(["execute", "icbm", "l1", "sign", "{general"]);
    expect([code, calls]).toEqual([3, []]);
    expect(stderr).toContain("the input is not valid JSON");
  });

  it.each([
    ["launch/1", "launch/1"],
    ["Lee's", "'Lee'\\''s'"],
  ])("suggests the quorate state command when the state machine rejects a transition of %s", async (id, quoted) => {
    const answers = { execute: createClientError("REJECTED_BY_TRANSITION", "not-applied", 9) };
    const { code, stderr } = await runCli(["execute", "icbm", id, "sign"], { answers });
    expect(code).toBe(4);
    expect(stderr).toContain(`\`quorate state icbm ${quoted}\` shows its state`);
  });

  it("suggests reading or deleting the final result of a finished instance", async () => {
    const execute = Object.assign(createClientError("REJECTED_BY_TRANSITION", "not-applied", 9), {
      refusal: { code: "INSTANCE_FINISHED" },
    });
    const { stderr } = await runCli(["execute", "icbm", "a", "sign"], { answers: { execute } });
    expect(stderr).toMatch(/`quorate wait icbm a`.*`quorate state --delete icbm a`/);
  });
});

describe("quorate state", () => {
  const state = { state: { launched: true }, revision: "r", version: 2 };

  it("prints the state as JSON, and adds its revision and version with -w json", async () => {
    const work = { alarms: [], messages: [], effects: [] };
    const answers = { describe: { ...state, ...work } };
    const { code, stdout, calls } = await runCli(["state", "icbm", "l1"], { answers });
    expect([code, stdout, calls[0]?.args]).toEqual([0, '{"launched":true}\n', ["icbm", "l1"]]);
    const initial = { state: { launched: false }, revision: undefined, version: 0 };
    const json = await runCli(["state", "icbm", "l1", "-w", "json"], {
      answers: { describe: { ...initial, ...work } },
    });
    expect(JSON.parse(json.stdout)).toEqual({ ...initial, revision: null });
  });

  it("fails for a state that cannot be migrated, and reports what a repair needs", async () => {
    const answers = { describe: { ...state, migrationError: "migrate threw" } };
    const { code, stdout, stderr } = await runCli(["state", "icbm", "l1"], { answers });
    expect([code, stdout]).toEqual([1, ""]);
    expect(stderr).toContain('revision: r, storedState: {"launched":true}');
  });

  it("quotes the ID in the command that resumes a paused instance", async () => {
    const answers = { describe: { ...state, pausedAt: new Date(0), alarms: [], messages: [], effects: [] } };
    const { stderr } = await runCli(["state", "--", "icbm", "-it's\n"], { answers });
    expect(stderr).toContain(String.raw`quorate instances resume -- icbm $'-it\047s\n'`);
  });

  it("deletes the state with --delete, optionally at a given revision, and prints the count", async () => {
    const argv = ["state", "icbm", "l1", "--delete", "--if-revision", "r"];
    const { code, stdout, calls } = await runCli(argv, { answers: { deleteState: { deleted: 1 } } });
    expect([code, stdout]).toEqual([0, "1\n"]);
    expect(calls).toEqual([{ method: "deleteState", args: ["icbm", "l1", { ifRevision: "r" }] }]);
    const forgotten = await runCli(["state", "icbm", "l1", "--if-revision", "r"]);
    expect([forgotten.code, forgotten.calls]).toEqual([64, []]);
  });
});

describe("member and reconfig commands", () => {
  it("member list shows leaving and joining members during a membership change", async () => {
    const { stdout } = await runCli(["member", "list"], { answers: { members: MEMBERS } });
    expect(stdout).toBe(
      "n1, member, http://a:1, s1, 2\nn2, leaving, http://b:2, s2, 2\nn2, joining, http://b:2, s3, 2\n",
    );
  });

  it("member list marks a member that is catching up, in a separate field in JSON", async () => {
    const stable = { ...MEMBERS, joint: false, joining: [] };
    const answers = { members: stable, status: { standings: [laggingMember("s1", 7)] } };
    expect((await runCli(["member", "list"], { answers })).stdout).toBe(
      "n1, catching up, http://a:1, s1, 2\nn2, member, http://b:2, s2, 2\n",
    );
    expect(JSON.parse((await runCli(["member", "list", "-w", "json"], { answers })).stdout).members).toMatchObject([
      { name: "n1", status: "member", data: "catching up" },
      { name: "n2", status: "member", data: "unheard" },
    ]);
  });

  it("member list prints a table by default on a terminal", async () => {
    const { stdout } = await runCli(["member", "list"], { answers: { members: MEMBERS }, isTTY: true });
    expect(stdout).toContain("| NAME | STATUS  |");
    expect(stdout).toMatch(/ EPOCH \|\n/);
  });

  it.each([
    [
      ["member", "add", "n4", "--peer-urls", "http://d:4"],
      "addMember",
      ["n4", "http://d:4"],
      "member n4 added, epoch 3\n",
    ],
    [["member", "remove", "n2"], "removeMember", ["n2"], "member n2 removed, epoch 3\n"],
    [
      ["member", "replace", "n2", "n5", "--peer-urls", "http://e:5"],
      "replaceMember",
      ["n2", "n5", "http://e:5"],
      "member n2 replaced by n5, epoch 3\n",
    ],
    [
      ["reconfig", "--members", "n1=http://a:1"],
      "reconfigure",
      [[{ name: "n1", peerUrl: "http://a:1" }]],
      "members are n1, epoch 3\n",
    ],
  ])(
    "%j prints progress to stderr and the result to stdout, with a 60 s timeout",
    async (argv, method, args, result) => {
      const fakeChange = (...given: unknown[]) => {
        const { onProgress } = given.at(-1) as { onProgress: (progress: typeof DONE) => void };
        onProgress({ ...DONE, phase: "CATCH_UP", keysDone: 4 });
        return DONE;
      };
      const { code, stdout, stderr, calls, connected } = await runCli([...argv, "--dry-run", "--expected-epoch", "2"], {
        answers: { [method]: fakeChange },
      });
      expect([code, calls[0]?.args.slice(0, -1), connected[0]?.timeoutMs]).toEqual([0, args, 5_000]);
      expect(calls[0]?.args.at(-1)).toMatchObject({ dryRun: true, expectedEpoch: 2, timeoutMs: 60_000 });
      expect(stdout).toContain("dry run: nothing changed");
      expect(stderr).toContain("CATCH_UP");
      const real = await runCli(argv, { answers: { [method]: DONE } });
      expect(real.stdout).toBe(result);
      const json = await runCli([...argv, "-w", "json"], { answers: { [method]: DONE } });
      expect(JSON.parse(json.stdout)).toEqual({ ...DONE, silent: [], dryRun: false });
    },
  );

  it("member add passes --allow-degraded and names the members that have not responded", async () => {
    const answers = { addMember: { ...DONE, silent: ["n4"] } };
    const argv = ["member", "add", "n4", "--peer-urls", "http://d:4", "--allow-degraded"];
    const { stdout, calls } = await runCli(argv, { answers });
    expect(calls[0]?.args.at(-1)).toMatchObject({ allowDegraded: true });
    expect(stdout).toBe("member n4 added, epoch 3; no answer yet from n4\n");
  });

  it("reconfig status reports the last result when idle, and reconfig abort lists the members", async () => {
    const idle = await runCli(["reconfig", "status"], {
      answers: { reconfigurationStatus: { inProgress: false, changes: [] } },
    });
    expect(idle).toMatchObject({ code: 0, stdout: "no change is running\n", stderr: "" });
    const lastEnd = "aborted: n4 did not answer";
    const after = await runCli(["reconfig", "status"], {
      answers: { reconfigurationStatus: { inProgress: false, changes: [], lastEnd } },
    });
    expect(after).toMatchObject({ stdout: expect.stringMatching(`^${idle.stdout}.*${lastEnd}\n$`), stderr: "" });
    const aborted = await runCli(["reconfig", "abort"], {
      answers: { abortReconfiguration: { members: MEMBERS.members, epoch: 5 } },
    });
    expect(aborted.stdout).toContain("n2, member, http://b:2, s2, 5\n");
  });
});

describe("endpoint health", () => {
  it("reports each endpoint and exits with 5 if any is unhealthy", async () => {
    const notReady = { reason: "NOT_READY", message: "cause" };
    const status = (endpoint: string) => {
      if (endpoint === "http://c:3") throw createClientError("NO_QUORUM", "not-applied", 14);
      return { health: { problems: [], ...(endpoint === "http://b:2" && { notReady }) } };
    };
    const argv = ["endpoint", "health", "--endpoints", "http://a:1,http://b:2,http://c:3"];
    const { code, stdout } = await runCli(argv, { answers: { status } });
    expect(code).toBe(5);
    expect(stdout.split("\n").map((line) => line.split(":", 2).join(":"))).toMatchObject([
      expect.stringContaining("http://a"),
      expect.stringContaining("http://b"),
      expect.stringContaining("http://c"),
      "",
    ]);
    expect(stdout).toContain("http://a:1 is healthy");
    expect(stdout).toContain("http://c:3 is unhealthy: it went NO_QUORUM [NO_QUORUM]");
  });
});
