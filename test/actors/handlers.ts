import { type EffectContext, type EffectHandlers, reject } from "@quorate/machine";
import type { order } from "./machines.ts";

/** One attempt of an effect. `name` is also the effect's type. */
export interface EffectRun {
  readonly order: string;
  readonly name: string;
  readonly effectId: string;
}

/**
 * Creates a worker's effect handlers. Each calls `onRun` first, so that every attempt with a result is recorded even if
 * the worker crashes.
 */
export function createHandlers(onRun: (run: EffectRun) => void): EffectHandlers<typeof order> {
  const recordRunAndSleep = async (name: string, { id, effectId }: EffectContext, longestMs: number): Promise<void> => {
    onRun({ order: id, name, effectId });
    await sleep(Math.random() * longestMs);
  };
  return {
    async charge({ fate }, context) {
      // A slow charge races with the order's expiry, which cancels the charge.
      await recordRunAndSleep("charge", context, fate === "expired" ? 400 : 40);
      // A late charge outlasts the expiry. The order then always expires, because due alarms fire before a result is
      // applied.
      if (fate === "late") await sleep(400);
      if (fate === "declined") reject("DECLINED");
      if (fate === "flaky" && context.attempt < 3) throw new Error("the payment provider is down");
      return { effectId: context.effectId };
    },
    async mail({ fate }, context) {
      await recordRunAndSleep("mail", context, 40);
      if (fate === "bounced" && Math.random() < 0.5) throw new Error("the mail bounced");
      return { effectId: context.effectId };
    },
    pause: () => sleep(200).then(() => null),
  };
}

/** Uses the global `setTimeout`, which the simulator replaces. */
function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
