import type { Clock } from "../api/ports.ts";
import { Unready } from "../api/unready.ts";
import { currentOf } from "../content/envelope.ts";
import type { Chain } from "../operations/chain.ts";
import type { KeyQueue } from "../operations/key-queue.ts";

/**
 * While the accepts of a round travel, asks the changes behind it early, on the content that the round leaves if it is
 * chosen, so that slow ones are worked on meanwhile. Changes that arrive are asked as well, until `onArrival` is
 * cleared.
 */
export function speculate(queue: KeyQueue, { operations, envelope }: Chain, clock: Pick<Clock, "defer">): void {
  // What follows is answered that the key is held (R23).
  if (envelope.marks?.hold !== undefined) return;
  let last = operations.at(-1);
  let content = currentOf(envelope);
  const ask = (): void => {
    const at = last === undefined ? -1 : queue.operations.indexOf(last);
    // The last operation asked was given up meanwhile, so the content behind it is not known any more.
    if (last !== undefined && at < 0) return;
    for (const operation of queue.operations.slice(at + 1)) {
      last = operation;
      if (operation.kind === "read") continue;
      const decision = operation.change(content);
      // This change is decided at once: asking ahead ends here, and the next round finds out what it leaves.
      if (!(decision instanceof Unready)) return end();
      content = decision;
    }
  };
  let isAsking = false;
  const arrived = (): void => {
    if (isAsking) return;
    isAsking = true;
    clock.defer(() => {
      isAsking = false;
      // Otherwise the round is over, and the next one asks on the content that is there now.
      if (queue.onArrival === arrived) ask();
    });
  };
  const end = (): void => {
    queue.onArrival = undefined;
  };
  queue.onArrival = arrived;
  ask();
}
