import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../workspace.ts";
import { apiPages } from "./api.ts";
import { apiFolder, pages } from "./pages.ts";

// `npm run reference`: writes the generated pages of docs/reference.

for (const [path, render] of Object.entries(pages)) writeFileSync(join(root, path), await render());

const api = await apiPages();
rmSync(join(root, apiFolder), { recursive: true, force: true });
mkdirSync(join(root, apiFolder));
for (const [name, text] of api) writeFileSync(join(root, apiFolder, name), text);
