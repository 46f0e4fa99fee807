import { messageOf } from "@quorate/primitives";
import type { Scenario } from "../world/index.ts";
import type { SearchOptions } from "./bounds.ts";
import type { Progress, SearchResult, SearchRequest, SearchReport } from "./result.ts";
import { labels } from "./labels.ts";

/** A search that runs in a worker. */
export interface Search {
  /** Rejected with a SearchError if the search was cancelled, or ended without a result. */
  readonly result: Promise<SearchResult>;
  /** Terminates the worker. */
  cancel(): void;
}

/** A search ended without a result. */
export class SearchError extends Error {
  override readonly name = "SearchError";
}

/** The part of a worker that a search needs. */
export interface SearchWorker extends EventTarget {
  postMessage(request: SearchRequest, transfer: Transferable[]): void;
  terminate(): void;
}

/** Searches for a violation in a dedicated worker. */
export function startSearch(
  scenario: Scenario,
  options: Partial<SearchOptions>,
  onProgress: (progress: Progress) => void,
  makeWorker: () => SearchWorker = createBrowserWorker,
): Search {
  const { promise, resolve, reject } = Promise.withResolvers<SearchResult>();
  let worker: SearchWorker;
  try {
    worker = makeWorker();
  } catch (error) {
    // The page is not allowed to start workers.
    reject(new SearchError(labels.search.died(messageOf(error))));
    return { result: promise, cancel: () => undefined };
  }
  const failSearch = (message: string): void => {
    worker.terminate();
    reject(new SearchError(message));
  };
  worker.addEventListener("message", (event) => {
    const { data } = event as MessageEvent<SearchReport>;
    if (data.kind === "progress") return onProgress(data.progress);
    if (data.kind === "problem") return failSearch(data.message);
    worker.terminate();
    resolve(data.result);
  });
  worker.addEventListener("error", (event) =>
    failSearch(labels.search.died((event as Partial<ErrorEvent>).message || labels.search.notLoaded)),
  );
  worker.addEventListener("messageerror", () => failSearch(labels.search.died(labels.search.unreadable)));
  worker.postMessage({ scenario, options }, []);
  return { result: promise, cancel: () => failSearch(labels.search.cancelled) };
}

function createBrowserWorker(): SearchWorker {
  return new Worker(new URL("./worker.ts", import.meta.url), { type: "module" });
}
