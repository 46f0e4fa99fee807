import { readFileSync } from "node:fs";
import { join } from "node:path";
import { placementTuning } from "@quorate/replica";
import { expect, it } from "vitest";
import { root } from "../../tools/workspace.ts";

const read = (path: string): string => readFileSync(join(root, path), "utf8");
const parseNumber = (text = ""): number => Number(text.replaceAll(/[,_]/g, ""));

it("tuning.md lists every placement constant with its value", () => {
  const rows = read("docs/internals/tuning.md").matchAll(/^\| `(\w+)` +\| ([\d,.]+) +\|/gm);
  const listed = Object.fromEntries([...rows].map(([, name = "", value]) => [name, parseNumber(value)] as const));
  const ownerHintTtlMs = parseNumber(/ownerHintTtlMs = ([\d_]+);/.exec(read("packages/client/src/limits.ts"))?.[1]);
  expect(listed).toEqual({ ...placementTuning, ownerHintTtlMs });
});
