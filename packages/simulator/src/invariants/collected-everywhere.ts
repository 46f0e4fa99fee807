import { isTombstone } from "@quorate/replica/steps";
import { formatBallot } from "@quorate/synod";
import type { Invariant } from "./invariant.ts";
import { survivorOf, voterStores } from "./layout.ts";

/**
 * R14, W6: a register is garbage-collected only if it is a tombstone that every voter stores at that ballot, or has
 * replaced with a promise floor or a later value. It is never removed in a joint configuration, or while a voter is
 * suspended.
 */
export function onlyReplicatedTombstonesAreCollected(): Invariant {
  return {
    name: "only what every member knows to be deleted is collected",
    rule: "R14, W6",
    onDurable: ({ store, writes, before }, observer) => {
      const { configuration } = store;
      // Within one batch, a removal may precede the adoption of the next configuration.
      if (configuration === undefined || configuration.epoch !== before.epoch) return undefined;
      for (const [key, previous, current] of writes) {
        if (current?.value !== undefined || previous?.value === undefined) continue;
        const what = `${store.node} collects ${formatBallot(previous.accepted)} of ${key}`;
        if (!isTombstone(previous.value)) return `${what}, which is not deleted`;
        if (configuration.kind === "joint") return `${what} in a joint configuration`;
        if (survivorOf(configuration) !== undefined) return `${what} while a voter is suspended`;
        const lacking = voterStores(configuration.members).find((id) => {
          const member = observer.stores.get(id);
          return member === undefined || !observer.holds(member, key, previous.accepted);
        });
        if (lacking !== undefined) return `${what}, which store ${lacking} has not seen`;
      }
      return undefined;
    },
  };
}
