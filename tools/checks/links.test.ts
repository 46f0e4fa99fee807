import { describe, expect, it } from "vitest";
import { findBrokenLinks } from "./links.ts";

function checkLinks(text: string): readonly string[] {
  const pages = new Map([
    ["docs/a/page.md", `# Page\n${text}`],
    ["docs/other.md", "## The `--form` flag, again\n## Twice\n## Twice\n```sh\n# comment\n```"],
    ["pkg/README.md", "# Usage"],
  ]);
  return findBrokenLinks("docs/a/page.md", {
    exists: (path) => path === "pkg" || pages.has(path),
    read: (path) => pages.get(path),
  });
}

describe("the link check", () => {
  it.each([
    "#page",
    "../other.md",
    "../other.md#the---form-flag-again",
    "../other.md#twice-1",
    "../../pkg#usage",
    "https://example.com/missing#heading",
  ])("accepts %s", (link) => {
    expect(checkLinks(`[text](${link})`)).toEqual([]);
  });

  it.each([
    ["[text](other.md)", "missing file"],
    ["[![alt](gone.png)](../other.md)", "missing file"],
    ["[label]: gone.md", "missing file"],
    ["[`code`](#gone)", "missing heading"],
    ["[text](../other.md#comment)", "missing heading"],
    ["[text](../../pkg#gone)", "missing heading"],
  ])("reports %s", (text, problem) => {
    expect(checkLinks(text)).toEqual([expect.stringContaining(problem)]);
  });

  it("ignores links in code spans and code blocks", () => {
    expect(checkLinks("`calls[0](gone)`\n```ts\ncalls[0](gone)\n```")).toEqual([]);
  });
});
