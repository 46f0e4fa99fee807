import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { hangMs } from "@quorate/harness/wait";
import { runCommand } from "@quorate/harness";
import { expect, it } from "vitest";
import { createTestNodes } from "../../../embedded/cluster.test-support.ts";

const main = fileURLToPath(new URL("../../../main.ts", import.meta.url));
/** Slightly less than the longest record. Anything that takes quadratic time at this size exceeds the timeout. */
const size = 16 * 1024 ** 2 - 1_000;

const repeatToLength = (text: string, length = size): string => text.repeat(Math.floor(length / text.length));

it.each<[string, () => string, RegExp]>([
  ["an object with many arrays", () => `{${repeatToLength('"a":[],')}"b":0}`, /line 1: .*more than 10000 values/],
  [
    "arrays after a long string",
    () => `{"a":"${repeatToLength("x", size - 40_000)}"${',"b":[]'.repeat(4_900)}}`,
    /field "a"/,
  ],
  ["an entry with many objects", () => `[{"key":[${repeatToLength("{},")}0]}]`, /entry 1: .*more than 10000 values/],
  [
    "deep nesting",
    () => `{"key":${repeatToLength("[", size / 2)}${repeatToLength("]", size / 2)}}`,
    /more than 10000 values/,
  ],
  ["a long number", () => `[{"key":"a","flags":${repeatToLength("7")}}]`, /"flags" must be a 64-bit integer/],
  ["a long binary key", () => `{"kvs":[{"key":"${repeatToLength("////")}"}]}`, /must be 1 to 1024 bytes/],
  [
    "many line breaks in base64",
    () => `{"key":"a","valueBase64":"${repeatToLength("A\\n")}?"}`,
    /must be standard base64/,
  ],
  [
    "several of the longest records",
    () => `${`{"key":"a","value":"${repeatToLength("€")}"}\n`.repeat(3)}?`,
    /line 4: /,
  ],
])("quorate import rejects %s without exceeding a heap of 128 MB", async (name, inputOf, message) => {
  const nodes = createTestNodes();
  const [{ url }, file] = [await nodes.start("n1"), nodes.directoryOf("keys.json")];
  writeFileSync(file, inputOf());
  const node = ["--conditions=@quorate/source", "--max-old-space-size=128", main];
  const flags = ["--endpoints", url, "--escape-keys", ...(name.startsWith("several") ? ["--skip-invalid"] : [])];
  const { code, stderr } = await runCommand(process.execPath, [...node, "import", file, ...flags], {
    timeoutMs: 2 * hangMs,
  });
  expect([code, stderr]).toEqual([3, expect.stringMatching(message)]);
});
