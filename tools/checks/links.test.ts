import { describe, expect, it } from "vitest";
import { linkProblems } from "./links.ts";

function problemsOf(text: string): readonly string[] {
  const pages = new Map([
    ["docs/a/page.md", `# Page\n${text}`],
    ["docs/other.md", "## The `--form` flag, again\n## Twice\n## Twice\n```sh\n# comment\n```"],
    ["pkg/README.md", "# Usage"],
  ]);
  return linkProblems("docs/a/page.md", {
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
    expect(problemsOf(`[text](${link})`)).toEqual([]);
  });

  it.each([
    ["[text](other.md)", "missing file"],
    ["[![alt](gone.png)](../other.md)", "missing file"],
    ["[label]: gone.md", "missing file"],
    ["[`code`](#gone)", "missing heading"],
    ["[text](../other.md#comment)", "missing heading"],
    ["[text](../../pkg#gone)", "missing heading"],
  ])("reports %s", (text, problem) => {
    expect(problemsOf(text)).toEqual([expect.stringContaining(problem)]);
  });

  it("ignores links in code spans and code blocks", () => {
    expect(problemsOf("`calls[0](gone)`\n```ts\ncalls[0](gone)\n```")).toEqual([]);
  });
});
