import { accessRegister } from "./auth/content.ts";
import { type LayerIndexer, startupEntry } from "./base/layer.ts";
import { isTrackedInMemory, timePrefix } from "./leases/content.ts";
import { countdownOf } from "./leases/countdown.ts";
import { ttlEntries } from "./leases/ttl-expiry.ts";

/** Indexes the users, leases and locks for the next start, and everything with a TTL by its due time. Pure. */
export const storeIndexer: LayerIndexer = {
  selects: (key, isTagged) => isTagged || key.startsWith(timePrefix) || key === accessRegister,
  itemsOf: (key, current) =>
    isTrackedInMemory(key) || key === accessRegister ? [startupEntry] : ttlEntries(countdownOf(key, current)),
  startupQueues: [startupEntry.queue],
};
