import { expect, it } from "vitest";
import { runOrdersTest } from "./orders.ts";

const seed = Number(process.env["SEED"]);

// A short run. `npm run chaos -- --orders 10000` runs the full test.
it.each([
  { orders: 300, isSecure: false, how: "in plaintext" },
  { orders: 120, isSecure: true, how: "with TLS, authentication and workers behind a standby" },
])(
  `the example shop applies each message and effect result once under faults and after a restore, $how (SEED=${seed})`,
  async ({ orders, isSecure }) => {
    const { original, restored } = await runOrdersTest({ orders, seed, isSecure, echo: console.log });
    expect(original).toMatchObject({ violations: [], orders });
    expect(restored.violations).toEqual([]);
    expect(restored.orders).toBeGreaterThanOrEqual(orders / 2);
    for (const event of [
      "nodeKills",
      "workerKills",
      "replacements",
      "retried messages",
      "retried effects",
      "retried alarms",
      "expired",
    ]) {
      expect(original.counts[event], event).toBeGreaterThan(0);
    }
    for (const event of ["pending messages", "pending alarms", "pending effects", "effects"]) {
      expect(restored.counts[event], event).toBeGreaterThan(0);
    }
  },
);
