import { globSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { declaredStability, listedSpecifiers } from "../../../tools/reference/entry-points.ts";
import { root } from "../../../tools/workspace.ts";
import { type Page, readManual } from "../../docs/pages.ts";

/** What the user documentation of a release shows. */
export interface Manual {
  readonly pages: readonly Page[];
  /** The documented exports, by import specifier. */
  readonly names: Readonly<Record<string, readonly string[]>>;
}

export function manualArchivePath(release: string): string {
  return join(import.meta.dirname, "..", release, "manual.json.gz");
}

/** Archives the examples and the documented exports of this workspace. */
export function archiveManual(release: string): void {
  const manual: Manual = { pages: readManual().filter(({ path }) => isForUsers(path)), names: documentedNames() };
  const text = JSON.stringify(manual, (_, value: unknown) =>
    value instanceof RegExp ? { source: value.source, flags: value.flags } : value,
  );
  writeFileSync(manualArchivePath(release), gzipSync(text));
}

export function readArchivedManual(release: string): Manual {
  const text = gunzipSync(readFileSync(manualArchivePath(release))).toString();
  const manual: Manual = JSON.parse(text, (key, value: RegExp) =>
    key === "prints" ? new RegExp(value.source, value.flags) : value,
  );
  return manual;
}

function isForUsers(page: string): boolean {
  return !/^(docs\/internals|apps\/(bench|demo)|packages\/(harness|primitives))\//.test(page);
}

/** The API reference documents all exports of a stable entry point. Of the others, a page or an example must show the name. */
function documentedNames(): Manual["names"] {
  const read = (path: string): string => readFileSync(join(root, path), "utf8");
  const find = (patterns: readonly string[]): string[] =>
    globSync(patterns, { cwd: root, exclude: (path) => basename(path) === "node_modules" }).filter(isForUsers);
  const pages = find(["README.md", "docs/**/*.md", "{apps,examples,packages,protos}/**/README.md"]);
  const code = [
    ...pages.flatMap((page) => read(page).match(/```[^]*?```|`[^`]+`/g) ?? []),
    ...find(["examples/**/*.ts"]).flatMap((file) => read(file).match(/^import [^;]*"@quorate\/[^;]*/gm) ?? []),
  ];
  const shown = new Set(code.join(" ").match(/\w+/g));
  const stability = declaredStability();
  const entries = listedSpecifiers().map((specifier) => {
    const report = read(`api/${specifier.replace("@quorate/", "").replaceAll("/", "-")}.md`);
    const names = [...report.matchAll(/^- `(\w+)`/gm)].map(([, name = ""]) => name);
    return [specifier, names.filter((name) => stability.get(specifier) === "stable" || shown.has(name))] as const;
  });
  return Object.fromEntries(entries);
}
