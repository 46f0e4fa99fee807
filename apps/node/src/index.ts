export { QuorateError } from "@quorate/client";
export type { Client } from "@quorate/client";
export type { LogEntry } from "./embedded/log.ts";
export { type CloseOptions, type EmbeddedNode, type End, open } from "./embedded/open.ts";
export type { OpenOptions } from "./embedded/options.ts";
export { type RescueOptions, type Rescued, rescue } from "./embedded/rescue.ts";
