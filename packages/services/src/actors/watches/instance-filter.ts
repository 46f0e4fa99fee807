import type { WatchFilter } from "@quorate/replica";
import { finalResultOf } from "../transitions/final-result.ts";
import { withoutDiagnostics } from "../transitions/tag-text.ts";
import { isStateless, parseTag } from "../transitions/tag.ts";
import { hasMessagesOrEffects } from "../transitions/work-limits.ts";

/** Hides writes that only update pending messages and effects from the watchers of state machine instances. */
export const instanceFilter: WatchFilter = {
  name: "instances",
  isAbsent: isStateless,
  isRepeat(before, after) {
    if (before.tag === after.tag || Buffer.compare(before.payload, after.payload) !== 0) return false;
    const [earlier, later] = [parseTag(before.tag), parseTag(after.tag)];
    if (earlier.version === later.version && earlier.pausedAt !== later.pausedAt) return true;
    if (withoutDiagnostics(before.tag) === withoutDiagnostics(after.tag)) return true;
    // Under a different machine version, equal bytes are a different state. If the instance has no pending work, every
    // write is reported.
    return earlier.version === later.version && (hasMessagesOrEffects(earlier) || hasMessagesOrEffects(later));
  },
};

/** Like {@link instanceFilter}, but a deleted instance is present for as long as it has a final result. */
export const resultFilter: WatchFilter = {
  name: "results",
  isAbsent: (content) => isStateless(content) && finalResultOf(content) === undefined,
  isRepeat: (before, after) =>
    instanceFilter.isRepeat(before, after) &&
    JSON.stringify(finalResultOf(before)) === JSON.stringify(finalResultOf(after)),
};
