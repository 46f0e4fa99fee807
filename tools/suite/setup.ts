import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { setImmediate as nextTurn } from "node:timers/promises";
import * as fc from "fast-check";
import { afterAll, expect } from "vitest";
import { tierOf } from "./tiers.ts";

// Runs before every test file.

// vitest.config.ts sets SEED.
fc.configureGlobal({ seed: Number(process.env["SEED"]) });

// The linter sees only a test's own imports, not what its fixtures and the product do.
if (tierOf(expect.getState().testPath ?? "") === "memory") {
  const channels = ["child_process", "net.client.socket", "tracing:net.server.listen:asyncStart"];
  const used = new Set<string | symbol>();
  const record = (_: unknown, channel: string | symbol): void => void used.add(channel);
  for (const channel of channels) subscribe(channel, record);
  afterAll(() => {
    for (const channel of channels) unsubscribe(channel, record);
    if (used.size > 0) throw new Error(`a memory test used ${[...used].join(", ")}; name its file *.io.test.ts`);
  });
  // Virtual clocks take one turn of the event loop per timer, so a leaked loop slows every later file many times over.
  afterAll(async () => {
    for (let turns = 0; turns < 1_000; turns++) {
      if (!process.getActiveResourcesInfo().includes("Immediate")) return;
      await nextTurn();
    }
    throw new Error("this file, or an earlier one in its process, left a setImmediate loop running");
  });
}
