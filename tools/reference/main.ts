import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../workspace.ts";
import { renderApiPages, renderExportLists } from "./api.ts";
import { pages, reportFolder } from "./pages.ts";

// `npm run reference`: writes the generated pages of docs/reference and the lists of exported names.

for (const [path, render] of Object.entries(pages)) writeFileSync(join(root, path), await render());

writeFolder(reportFolder, await renderExportLists());
writeFolder("docs/reference/api", await renderApiPages());

function writeFolder(folder: string, files: ReadonlyMap<string, string>): void {
  rmSync(join(root, folder), { recursive: true, force: true });
  mkdirSync(join(root, folder));
  for (const [name, text] of files) writeFileSync(join(root, folder, name), text);
}
