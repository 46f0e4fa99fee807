import type { SearchRequest } from "./result.ts";
import { handleSearchRequest } from "./serve.ts";

// The entry point of the search worker, which keeps the page responsive during a search.
self.addEventListener("message", ({ data }: MessageEvent<SearchRequest>) =>
  handleSearchRequest(
    data,
    () => performance.now(),
    (report) => self.postMessage(report, { transfer: [] }),
  ),
);
