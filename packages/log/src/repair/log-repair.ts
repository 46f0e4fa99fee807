import { headerBytes } from "../ring.ts";
import { logPrefix } from "./format.ts";
import { repairLogs } from "./logs.ts";
import type { RepairReport, RescuedKeys } from "./rescued-keys.ts";
import { repairRings } from "./rings.ts";

/** Makes the logs and rings in rescued data usable (R45). */
export interface LogRepair {
  run(keys: RescuedKeys, report: RepairReport): Promise<void>;
  /** How many bytes of a key's value `run` reads. */
  bytesRead(key: string): number;
}

/** `keepsRing` selects the rings that their program repairs itself, by their prefix. */
export function createLogRepair(keepsRing: (prefix: string) => boolean = () => false): LogRepair {
  return {
    async run(keys, report) {
      await repairLogs(keys, report);
      await repairRings(keys, report, keepsRing);
    },
    // One byte after its header shows whether the register of a ring has a value.
    bytesRead: (key) => (key.startsWith(logPrefix) ? Number.POSITIVE_INFINITY : headerBytes + 1),
  };
}
