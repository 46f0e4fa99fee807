import { join } from "node:path";
import type { Client } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster, withClient } from "../support/cluster-fixture.ts";
import { shiftClock } from "./clock.ts";
import reminder from "./reminder.ts";

const flags = ["--machines", join(import.meta.dirname, "reminder.ts")];
const names = ["n1", "n2", "n3"];

it.each([
  ["ahead", 600_000],
  ["behind", -600_000],
])("alarms fire on time and leases stay valid when a node's clock is ten minutes %s", async (_, ms) => {
  await withEmptyCluster({ flags }, async (cluster) => {
    await cluster.form({ name: "n1", env: shiftClock(ms) }, { name: "n2" }, { name: "n3" });
    await Promise.all(
      names.map((name) =>
        withClient({ endpoints: [cluster.node(name).info.grpcUrl], timeoutMs: hangMs }, (client) =>
          check(client, name),
        ),
      ),
    );
  });
});

async function check(client: Client, name: string): Promise<void> {
  // The alarm is due after the TTL, so the lock survives only if it is renewed.
  const lock = await client.lock(name, { ttlMs: 5_000 });
  const afterMs = 6_000;
  await client.machine(reminder, name).execute("set", { afterMs });
  const { setAt, rangAt } = await eventually(`the alarm of ${name}`, async () => {
    const { state } = await client.machine(reminder, name).get();
    return state.rings > 0 && state;
  });
  expect(rangAt - setAt).toBeGreaterThanOrEqual(afterMs);
  expect(rangAt - setAt).toBeLessThan(afterMs + 2_000);
  expect(Math.abs(Date.now() - rangAt)).toBeLessThan(60_000);
  expect(lock.signal.aborted).toBe(false);
  await lock.release();
}
