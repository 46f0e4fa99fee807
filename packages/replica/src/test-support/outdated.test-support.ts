import { onTestFinished, vi } from "vitest";
import type { Failpoint } from "../api/ports.ts";
import { LevelGate } from "../configuration/level-gate.ts";

/** Keeps a cluster below `oldestServedLevel`, so that a test can give it the data and the history of such a level. */
export interface HeldLevel {
  /** The options of the cluster. */
  readonly options: { readonly firstLevel: number; readonly failpoint: Failpoint };
  /** Makes writes wait for the level, which is still not raised. */
  closeGate(): void;
  /** Restores the normal behavior. */
  release(): void;
}

/** Stops every node before it proposes the raise, and lets writes pass meanwhile. */
export function holdLevel(firstLevel: number, failpoint: Failpoint = () => Promise.resolve()): HeldLevel {
  const released = Promise.withResolvers<void>();
  const gate = vi.spyOn(LevelGate.prototype, "isClosed", "get").mockReturnValue(false);
  const closeGate = () => gate.mockRestore();
  onTestFinished(closeGate);
  return {
    options: {
      firstLevel,
      failpoint: async (name) => {
        if (name === "level-decide") await released.promise;
        await failpoint(name);
      },
    },
    closeGate,
    release: () => {
      closeGate();
      released.resolve();
    },
  };
}
