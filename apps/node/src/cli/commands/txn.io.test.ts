import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TxnResponse } from "@quorate/client";
import { describe, expect, it, onTestFinished } from "vitest";
import { createClientError, runCli } from "../fake-cluster.test-support.ts";

const lines = String.raw`value("a") = "1"
version(b) > "0"
mod("c") = "0"

put a "two \"words\""
del b
execute icbm launch-1 sign '{"general":"Lee", "n":1}'

get "a"
`;
const request = {
  compare: [
    { key: "a", value: "1", result: "EQUAL" },
    { key: "b", version: 0, result: "GREATER" },
    { key: "c", absent: true, result: "EQUAL" },
  ],
  then: [
    { put: { key: "a", value: 'two "words"' } },
    { delete: { key: "b" } },
    { execute: { machine: "icbm", id: "launch-1", transition: "sign", input: { general: "Lee", n: 1 } } },
  ],
  else: [{ get: { key: "a" } }],
};
const done: TxnResponse = {
  succeeded: true,
  results: [{ created: false }, { deleted: 1 }, { output: { launched: false } }],
};
const other: TxnResponse = {
  succeeded: false,
  results: [{ key: "a", value: Buffer.from([0xff]), revision: "r1", version: 2 }],
};

/** Splits standard input into two chunks, in the middle of a line. */
const splitIntoChunks = (text: string): Buffer[] => [Buffer.from(text.slice(0, 7)), Buffer.from(text.slice(7))];

describe("quorate txn", () => {
  it("prompts for the comparisons and both branches, and prints the results in etcdctl's format", async () => {
    const { code, stdout, stderr, calls } = await runCli(["txn"], {
      stdin: splitIntoChunks(`${lines}\nnot for the transaction\n`),
      answers: { txn: done },
    });
    expect(calls).toMatchObject([{ method: "txn", args: [request, {}] }]);
    expect([code, stdout]).toEqual([0, 'SUCCESS\n\nOK\n\n1\n\n{"launched":false}\n']);
    expect(stderr.match(/^.*:$/gm)).toHaveLength(3);
  });

  it("reads etcdctl's syntax from standard input, and exits with 0 if a comparison fails", async () => {
    const { code, bytes, stderr, calls } = await runCli(["txn", "-"], {
      stdin: splitIntoChunks(lines),
      answers: { txn: other },
    });
    expect(calls[0]?.args).toEqual([request, {}]);
    expect([code, stderr]).toEqual([0, ""]);
    expect(bytes).toEqual(Buffer.concat([Buffer.from("FAILURE\n\na\n"), Buffer.from([0xff, 0x0a])]));
  });

  it("prints JSON by default if the input file is JSON", async () => {
    const folder = mkdtempSync(join(tmpdir(), "quorate-txn-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, "txn.json");
    writeFileSync(file, JSON.stringify(request));
    const { stdout, calls } = await runCli(["txn", file], { answers: { txn: other } });
    expect(calls[0]?.args).toEqual([request, {}]);
    expect(JSON.parse(stdout)).toEqual({
      succeeded: false,
      results: [{ key: "a", valueBase64: "/w==", revision: "r1", version: 2 }],
    });
    await expect(runCli(["txn", file, "-w", "simple"], { answers: { txn: done } })).resolves.toMatchObject({
      stdout: expect.stringMatching(/^SUCCESS\n/),
    });
  });

  it("exits with 4 if a state machine rejects a transition", async () => {
    const refused = createClientError("REJECTED_BY_TRANSITION", "not-applied", 9);
    await expect(
      runCli(["txn", "-"], { stdin: splitIntoChunks(lines), answers: { txn: refused } }),
    ).resolves.toMatchObject({
      code: 4,
      stderr: expect.stringContaining("rejected the transition"),
    });
  });

  it.each([
    ["empty input", "", "is empty"],
    ["malformed JSON", '{"then":[', "not valid JSON"],
    ["JSON with a duplicate property name", '{"then":[],"then":[]}', "twice"],
    ["an unknown comparison", 'size("a") = "1"\n\n', "invalid comparison"],
    ["an unsupported etcdctl option", "\nget --prefix a\n", "invalid operation"],
    ["an invalid escape in a quoted string", '\nput a "\\x"\n', "quotes"],
    ["a transition input that is not JSON", "\nexecute m 1 t {\n", "not valid JSON"],
    ["a fourth part", "\n\n\n\nput a 1\n", "after the end of the transaction"],
    ["invalid UTF-8", Buffer.from([0x0a, 0xff]), "save it as UTF-8"],
  ])("rejects %s without sending a request", async (_, written, why) => {
    const { code, stderr, calls } = await runCli(["txn", "-"], { stdin: [Buffer.from(written)] });
    expect({ code, calls }).toEqual({ code: 3, calls: [] });
    expect(stderr).toContain(why);
  });

  it("exits with 3 if the file does not exist", async () => {
    await expect(runCli(["txn", "/there/is/none"])).resolves.toMatchObject({
      code: 3,
      stderr: expect.stringContaining("ENOENT"),
    });
  });
});
