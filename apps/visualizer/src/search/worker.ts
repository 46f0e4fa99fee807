import type { SearchOrder } from "./protocol.ts";
import { serve } from "./serve.ts";

// The entry point of the search worker, which keeps the page responsive during a search.
self.addEventListener("message", ({ data }: MessageEvent<SearchOrder>) =>
  serve(
    data,
    () => performance.now(),
    (report) => self.postMessage(report, { transfer: [] }),
  ),
);
