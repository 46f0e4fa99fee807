import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { restartNode, withClient, withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { install } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

const source = `import { defineMachine } from "@quorate/machine";
const start = (options) => ({ apply: () => ({ state: "started", effects: { x: { type: "mail", onDone: "sent", ...options } } }) });
export default defineMachine({
  name: "job",
  initial: "new",
  transitions: { plain: start({}), limited: start({ limit: { concurrency: 1 } }), sent: { apply: () => ({ state: "sent" }) } },
});`;

it("a current worker and waitFor work with release 0.3.0, and limits wait for the upgrade", async () => {
  const { project, script } = await install("0.3.0");
  await withEmptyCluster({ flags: [...timeoutFlags, "--machines", join(project, "job.mjs")] }, async (cluster) => {
    writeFileSync(join(project, "job.mjs"), source);
    await cluster.form({ name: "a", script });
    await withClient({ endpoints: cluster.endpoints("a"), timeoutMs: hangMs }, async (client) => {
      client.work("job", { mail: () => {} }, { onError: () => {} });
      const run = async (transition: string): Promise<unknown> => {
        const instance = client.machine("job", transition);
        await instance.execute(transition);
        return (await instance.waitFor((state) => state !== "started", { timeoutMs: hangMs })).state;
      };
      expect(await run("plain")).toBe("sent");
      await restartNode(cluster, "a");
      await client.get("ready");
      await expect(run("limited")).rejects.toMatchObject({ reason: "MEMBER_OUTDATED", outcome: "not-applied" });
      await client.upgrade();
      expect(await run("limited")).toBe("sent");
    });
  });
});

const chartSource = `import { fromXState } from "@quorate/xstate";
import { fromPromise, setup } from "xstate";
const paying = { invoke: { src: "charge", onDone: "paid", onError: "failed" } };
export default fromXState(setup({ actors: { charge: fromPromise(async () => 1) } }).createMachine({
  id: "order",
  initial: "open",
  states: { open: { on: { PAY: "paying" } }, paying, paid: {}, failed: {} },
}));`;

it("the pending XState effects of release 0.5.0 run after an upgrade, and can be cancelled under either name", async () => {
  // The archive has only the types of the XState adapter.
  const [{ script }, { project }] = [await install("0.5.0"), await install()];
  await withEmptyCluster({ flags: [...timeoutFlags, "--machines", join(project, "order.mjs")] }, async (cluster) => {
    writeFileSync(join(project, "order.mjs"), chartSource);
    await cluster.form({ name: "a", script });
    const client = connect({ endpoints: cluster.endpoints("a"), timeoutMs: hangMs });
    onTestFinished(() => client.close());
    const expected = { "x:1": "failed", charge: "failed", other: "paid" };
    for (const id of Object.keys(expected)) await client.machine("order", id).execute("send", { type: "PAY" });
    expect((await client.pending("order", "other")).effects).toMatchObject([{ name: "x:1", type: "charge" }]);
    await restartNode(cluster, "a");
    expect((await client.pending("order", "other")).effects).toMatchObject([{ name: "charge", type: "charge" }]);
    for (const name of ["x:1", "charge"]) await client.instances.cancelEffect("order", name, name);
    client.work("order", { charge: () => 1 }, { onError: () => {} });
    for (const [id, value] of Object.entries(expected))
      await eventually(async () => expect(await client.machine("order", id).get()).toMatchObject({ state: { value } }));
  });
});
