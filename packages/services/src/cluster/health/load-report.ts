import type { ExamineResponse } from "@quorate/protos/codecs";
import type { Gate } from "../../store/admission/gate.ts";
import type { BaseContext } from "../../store/base/context.ts";

export type LoadContext = Pick<BaseContext, "clock"> & { readonly gate: Gate };

const recentMs = 60_000;

/** Describes the memory plan and the lanes of a node for `doctor`. */
export class LoadReport {
  readonly #lastRefusals = new Map<string, { readonly refused: number; readonly atMs: number }>();

  /** Notes which lanes have refused requests. The gate only counts them, so the health monitor calls this regularly. */
  sample({ clock, gate }: LoadContext): void {
    for (const { name, refused } of gate.usages) {
      if (refused > (this.#lastRefusals.get(name)?.refused ?? 0))
        this.#lastRefusals.set(name, { refused, atMs: clock.now() });
    }
  }

  describe({ clock, gate }: LoadContext): Pick<ExamineResponse, "memoryPlan" | "lanes"> {
    this.sample({ clock, gate });
    const { plan, txnValuesBytes, usages } = gate;
    const parts = Object.entries(plan.parts).map(([name, bytes]) => ({ name, bytes }));
    return {
      memoryPlan: { ...plan, txnValuesBytes, parts },
      lanes: usages.map(({ isShedding, waitedMs, ...lane }) => ({
        ...lane,
        waitedMs: Math.round(waitedMs),
        shedding: isShedding,
        refusedRecently: clock.now() - (this.#lastRefusals.get(lane.name)?.atMs ?? -Infinity) < recentMs,
      })),
    };
  }
}
