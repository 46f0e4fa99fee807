import { expect, it } from "vitest";
import { decodeStamp, encodeStamp } from "./code-stamp.ts";

const [sender, receiver] = [
  { fingerprint: "abc", version: 3 },
  { fingerprint: "def", version: 5 },
];

it("the code identifier of pending work encodes and decodes its versions regardless of the loaded code", () => {
  expect([encodeStamp(sender), encodeStamp(sender, 1)]).toEqual(["abc@3", "abc@3/1"]);
  expect(decodeStamp("abc@2/4", sender, receiver)).toEqual({ fingerprint: "abc", version: 2, inputVersion: 4 });
  expect(decodeStamp("abc@1", sender)).toEqual({ fingerprint: "abc", version: 1, inputVersion: 1 });
});

it("a code identifier without a version decodes as the current version only if its fingerprint matches", () => {
  expect(decodeStamp("abc", sender, receiver)).toMatchObject({ version: 3, inputVersion: 5 });
  for (const code of ["other", "abc@x", undefined]) {
    expect(decodeStamp(code, sender, receiver)).toMatchObject({ version: 1, inputVersion: 1 });
  }
});
