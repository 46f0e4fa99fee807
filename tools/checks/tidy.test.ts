import { describe, expect, it } from "vitest";
import { findForbiddenPatterns, checkManifest, findMissingPaths, checkReferences, findUnlistedLayers } from "./tidy.ts";

const manifest = { name: "@quorate/a", version: "1.0.0", license: "Apache-2.0" };

describe("the repository hygiene check", () => {
  it("reports forbidden patterns with their file and line", () => {
    const mark = ["TO", "DO"].join("");
    expect(findForbiddenPatterns("a.ts", `fine\n// ${mark}: later`)).toEqual([
      `a.ts:2: // ${mark}: later: resolve it or file an issue`,
    ]);
    expect(findForbiddenPatterns("a.ts", ["it", "only(1)"].join("."))).toHaveLength(1);
    expect(findForbiddenPatterns("a.ts", ["a", "localeCompare(b)"].join("."))).toHaveLength(1);
    expect(findForbiddenPatterns("a.ts", "todos(); framework/home/x")).toEqual([]);
  });

  it("reports source paths in the docs that do not exist", () => {
    const text = "decided in `packages/a/src/b.ts`, as `tools/c.ts` says; `npm test`";
    expect(findMissingPaths("docs/d.md", text, (path) => path === "tools/c.ts")).toEqual([
      "docs/d.md: packages/a/src/b.ts does not exist",
    ]);
  });

  it("reports a source folder that is missing from the layers of its package", () => {
    const inSource = ["index.ts", "api/deep/a.ts", "new/a.ts", "new/b.ts", "fakes/a.test-support.ts"];
    const files = [...inSource.map((file) => `packages/a/src/${file}`), "packages/ab/src/other/a.ts"];
    expect(findUnlistedLayers({ path: "packages/a", layers: ["api"] }, files)).toEqual([
      "packages/a/src/new: add the folder to the package's layers in tools/layout.ts",
    ]);
    expect(findUnlistedLayers({ path: "packages/a" }, files)).toEqual([]);
  });

  it("requires the shared version, the license and catalog dependencies in every manifest", () => {
    expect(checkManifest({ path: "packages/a", manifest }, "1.0.0")).toEqual([]);
    expect(checkManifest({ path: "packages/a", manifest }, "1.0.1")).toHaveLength(1);
    expect(checkManifest({ path: "packages/a", manifest: { ...manifest, license: "MIT" } }, "1.0.0")).toHaveLength(1);
    const dependencies = { "@quorate/b": "^1.0.0", zod: "^4", level: "catalog:" };
    expect(checkManifest({ path: "packages/a", manifest: { ...manifest, dependencies } }, "1.0.0")).toHaveLength(2);
  });

  it("requires the references of a tsconfig to match the package's dependencies", () => {
    const synod = { path: "packages/synod", manifest: { ...manifest, name: "@quorate/synod" } };
    const primitives = { path: "packages/primitives", manifest: { ...manifest, name: "@quorate/primitives" } };
    const dependencies = { "@quorate/primitives": "workspace:*", "@quorate/synod": "workspace:*" };
    const membership = { path: "packages/membership", manifest: { ...manifest, dependencies } };
    expect(checkReferences(membership, [primitives, synod, membership])).toEqual([]);
    expect(checkReferences({ ...membership, manifest }, [primitives, synod, membership])).toHaveLength(1);
  });
});
