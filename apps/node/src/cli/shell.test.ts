import { expect, it } from "vitest";
import { createClientError, runCli } from "./fake-cluster.test-support.ts";

const text = "a\u001b[2J\u009b\u007f\r\u202e";
const escaped = String.raw`a\u001b[2J\u009b\u007f\r\u202e`;
const entry = { key: text, id: text, value: Buffer.from(text), state: text, revision: "r", version: 1 };
const answers = {
  get: entry,
  list: [entry],
  listKeys: [text],
  describe: { ...entry, alarms: [], messages: [], effects: [] },
  execute: { ...entry, output: text },
  instances: [{ machine: "m", id: text }],
  put: createClientError("INVALID_ARGUMENT", "not-applied", 3, text),
};
const keyCommands = ["get k", "get --prefix k", "get --prefix k --keys-only"];
const otherCommands = ["state m", "state m i", "execute m i t", "instances list paused", "put k v"];

it.each([...keyCommands, ...otherCommands])("%j prints no control characters in any format", async (command) => {
  for (const format of ["simple", "table", "json"]) {
    for (const isTTY of format === "simple" && keyCommands.includes(command) ? [true] : [true, false]) {
      const { stdout, stderr } = await runCli([...command.split(" "), "-w", format], { answers, isTTY });
      expect(stdout + stderr).toContain(escaped);
      expect(stdout + stderr).toMatch(/^[\n -~]*$/);
    }
  }
});

it("redirected keys and values are exact, and JSON keeps its value", async () => {
  expect((await runCli(["get", "--prefix", "k"], { answers })).stdout).toBe(`${text}\n${text}\n`);
  expect(JSON.parse((await runCli(["state", "m", "i"], { answers })).stdout)).toBe(text);
});

it("a line feed in an ID cannot forge another instance", async () => {
  const list = [{ id: "a\n0\nb", state: 1 }];
  expect((await runCli(["state", "m"], { answers: { list } })).stdout).toBe("a\\n0\\nb\n1\n");
});
