export { createLogRepair } from "./repair/log-repair.ts";
