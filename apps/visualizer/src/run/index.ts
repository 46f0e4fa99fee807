export { ImpossibleMomentError, RunLinkError, RunTooLongError } from "./errors.ts";
export { ReplayCache } from "./replay-cache.ts";
export { decodeRun, encodeRun, serializeRun } from "./link.ts";
export { type RunDiagram, rowAt, buildDiagram } from "./space-time.ts";
export { currentBranch, listBranches, appendAction, appendActions, withCursorAt, newRun, pathTo } from "./tree.ts";
export type { Run } from "./types.ts";
