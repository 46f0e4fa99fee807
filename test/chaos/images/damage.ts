import { readFile, rm, writeFile } from "node:fs/promises";
import type { Random } from "../random.ts";

export const damageKinds = ["flip", "truncate", "zero", "delete"] as const;

const zeroedBytesMax = 4_096;

/** Corrupts a file at a random position, and resolves with a description of the damage. */
export async function damageFile(kind: (typeof damageKinds)[number], path: string, random: Random): Promise<object> {
  const bytes = await readFile(path);
  const at = random.below(bytes.length);
  const bit = kind === "flip" ? random.below(8) : undefined;
  const length = kind === "zero" ? 1 + random.below(zeroedBytesMax) : undefined;
  if (bit !== undefined) bytes[at] = (bytes[at] ?? 0) ^ (1 << bit);
  if (length !== undefined) bytes.subarray(at, at + length).fill(0);
  if (kind === "delete") await rm(path);
  else await writeFile(path, kind === "truncate" ? bytes.subarray(0, at) : bytes);
  return { kind, at, bit, length };
}
