import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Client, connect } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster } from "../support/cluster-fixture.ts";
import agenda from "./agenda.ts";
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
  return eventually(`the alarm of ${id}`, async () => {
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

it("an instance's alarms that became due while all nodes were down fire once, in order of their due time", async () => {
  await withEmptyCluster({ flags: ["--machines", join(import.meta.dirname, "agenda.ts")] }, async (cluster) => {
    await cluster.form(...names.map((name) => ({ name })));
    const ids = ["a", "b", "c", "d"];
    const delays = { third: 5_400, first: 5_000, last: 5_600, second: 5_200 };
    const before = connect({ endpoints: cluster.endpoints() });
    await Promise.all(ids.map((id) => before.machine(agenda, id).execute("set", delays)));
    const pending = (await before.alarms(agenda, "a")).map(({ name, transition }) => `${transition} ${name}`);
    expect(pending.toSorted()).toEqual(["fire first", "fire last", "fire second", "fire third"]);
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
    const listPending = async () => (await Promise.all(ids.map((id) => client.alarms(agenda, id)))).flat();
    await eventually(async () => expect(await listPending()).toEqual([]));
    for (const id of ids) {
      expect((await client.machine(agenda, id).get()).state).toEqual(["first", "second", "third", "last"]);
    }
    client.close();
  });
});
