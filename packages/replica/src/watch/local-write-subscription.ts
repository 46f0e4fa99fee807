import type { ProposerId, Register } from "@quorate/synod";
import type { WriteSubscription } from "../api/replica.ts";
import { currentOf, hasTag } from "../encoding/envelope.ts";
import { tryDecodeContent, isLocked } from "./contents.ts";

/**
 * Returns a listener that passes matching local writes to `subscription`. A register locked by a transaction is
 * reported once it is unlocked.
 */
export function subscribeToLocalWrites(
  subscription: WriteSubscription | undefined,
  process: ProposerId,
): (key: string, register: Register | undefined) => void {
  if (subscription === undefined) return () => {};
  const { prefix, key: exactKey, taggedPrefix, selects } = subscription;
  const tagged = new Set<string>();
  const isSubscribed = (key: string, value: Uint8Array | undefined): boolean => {
    if (key.startsWith(prefix) || key === exactKey) return true;
    const isTagged = value !== undefined && hasTag(value);
    if (taggedPrefix === undefined || !key.startsWith(taggedPrefix)) return selects?.(key, isTagged) === true;
    if (isTagged) tagged.add(key);
    return tagged.has(key);
  };
  return (key, register) => {
    if (!isSubscribed(key, register?.value)) return;
    const content = register?.value && tryDecodeContent(register.value);
    if (isLocked(content)) return;
    // A key stays subscribed until the removal of its metadata tag has been reported.
    if (content?.tag === undefined) tagged.delete(key);
    subscription.stored(key, content && currentOf(content), register?.accepted.proposer === process);
  };
}
