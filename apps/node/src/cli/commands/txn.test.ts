import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TxnResponse } from "@quorate/client";
import { describe, expect, it, onTestFinished } from "vitest";
import { failure, quorate } from "../fake-cluster.test-support.ts";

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

/** Standard input in pieces that end anywhere. */
const typed = (text: string): Buffer[] => [Buffer.from(text.slice(0, 7)), Buffer.from(text.slice(7))];

describe("txn", () => {
  it("asks for each part, and prints what was done as etcdctl does", async () => {
    const { code, stdout, stderr, calls } = await quorate(["txn"], {
      stdin: typed(`${lines}\nnot for the transaction\n`),
      answers: { txn: done },
    });
    expect(calls).toMatchObject([{ method: "txn", args: [request] }]);
    expect([code, stdout]).toEqual([0, 'SUCCESS\n\nOK\n\n1\n\n{"launched":false}\n']);
    expect(stderr.match(/^.*:$/gm)).toHaveLength(3);
  });

  it("takes the same lines from a file or a pipe, and a comparison that fails is a result", async () => {
    const { code, bytes, stderr, calls } = await quorate(["txn", "-"], {
      stdin: typed(lines),
      answers: { txn: other },
    });
    expect(calls[0]?.args).toEqual([request]);
    expect([code, stderr]).toEqual([0, ""]);
    expect(bytes).toEqual(Buffer.concat([Buffer.from("FAILURE\n\na\n"), Buffer.from([0xff, 0x0a])]));
  });

  it("answers a file of JSON with JSON", async () => {
    const folder = mkdtempSync(join(tmpdir(), "quorate-txn-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, "txn.json");
    writeFileSync(file, JSON.stringify(request));
    const { stdout, calls } = await quorate(["txn", file], { answers: { txn: other } });
    expect(calls[0]?.args).toEqual([request]);
    expect(JSON.parse(stdout)).toEqual({
      succeeded: false,
      results: [{ key: "a", valueBase64: "/w==", revision: "r1", version: 2 }],
    });
    await expect(quorate(["txn", file, "-w", "simple"], { answers: { txn: done } })).resolves.toMatchObject({
      stdout: expect.stringMatching(/^SUCCESS\n/),
    });
  });

  it("ends with 4 when a transition refuses", async () => {
    const refused = failure("REJECTED_BY_TRANSITION", "not-applied", 9);
    await expect(quorate(["txn", "-"], { stdin: typed(lines), answers: { txn: refused } })).resolves.toMatchObject({
      code: 4,
      stderr: expect.stringContaining("rejected the transition"),
    });
  });

  it.each([
    ["nothing", "", "is empty"],
    ["broken JSON", '{"then":[', "not valid JSON"],
    ["JSON that says a name twice", '{"then":[],"then":[]}', "twice"],
    ["a comparison that is none", 'size("a") = "1"\n\n', "invalid comparison"],
    ["an option of another store", "\nget --prefix a\n", "invalid operation"],
    ["quotes that are not right", '\nput a "\\x"\n', "quotes"],
    ["an input that is no JSON", "\nexecute m 1 t {\n", "not valid JSON"],
    ["a fourth part", "\n\n\n\nput a 1\n", "after the end of the transaction"],
    ["what is not UTF-8", Buffer.from([0x0a, 0xff]), "not valid UTF-8"],
  ])("refuses %s, and asks nobody", async (_, written, why) => {
    const { code, stderr, calls } = await quorate(["txn", "-"], { stdin: [Buffer.from(written)] });
    expect({ code, calls }).toEqual({ code: 3, calls: [] });
    expect(stderr).toContain(why);
  });

  it("refuses a file that is not there", async () => {
    await expect(quorate(["txn", "/there/is/none"])).resolves.toMatchObject({
      code: 3,
      stderr: expect.stringContaining("ENOENT"),
    });
  });
});
