import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Client, connect } from "@quorate/client";
import { expect, it } from "vitest";
import { eventually, withEmptyCluster } from "../support/cluster-fixture.ts";
import reminder from "./reminder.ts";

const flags = ["--machines", join(import.meta.dirname, "reminder.ts")];
const names = ["n1", "n2", "n3"];
const otherTime = pathToFileURL(join(import.meta.dirname, "other-time.mjs")).href;

/** Waits until the instance's alarm has fired, and resolves with its state. */
function waitForAlarm(
  client: Client,
  id: string,
  withinMs: number,
): Promise<{ readonly setAt: number; readonly rangAt: number }> {
  return eventually(`the alarm of ${id}`, withinMs, async () => {
    const { state } = await client.machine(reminder, id).get();
    return state.rings > 0 ? state : undefined;
  });
}

it.each([
  ["ahead", 600_000],
  ["behind", -600_000],
])("alarms fire on time and leases stay valid when a node's clock is ten minutes %s", async (_, ms) => {
  await withEmptyCluster({ flags }, async (cluster) => {
    const env = { NODE_OPTIONS: `--import ${otherTime}`, OTHER_TIME_MS: String(ms) };
    await cluster.form({ name: "n1", env }, { name: "n2" }, { name: "n3" });
    for (const name of names) {
      const client = connect({ endpoints: [cluster.node(name).info.grpcUrl] });
      const lock = await client.lock(name, { ttlMs: 1_000 });
      await client.machine(reminder, name).execute("set", { afterMs: 1_500 });
      const { setAt, rangAt } = await waitForAlarm(client, name, 5_000);
      expect(rangAt - setAt).toBeGreaterThanOrEqual(1_500);
      expect(rangAt - setAt).toBeLessThan(3_500);
      expect(Math.abs(Date.now() - rangAt)).toBeLessThan(60_000);
      expect(lock.signal.aborted).toBe(false);
      await lock.release();
      client.close();
    }
  });
});

it("alarms that became due while all nodes were down fire once, in order of their due time", async () => {
  await withEmptyCluster({ flags }, async (cluster) => {
    await cluster.form(...names.map((name) => ({ name })));
    const ids = ["third", "first", "last", "second"];
    const after = { first: 5_000, second: 5_200, third: 5_400, last: 5_600 };
    const before = connect({ endpoints: cluster.endpoints() });
    for (const id of ids) {
      await before.machine(reminder, id).execute("set", { afterMs: after[id as keyof typeof after] });
    }
    expect(await before.alarms(reminder, "first")).toMatchObject([{ name: "wake", transition: "ring" }]);
    before.close();
    const urls = names.map((name) => cluster.node(name).info.grpcUrl);
    const exits = names.map((name) => {
      const node = cluster.node(name);
      process.kill(node.pid as number, "SIGKILL");
      return node.exited;
    });
    await Promise.all(exits);
    await new Promise((resolve) => setTimeout(resolve, 8_000));
    await Promise.all(names.map((name, index) => cluster.start(name, ["--listen-url", urls[index] ?? ""])));
    const client = connect({ endpoints: cluster.endpoints() });
    const alarms = await Promise.all(
      Object.entries(after).map(async ([id, afterMs]) => {
        const { setAt, rangAt } = await waitForAlarm(client, id, 15_000);
        // The delays alone do not give the order, because setting the alarms takes time.
        return { dueAt: setAt + afterMs, rangAt };
      }),
    );
    const times = alarms.toSorted((a, b) => a.dueAt - b.dueAt || a.rangAt - b.rangAt).map(({ rangAt }) => rangAt);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    const states = await Promise.all(ids.map((id) => client.machine(reminder, id).get()));
    expect(states.map(({ state }) => state.rings)).toEqual([1, 1, 1, 1]);
    client.close();
  });
});
