import type { WatchFilter } from "@quorate/replica";
import { isStateless, parseTag } from "../actors/transitions/tag.ts";
import { hasWork } from "../actors/transitions/work-limits.ts";

/** Hides the bookkeeping of messages and effects from the watchers of instances. */
export const instanceFilter: WatchFilter = {
  name: "instances",
  isAbsent: isStateless,
  isRepeat(before, after) {
    if (before.tag === after.tag || Buffer.compare(before.payload, after.payload) !== 0) return false;
    const [earlier, later] = [parseTag(before.tag), parseTag(after.tag)];
    // Equal bytes are a different state under a different machine version. An instance without pending work reports
    // every write.
    return earlier.version === later.version && (hasWork(earlier) || hasWork(later));
  },
};
