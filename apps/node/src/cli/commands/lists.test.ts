import { QuorateError } from "@quorate/client";
import { describe, expect, it } from "vitest";
import { runCli } from "../fake-cluster.test-support.ts";

const register = { revision: "r1", version: 1 };
const entries = [
  { key: "a/1", value: Buffer.from("one"), ...register },
  { key: "a/2", value: Buffer.from([0xff]), ...register },
];
const answers = { list: entries, listKeys: entries.map(({ key }) => key) };

describe("get --prefix", () => {
  it("prints keys with values, only keys with --keys-only, or the count with --count-only", async () => {
    const all = await runCli(["get", "--prefix", "a/"], { answers });
    expect(all.bytes).toEqual(Buffer.concat([Buffer.from("a/1\none\na/2\n"), Buffer.from([0xff, 0x0a])]));
    expect(all.calls[0]?.args).toMatchObject([{ prefix: "a/" }]);
    await expect(runCli(["get", "--prefix", "a/", "--keys-only"], { answers })).resolves.toMatchObject({
      stdout: "a/1\na/2\n",
    });
    await expect(runCli(["get", "--prefix", "", "--count-only"], { answers })).resolves.toMatchObject({
      stdout: "2\n",
    });
  });

  it("prints one JSON document, with an empty array if no key matches", async () => {
    const { stdout } = await runCli(["get", "--prefix", "a/", "-w", "json"], { answers });
    expect(JSON.parse(stdout)).toEqual({
      entries: [
        { key: "a/1", value: "one", ...register },
        { key: "a/2", valueBase64: "/w==", ...register },
      ],
    });
    const none = await runCli(["get", "--prefix", "a/", "--keys-only", "-w", "json"], { answers: { listKeys: [] } });
    expect(JSON.parse(none.stdout)).toEqual({ entries: [] });
  });

  it("prints one value per line with --print-value-only, also for several named keys", async () => {
    const listed = await runCli(["get", "--prefix", "a/", "--print-value-only"], { answers });
    expect(listed.bytes).toEqual(Buffer.from([...Buffer.from("one\n"), 0xff, 0x0a]));
    const snapshot = [
      { value: Buffer.from("one"), ...register },
      { value: Buffer.from("two\n"), ...register },
    ];
    const some = await runCli(["get", "a", "b", "--print-value-only"], { answers: { snapshot } });
    expect(some.stdout).toBe("one\ntwo\n\n");
  });

  it("passes --order descend and --snapshot to the client", async () => {
    const { calls } = await runCli(["get", "--prefix", "a/", "--order", "DESCEND", "--snapshot"], { answers });
    expect(calls[0]?.args).toMatchObject([{ prefix: "a/", reverse: true, snapshot: true }]);
  });

  it.each([
    [[], undefined],
    [["--no-snapshot"], false],
  ])("with %j passes snapshot: %s to the client", async (flags, snapshot) => {
    const { calls } = await runCli(["get", "--prefix", "a/", ...flags], { answers });
    expect(calls[0]?.args).toMatchObject([{ snapshot }]);
  });

  it.each([
    [["get"], "--prefix"],
    [["get", "a", "--prefix", "a"], "cannot be used together"],
    [["get", "a", "--count-only"], "requires --prefix"],
    [["get", "--prefix", "a", "--limit", "0"], "positive integer"],
    [["get", "--prefix", "a", "--limit", "2", "--snapshot"], "with --limit"],
    [["get", "a", "b", "--order", "descend"], "requires --prefix"],
    [["get", "--prefix", "a", "--order", "up"], "ascend or descend"],
    [["get", "--prefix", "a", "--keys-only", "--count-only"], "--count-only"],
    [["get", "--prefix", "a", "--keys-only", "--print-value-only"], "--print-value-only"],
    [["get", "--prefix", "a", "--count-only", "--print-value-only"], "--print-value-only"],
    [["get", "", "--prefix", "--keys-only"], "--prefix=--keys-only"],
    [["get", "--prefix", "-w", "json"], "--prefix=-w"],
    [["del", "--prefix", "--timeout"], "--prefix=--timeout"],
    [["watch", "--prefix", "--machine"], "--prefix=--machine"],
    [["del", "--prefix", ""], "--yes"],
    [["del", "--prefix", "a", "--if-revision", "r"], "--if-revision"],
  ])("rejects %o as a usage error without sending a request", async (argv, why) => {
    const { code, stderr, calls } = await runCli(argv, { answers });
    expect({ code, calls }).toEqual({ code: 64, calls: [] });
    expect(stderr).toContain(why);
  });
});

describe("a prefix that looks like a flag", () => {
  it.each([["--prefix=--keys-only"], ["--prefix", "-a"]])("is accepted when written as %s %s", async (...words) => {
    const { code, calls } = await runCli(["get", ...words], { answers });
    expect([code, calls[0]?.args]).toMatchObject([0, [{ prefix: expect.stringMatching(/^-/) }]]);
  });
});

describe("get of several keys", () => {
  const snapshot = [{ value: Buffer.from("one"), ...register }, undefined];

  it("prints the existing keys from one snapshot, and exits with 4 if any is missing", async () => {
    const { stdout, code, calls } = await runCli(["get", "a/1", "a/2"], { answers: { snapshot } });
    expect([stdout, code, calls[0]?.args[0]]).toEqual(["a/1\none\n", 4, ["a/1", "a/2"]]);
    const json = await runCli(["get", "a/1", "a/2", "-w", "json"], { answers: { snapshot } });
    expect(JSON.parse(json.stdout)).toEqual({ entries: [{ key: "a/1", value: "one", ...register }] });
  });

  it("suggests requesting fewer keys if the response is too large", async () => {
    const facts = { reason: "VALUE_TOO_LARGE", outcome: "not-applied", retryable: false, code: 3 } as const;
    const snapshot = new QuorateError("these keys hold more than is answered at once", facts);
    const { code, stderr } = await runCli(["get", "a/1", "a/2"], { answers: { snapshot } });
    expect([code, stderr]).toEqual([3, expect.stringContaining("fewer keys")]);
  });
});

describe("quorate state without an instance ID", () => {
  const states = [
    { id: "a", state: { count: 1 }, ...register },
    { id: "b", state: [2], ...register },
  ];

  it("lists all instances as text, JSON or a table, or counts them with --count-only", async () => {
    const all = await runCli(["state", "tally", "--prefix", "x"], { answers: { list: states } });
    expect(all.stdout).toBe('a\n{"count":1}\nb\n[2]\n');
    expect(all.calls[0]?.args).toMatchObject(["tally", { prefix: "x" }]);
    const document = await runCli(["state", "tally", "-w", "json"], { answers: { list: states } });
    expect(JSON.parse(document.stdout)).toEqual({ machines: states });
    const table = await runCli(["state", "tally", "-w", "table"], { answers: { list: states } });
    expect(table.stdout).toContain("| b  | [2]         | r1       | 1       |");
    const count = await runCli(["state", "tally", "--count-only"], { answers: { list: states } });
    expect(count.stdout).toBe("2\n");
  });

  it.each([
    [["state", "tally", "--delete"], "requires an instance ID"],
    [["state", "tally", "--if-revision", "r"], "requires --delete"],
    [["state", "tally", "a", "--limit", "1"], "with an instance ID"],
    [["state", "tally", "--snapshot", "--limit", "1"], "--limit"],
    [["state"], "machine"],
  ])("rejects %o as a usage error without sending a request", async (argv, why) => {
    const { code, stderr, calls } = await runCli(argv, { answers: { list: states } });
    expect({ code, calls }).toEqual({ code: 64, calls: [] });
    expect(stderr).toContain(why);
  });
});
