import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../../tools/workspace.ts";

/** Concatenates the shell blocks in the README of `deploy` that are marked with this word. */
export function readmeCommands(mark: string): string {
  return readBlocks(`sh ${mark}`).join("");
}

/** Returns the only block of that README in this language that contains `excerpt`. */
export function findReadmeBlock(language: string, excerpt: string): string {
  const found = readBlocks(language).filter((block) => block.includes(excerpt));
  if (found.length !== 1) throw new Error(`the README has ${found.length} blocks of ${language} with ${excerpt}`);
  return found.join("");
}

function readBlocks(mark: string): readonly string[] {
  const text = readFileSync(join(root, "deploy/README.md"), "utf8");
  return [...text.matchAll(/^```(.*)\n([^]*?)^```$/gm)].flatMap(([, found, block = ""]) =>
    found === mark ? [block] : [],
  );
}
