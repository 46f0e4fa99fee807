export { backoffMs, withJitter } from "./backoff.ts";
export { BoundedMap } from "./bounded-map.ts";
export { type Timers, sleep, waitForCallback, withDeadline, withTimeout } from "./deadline.ts";
export { createDeferred } from "./deferred.ts";
export { brandError, messageOf, toError } from "./errors.ts";
export { getOrInsert } from "./get-or-insert.ts";
export { finalizeHash, fnv1a, mixBits } from "./hash.ts";
export { MultiMap } from "./multi-map.ts";
export { Semaphore, mapConcurrently } from "./semaphore.ts";
