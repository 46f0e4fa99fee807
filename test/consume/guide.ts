import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { root } from "../../tools/workspace.ts";
import { readPages } from "../docs/blocks.ts";

/** A user's PATH, which lacks the tools of this workspace. */
export const systemPath = (process.env["PATH"] ?? "").split(delimiter).filter((path) => !path.startsWith(root));
/** Only the global installation builds from scratch. The others would repeat the same build. */
export const buildCache = { TURBO_CACHE_DIR: join(root, ".turbo/cache") };

/** The block of a page that contains `excerpt`, with this clone as the Git URL. */
export function documentedCommands(excerpt: string, page = "docs/getting-started/installation.md"): string {
  const blocks = readPages().get(page);
  const block = blocks?.find(({ code }) => code.includes(excerpt));
  if (block === undefined) throw new Error(`${page} has no block with ${excerpt}`);
  return block.code.replace("file://$PWD", pathToFileURL(root).href);
}
