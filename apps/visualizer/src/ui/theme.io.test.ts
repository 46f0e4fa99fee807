import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

const css = readFileSync(new URL("./theme.css", import.meta.url), "utf8");

/** The declarations of a selector's rule, one per line. */
function declarationsOf(selector: string): readonly string[] {
  const [, rest = ""] = css.split(`${selector} {`);
  const [body = ""] = rest.split("}");
  return body
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "");
}

it("the stylesheet has the same declarations for the explicit dark theme and the system's dark preference", () => {
  const chosen = declarationsOf(':root[data-theme="dark"]');
  expect(chosen.length).toBeGreaterThan(20);
  expect(declarationsOf(':root:not([data-theme="light"])')).toStrictEqual(chosen);
});
