import { messageOf } from "@quorate/primitives";
import { compileScenario } from "../world/index.ts";
import { searchForViolation } from "./explore.ts";
import type { Progress, SearchRequest, SearchReport } from "./result.ts";
import { labels } from "./labels.ts";

/** Executes a search request and reports the outcome. Never throws. */
export function handleSearchRequest(
  request: SearchRequest,
  nowMs: () => number,
  report: (report: SearchReport) => void,
): void {
  try {
    const result = compileScenario(request.scenario);
    if (result.kind === "problems") {
      const [first] = result.problems;
      const location =
        first === undefined ? "" : `: ${first.position.source}, line ${first.position.line}: ${first.message}`;
      report({ kind: "problem", message: `${labels.search.problems}${location}` });
      return;
    }
    const onProgress = (progress: Progress): void => report({ kind: "progress", progress });
    report({ kind: "result", result: searchForViolation(result.compiled, request.options, { nowMs, onProgress }) });
  } catch (error) {
    report({ kind: "problem", message: labels.search.died(messageOf(error)) });
  }
}
