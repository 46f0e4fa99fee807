import { type LayerIndexer, startupEntry } from "../store/base/layer.ts";
import { autopilotRegister } from "./autopilot/content.ts";
import { directoryRegister } from "./directory/content.ts";

/** Whether a register holds the node directory or the state of autopilot. */
export function isClusterRegister(key: string): boolean {
  return key === directoryRegister || key === autopilotRegister;
}

/** Indexes the cluster's registers for the next start. Pure. */
export const clusterIndexer: LayerIndexer = {
  selects: isClusterRegister,
  itemsOf: (key) => (isClusterRegister(key) ? [startupEntry] : undefined),
};
