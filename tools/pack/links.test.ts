import { describe, expect, it } from "vitest";
import { detachLinks } from "./links.ts";

const detach = (text: string): string => detachLinks(text, "packages/log", (path) => path === "src/index.ts");

describe("detachLinks", () => {
  it.each([
    ["See [the rules](../../docs/rules.md#r0).", "See the rules (`docs/rules.md`)."],
    ["[`string[]`](../client)", "`string[]` (`packages/client`)"],
    ["[`examples/shop`](../../examples/shop)", "`examples/shop`"],
    ["[![A lesson](lesson.png)](../../apps/visualizer)", "A lesson (`apps/visualizer`)"],
  ])("rewrites %s", (text, expected) => {
    expect(detach(`${text}\n`)).toBe(`${expected}\n\nPaths in parentheses name files in the repository of quorate.\n`);
  });

  it.each([
    "[a heading](#usage)",
    "[a shipped file](src/index.ts)",
    "[a paper](https://example.com/paper#1)",
    "`handlers[name](input)`",
    "```ts\nhandlers[name](input);\n```",
  ])("keeps %s", (text) => {
    expect(detach(text)).toBe(text);
  });
});
