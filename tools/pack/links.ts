import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path/posix";

// An installed package lacks the manual, and the project has no public address to link to.

const fencedBlock = /^ *(?<fence>`{3,}).*?^ *\k<fence>/;
const inlineLink = /(?<bang>!?)\[(?<label>(?:`[^`\n]*`|[^[\]`])*)\]\((?<path>[^\s)#:]+)(?:#[^\s)]*)?\)/;
const codeSpan = /`[^`\n]*`/;
const codeOrLink = new RegExp([fencedBlock, inlineLink, codeSpan].map(({ source }) => source).join("|"), "gms");

const pathsNote = "\nPaths in parentheses name files in the repository of quorate.\n";

/**
 * Replaces each relative link of a Markdown text whose target is not shipped with the target's path in the repository.
 * `folder` is the text's own folder there. Such an image leaves only its description.
 */
export function detachLinks(text: string, folder: string, isShipped: (path: string) => boolean): string {
  const detach = (markdown: string): string =>
    markdown.replaceAll(codeOrLink, (whole, ...rest) => {
      const { bang, label = "", path } = rest.at(-1) as Partial<Record<string, string>>;
      if (path === undefined || isShipped(path)) return whole;
      const target = `\`${join(folder, path)}\``;
      return bang === "!" || label === target ? label : `${label} (${target})`;
    });
  // The second pass reaches a link around an image.
  const detached = detach(detach(text));
  return detached === text ? text : detached + pathsNote;
}

/** Applies {@link detachLinks} to the pages of an unpacked package, whose folder in the repository is `origin`. */
export function detachPackage(unpacked: string, origin: string): void {
  for (const page of globSync("**/*.md", { cwd: unpacked })) {
    const isShipped = (path: string): boolean => {
      const target = join(dirname(page), path);
      return !target.startsWith("..") && existsSync(join(unpacked, target));
    };
    const file = join(unpacked, page);
    writeFileSync(file, detachLinks(readFileSync(file, "utf8"), join(origin, dirname(page)), isShipped));
  }
}
