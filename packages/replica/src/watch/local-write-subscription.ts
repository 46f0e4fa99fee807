import type { ProposerId, Register } from "@quorate/synod";
import type { WriteSubscription } from "../api/replica.ts";
import { currentOf, hasTag } from "../encoding/envelope.ts";
import { tryDecodeContent, isLocked } from "./view.ts";

/**
 * Returns a listener that passes matching local writes to `subscription`. A register locked by a transaction is
 * reported once it is unlocked.
 */
export function subscribeToLocalWrites(
  subscription: WriteSubscription | undefined,
  process: ProposerId,
): (key: string, register: Register | undefined, previous?: Register) => void {
  if (subscription === undefined) return () => {};
  const { prefix, key: exactKey, taggedPrefix, selects } = subscription;
  /** The locked keys under `taggedPrefix` whose tag was removed, which has not been reported yet. */
  const unreported = new Set<string>();
  const isTaggable = (key: string): boolean => taggedPrefix !== undefined && key.startsWith(taggedPrefix);
  const isSubscribed = (key: string, register: Register | undefined, previous: Register | undefined): boolean => {
    if (key.startsWith(prefix) || key === exactKey) return true;
    if (!isTaggable(key)) return selects?.(key, isTagged(register)) === true;
    return unreported.delete(key) || isTagged(register) || isTagged(previous);
  };
  return (key, register, previous) => {
    if (!isSubscribed(key, register, previous)) return;
    const content = register?.value && tryDecodeContent(register.value);
    if (!isLocked(content))
      subscription.stored(key, content && currentOf(content), register?.accepted.proposer === process);
    else if (isTaggable(key) && !isTagged(register) && !key.startsWith(prefix)) unreported.add(key);
  };
}

function isTagged(register: Register | undefined): boolean {
  return register?.value !== undefined && hasTag(register.value);
}
