import { describe, expect, it } from "vitest";
import { runCli } from "../fake-cluster.test-support.ts";
import { findMisspelledVariable } from "../misspelled-variables.ts";

const register = { revision: "r1", version: 1 };
const put = { type: "put", key: "a/1", value: Buffer.from("one"), ...register };
const answers = {
  watch: [put, { type: "synced" }, { ...put, key: "a/2", value: Buffer.from([0xff]) }, { type: "delete", key: "a/1" }],
};

describe("quorate watch", () => {
  it("prints the event type, key and value in etcdctl's format", async () => {
    const { bytes, calls } = await runCli(["watch", "--prefix", "a/"], { answers });
    expect(bytes).toEqual(
      Buffer.concat([Buffer.from("PUT\na/1\none\nPUT\na/2\n"), Buffer.from([0xff]), Buffer.from("\nDELETE\na/1\n\n")]),
    );
    expect(calls).toEqual([{ method: "watch", args: [{ prefix: "a/" }] }]);
  });

  it("prints one JSON event per line with -w json", async () => {
    const { stdout } = await runCli(["watch", "a/1", "-w", "json"], { answers });
    const lines = stdout.trimEnd().split("\n");
    expect(lines.map((line) => JSON.parse(line) as unknown)).toEqual([
      { type: "put", key: "a/1", value: "one", ...register },
      { type: "synced" },
      { type: "put", key: "a/2", valueBase64: "/w==", ...register },
      { type: "delete", key: "a/1" },
    ]);
  });

  it("prints one row per event with -w table", async () => {
    const { stdout } = await runCli(["watch", "a/1", "-w", "table"], { answers });
    expect(stdout.split("\n").map((line) => line.split(/ +/))).toEqual([
      ["EVENT", "KEY", "VALUE", "REVISION"],
      ["PUT", "a/1", "one", "r1"],
      ["PUT", "a/2", "/w==", "r1"],
      ["DELETE", "a/1"],
      [""],
    ]);
  });

  it("prints the states of state machine instances with --machine", async () => {
    const state = { type: "put", id: "o1", state: { count: 1 }, ...register };
    const { stdout, calls } = await runCli(["watch", "--machine", "orders", "o1"], { answers: { watch: [state] } });
    expect(stdout).toBe('PUT\no1\n{"count":1}\n');
    expect(calls[0]?.args).toEqual([{ machine: "orders", id: "o1", prefix: undefined }]);
  });

  it("runs a command for each event with the event in its environment, and stops at the first failure", async () => {
    const given = { answers: { watch: answers.watch.with(2, { ...put, key: "a/2", value: Buffer.from("二") }) } };
    const well = await runCli(["watch", "--prefix", "a/", "--", "./reload", "--now"], given);
    expect(well).toMatchObject({ code: 0, stdout: "" });
    const runs = well.calls.filter(({ method }) => method === "./reload --now");
    const eventVariables = (type: string, key: string, value: string, revision: string) => ({
      QUORATE_WATCH_EVENT_TYPE: type,
      QUORATE_WATCH_KEY: key,
      QUORATE_WATCH_VALUE: value,
      QUORATE_WATCH_REVISION: revision,
    });
    expect(runs.map(({ args }) => args)).toEqual([
      [eventVariables("PUT", "a/1", "one", "r1"), "one"],
      [eventVariables("PUT", "a/2", "二", "r1"), "二"],
      [eventVariables("DELETE", "a/1", "", ""), ""],
    ]);
    // The watch command may run quorate itself, which must not report these variables as misspelled.
    expect(findMisspelledVariable(eventVariables("PUT", "a/1", "one", "r1"))).toBeUndefined();
    const failed = await runCli(["watch", "a", "--", "false"], { answers, ends: () => "exited with code 1" });
    expect(failed).toMatchObject({ code: 1, stderr: expect.stringMatching(/a\/1, false exited with code 1/) });
    expect(failed.calls).toHaveLength(2);
  });

  it("passes a value of 110 kB in the environment", async () => {
    const value = "x".repeat(110_000);
    const { calls } = await runCli(["watch", "a", "--", "cat"], {
      answers: { watch: [{ ...put, value: Buffer.from(value) }] },
    });
    expect(calls[1]?.args).toMatchObject([{ QUORATE_WATCH_VALUE: value }, value]);
  });

  it.each([
    ["is too large", Buffer.from("字".repeat(50_000))],
    ["has a NUL character", Buffer.from("a\0b")],
    ["is not UTF-8", Buffer.of(0xff)],
  ])("runs a command for a value that %s only with --stdin-only", async (_, value) => {
    const given = { answers: { watch: [{ ...put, value }] } };
    const refused = await runCli(["watch", "a", "--", "cat"], given);
    expect(refused).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("--stdin-only"),
      calls: [{ method: "watch" }],
    });
    const { code, calls } = await runCli(["watch", "a", "--stdin-only", "--", "cat"], given);
    expect([code, calls[1]?.args]).toMatchObject([0, [{ QUORATE_WATCH_VALUE: undefined }, value.toString()]]);
  });

  it.each([
    [["watch"], "--prefix"],
    [["watch", "--", "true"], "--prefix"],
    [["watch", "a", "true"], "after --"],
    [["watch", "a", "--prefix", "a"], "cannot be used together"],
  ])("rejects %o as a usage error without sending a request", async (argv, why) => {
    const { code, stderr, calls } = await runCli(argv, { answers });
    expect({ code, calls }).toEqual({ code: 64, calls: [] });
    expect(stderr).toContain(why);
  });
});
