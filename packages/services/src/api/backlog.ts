import type { EffectLimit } from "@quorate/machine";
import type { Offer } from "../actors/effects/ready-queues.ts";
import { versionsOf } from "../actors/transitions/machine-code.ts";
import { instanceOf, machinePrefix } from "../base/instance-register.ts";
import type { Operation } from "./operation.ts";

/** The due effects of one machine, type and limit key. The details are those of the one that has waited longest. */
interface Backlog {
  readonly machine: string;
  readonly type: string;
  readonly instances: number;
  readonly oldestId: string;
  readonly waitMs: number;
  readonly waitsFor: "worker" | "limit";
  readonly limit: EffectLimit | undefined;
}

/** Transitions choose the types and the keys, so their number is not bounded otherwise. */
const groupsMax = 20;

/** Summarizes the due effects that the caller may read, longest wait first. It reads a voter's index, without a quorum. */
export const backlogOperation: Operation<
  unknown,
  { machines: ReturnType<typeof versionsOf>; effects: readonly Backlog[] }
> = {
  permission: () => ({ kind: "some", right: "read", within: machinePrefix }),
  async run({ caller, effects, machines }) {
    const groups = new Map<string, { oldest: Offer; waitMs: number; readonly registers: Set<string> }>();
    for (const [offer, waitMs] of effects.waiting()) {
      if (caller.rights?.allows("read", offer.register) !== true) continue;
      const key = offer.limited?.limiter ?? `${instanceOf(offer.register).machine} ${offer.type}`;
      const group = groups.get(key) ?? { oldest: offer, waitMs, registers: new Set<string>() };
      group.registers.add(offer.register);
      groups.set(key, waitMs > group.waitMs ? { ...group, oldest: offer, waitMs } : group);
    }
    const longest = [...groups.values()].toSorted((a, b) => b.waitMs - a.waitMs).slice(0, groupsMax);
    return {
      machines: versionsOf(machines),
      effects: longest.map(({ oldest: { register, type, limited }, waitMs, registers }) => {
        const { machine, id } = instanceOf(register);
        const limiter = limited && effects.limiters.get(limited.limiter);
        const waitsFor =
          limiter !== undefined && limiter.permits.length + limiter.starts.length > 0 ? "limit" : "worker";
        return {
          machine,
          type,
          instances: registers.size,
          oldestId: id,
          waitMs: Math.round(waitMs),
          waitsFor,
          limit: limited?.limit,
        };
      }),
    };
  },
};
