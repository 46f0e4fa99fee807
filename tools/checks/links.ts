import { dirname, join } from "node:path/posix";

/** The repository's files, by relative path. `read` returns undefined for a folder or a missing file. */
export interface Files {
  readonly exists: (path: string) => boolean;
  readonly read: (path: string) => string | undefined;
}

const fencedBlock = /^ *(`{3,}).*?^ *\1/gms;
const codeSpan = /`[^`\n]*`/g;
/** The target of an inline link or image, or of a reference definition. */
const linkTarget = /(?:\]\(|^\[[^\]\n]+\]: +)([^\s)]+)/gm;
const absoluteUrl = /^[a-z][a-z+.-]*:/i;

/** The explicit anchors of a Markdown text, and those that GitHub generates for its headings. */
function anchorsOf(text: string): ReadonlySet<string> {
  const anchors = new Set<string>();
  for (const [, heading = ""] of text.replace(fencedBlock, "").matchAll(/^#{1,6} +(.+)$/gm)) {
    const slug = heading
      .replace(/\]\([^)]*\)/g, "")
      .trim()
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_ -]/gu, "")
      .replaceAll(" ", "-");
    let anchor = slug;
    for (let count = 1; anchors.has(anchor); count++) anchor = `${slug}-${count}`;
    anchors.add(anchor);
  }
  for (const [, id = ""] of text.matchAll(/<a id="([^"]+)">/g)) anchors.add(id);
  return anchors;
}

/** The relative links of a Markdown file whose path or anchor does not exist. */
export function findBrokenLinks(file: string, files: Files): readonly string[] {
  const prose = (files.read(file) ?? "").replace(fencedBlock, "").replace(codeSpan, "");
  return [...prose.matchAll(linkTarget)].flatMap(([, link = ""]) => {
    if (absoluteUrl.test(link)) return [];
    const [path = "", anchor] = link.split("#");
    const target = path === "" ? file : join(dirname(file), path);
    if (!files.exists(target)) return [`${file}: the link ${link} points to a missing file`];
    if (anchor === undefined) return [];
    // GitHub shows a folder's README under the folder's URL.
    const page = files.read(target) ?? files.read(join(target, "README.md")) ?? "";
    return anchorsOf(page).has(anchor) ? [] : [`${file}: the link ${link} points to a missing heading`];
  });
}
