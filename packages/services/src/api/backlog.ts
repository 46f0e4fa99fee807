import type { EffectLimit } from "@quorate/machine";
import { versionsOf } from "../cluster/health/condition.ts";
import { Rights } from "../store/auth/rights.ts";
import { clusterTime } from "../store/base/cluster-time.ts";
import { instanceOf, machinePrefix } from "../store/base/instance-register.ts";
import { localIndex } from "../store/base/context.ts";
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

/** Summarizes the due effects that the caller may read, longest wait first. It reads a voter's index, without a quorum. */
export const backlogOperation: Operation<
  unknown,
  { machines: ReturnType<typeof versionsOf>; effects: readonly Backlog[]; ageMs: number }
> = {
  permission: () => ({ kind: "some", right: "read", within: machinePrefix }),
  lane: "machines",
  async run(node, _, { deadline }) {
    const { caller, clock, effects, machines } = node;
    const index = localIndex(node);
    await index.whenReady(deadline);
    const [time, rights] = [clusterTime(node), caller.rights ?? new Rights([])];
    const { at, groups } = await effects.backlog.read(index, rights, time, (deadline - clock.now()) / 2);
    return {
      machines: versionsOf(machines),
      ageMs: Math.max(0, time - at),
      effects: groups.map(({ oldest, instances }) => {
        const [{ machine, id: oldestId }, { type, limited }] = [instanceOf(oldest.register), oldest];
        const waitsFor = effects.limiters.waitsFor(limited?.limiter);
        return { machine, type, instances, oldestId, waitMs: at - oldest.at, waitsFor, limit: limited?.limit };
      }),
    };
  },
};
