import { type ConfigurationId, enterJoint, initialConfiguration, leaveJoint } from "@quorate/membership";
import type { ProposerId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { memberOf } from "../test-support/acceptor.test-support.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { WallClocks } from "./wall-clocks.ts";

describe("the clock of a witness", () => {
  it.each([3_600_000, -3_600_000])(
    "forms a majority with one voter against another voter whose clock is off by %i ms",
    (offMs) => {
      const [a, b, w] = [memberOf("a"), memberOf("b"), { ...memberOf("w"), role: "witness" as const }];
      const joint = enterJoint(initialConfiguration(a, "c1" as ConfigurationId), [a, b, w], "c2" as ConfigurationId);
      const configuration = leaveJoint(joint, "c3" as ConfigurationId);
      const trueMs = 10_000_000;
      const clocks = new WallClocks(
        a.store,
        Object.assign(createManualClock(), { wall: () => trueMs + offMs }),
        () => configuration,
      );
      for (const { store } of [b, w]) clocks.recordFrame(store, "p" as ProposerId, { wallMs: trueMs });
      expect([clocks.time(), clocks.timeAtMost()]).toEqual([trueMs, trueMs]);
    },
  );
});
