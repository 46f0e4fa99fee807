import { describe, expect, it } from "vitest";
import { createClientError, runCli } from "../fake-cluster.test-support.ts";

const names = ["n1", "n2", "n3"];
const members = names.map((name) => ({ name, storeId: `s-${name}`, peerUrl: `http://${name}:1` }));
const argv = ["--endpoints", "http://n1:1", "explain"];

const register = {
  kind: "value",
  promised: "3.8.p1",
  accepted: "3.7.p1",
  bytes: 40,
  revision: "3.7.p1.0",
  version: 2,
  value: undefined,
  lease: "l1",
  hold: undefined,
  note: undefined,
  alarms: [],
  collection: undefined,
};

/** A fake `client.inspect` for a cluster in which n3 is down. */
function fakeInspect(endpoint: string, _what: unknown, { withValue }: { withValue: boolean }): object {
  const name = names.find((each) => endpoint === `http://${each}:1`);
  if (name === undefined || name === "n3") throw createClientError("UNREACHABLE", "not-applied", 14);
  const value = withValue ? Buffer.from(name === "n1" ? "grüße\n" : [0xff]) : undefined;
  const identity = { clusterId: "c", member: name, epoch: 3, storeId: `s-${name}`, stage: "member" };
  return {
    ...identity,
    process: name.replace("n", "p"),
    joint: false,
    members,
    joining: [],
    register: { ...register, value },
  };
}

describe("quorate explain", () => {
  it("queries every member in the configuration and reports those that do not respond", async () => {
    const { code, stdout, calls } = await runCli([...argv, "k"], { answers: { inspect: fakeInspect } });
    expect(code).toBe(0);
    expect(calls.map(({ args: [endpoint] }) => endpoint)).toEqual(["http://n1:1", "http://n2:1", "http://n3:1"]);
    expect(stdout.split("\n")).toEqual([
      'key "k": 3 members, epoch 3',
      "n1, 3.8 n1, 3.7 n1, value, 2, chosen",
      "n2, 3.8 n1, 3.7 n1, value, 2, chosen",
      "n3, ?, ?, ?, ?, silent",
      "n3 did not respond: it went UNREACHABLE [UNREACHABLE]",
      "accepted by a quorum: 3.7 n1, by n1, n2",
      "the key is attached to lease l1",
      expect.stringMatching(/^next: the next read returns version 2/),
      "",
    ]);
  });

  it("shows values only with --show-values, and losslessly in JSON", async () => {
    const silent = await runCli([...argv, "k", "-w", "json"], { answers: { inspect: fakeInspect } });
    expect(silent.stdout).not.toMatch(/"value(Base64)?":/);
    const { stdout } = await runCli([...argv, "k", "-w", "json", "--show-values"], {
      answers: { inspect: fakeInspect },
    });
    const document = JSON.parse(stdout);
    expect(document).toMatchObject({ key: "k", epoch: 3, chosen: { ballot: "3.7.p1", members: ["n1", "n2"] } });
    expect(document.members).toMatchObject([
      { name: "n1", standing: "chosen", register: { value: "grüße\n", accepted: "3.7.p1" } },
      { name: "n2", register: { valueBase64: "/w==" } },
      { name: "n3", standing: "silent", error: "it went UNREACHABLE [UNREACHABLE]" },
    ]);
  });

  it("escapes control characters in keys and values so that table rows stay aligned", async () => {
    const { stdout } = await runCli([...argv, "a\nb\u001b[1m", "--show-values", "-w", "table"], {
      answers: { inspect: fakeInspect },
    });
    expect(stdout).toContain('key "a\\nb\\u001b[1m": 3 members');
    expect(stdout).toContain('"grüße\\n"');
    const widths = stdout
      .split("\n")
      .filter((line) => /^[+|]/.test(line))
      .map((line) => line.length);
    expect(new Set(widths).size).toBe(1);
  });

  it("treats two arguments as a state machine name and an instance ID", async () => {
    const { stdout, calls } = await runCli([...argv, "icbm", "launch-1"], { answers: { inspect: fakeInspect } });
    expect(calls[0]?.args[1]).toEqual({ machine: "icbm", id: "launch-1" });
    expect(stdout).toMatch(/^machine "icbm", id "launch-1": 3 members/);
  });

  it("exits with 2 and UNREACHABLE if no node responds", async () => {
    const { code, stdout, stderr } = await runCli(["--endpoints", "http://n9:1", "explain", "k"], {
      answers: { inspect: fakeInspect },
    });
    expect([code, stdout]).toEqual([2, ""]);
    expect(stderr).toContain("UNREACHABLE");
  });
});
