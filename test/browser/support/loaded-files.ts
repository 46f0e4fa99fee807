import { gzipSync } from "node:zlib";
import type { BrowserContext, Response } from "playwright-core";

/** A file that a page fetched, with its gzipped size. */
export interface LoadedFile {
  readonly path: string;
  readonly gzippedBytes: number;
}

/** Records the files that the pages of a context fetch. The returned function lists all files fetched so far. */
export function recordLoadedFiles(context: BrowserContext): () => Promise<readonly LoadedFile[]> {
  const responses: Response[] = [];
  context.on("response", (response) => responses.push(response));
  return () =>
    Promise.all(
      responses.map(async (response) => ({
        path: new URL(response.url()).pathname,
        gzippedBytes: gzipSync(await response.body()).length,
      })),
    );
}
