import { fileURLToPath } from "node:url";

/** The directory of the built static files, with `index.html` as the entry point. */
export const pageFolder: string = fileURLToPath(new URL("../dist/web", import.meta.url));
