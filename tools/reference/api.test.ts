import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { root } from "../workspace.ts";
import { renderApiPages, renderExportLists } from "./api.ts";
import { declaredStability, entryPoints } from "./entry-points.ts";
import { reportFolder } from "./pages.ts";

describe("the public API", () => {
  it("consists of entry points that exist", () => {
    expect(declaredStability().get("@quorate/client")).toBe("stable");
    expect([...entryPoints().values()]).toEqual(expect.arrayContaining([...declaredStability().keys()]));
  });

  it("matches the committed lists of exported names", async () => {
    const folder = join(root, reportFolder);
    const committed = new Map(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), "utf8")]));
    expect(await renderExportLists(), "run `npm run reference`").toEqual(committed);
  });

  it("has an API reference for the stable entry points only", async () => {
    const names = [...(await renderApiPages()).keys()];
    expect(names).toContain("@quorate.client.md");
    expect(names).not.toContain("@quorate.replica.md");
  });
});
