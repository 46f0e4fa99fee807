export type { Services } from "./assembly/services.ts";
