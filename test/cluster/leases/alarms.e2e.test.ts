import { join } from "node:path";
import { connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster, sameUrlFlags } from "../support/cluster-fixture.ts";
import agenda from "./agenda.ts";
import { shiftClock } from "./clock.ts";

const names = ["n1", "n2", "n3"];

it("an instance's alarms that became due while all nodes were down fire once, in order of their due time", async () => {
  await withEmptyCluster({ flags: ["--machines", join(import.meta.dirname, "agenda.ts")] }, async (cluster) => {
    await cluster.form(...names.map((name) => ({ name })));
    const ids = ["a", "b", "c", "d"];
    const delays = { third: 600_400, first: 600_000, last: 600_600, second: 600_200 };
    const before = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
    await Promise.all(ids.map((id) => before.machine(agenda, id).execute("set", delays)));
    const pending = (await before.alarms(agenda, "a")).map(({ name, transition }) => `${transition} ${name}`);
    expect(pending.toSorted()).toEqual(["fire first", "fire last", "fire second", "fire third"]);
    before.close();
    await Promise.all(names.map((name) => cluster.node(name).kill()));
    // The nodes restart eleven minutes later by their clocks.
    await Promise.all(
      names.map((name) => cluster.start(name, sameUrlFlags(cluster, name), { env: shiftClock(660_000) })),
    );
    const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
    const listPending = async () => (await Promise.all(ids.map((id) => client.alarms(agenda, id)))).flat();
    await eventually(async () => expect(await listPending()).toEqual([]));
    for (const id of ids) {
      expect((await client.machine(agenda, id).get()).state).toEqual(["first", "second", "third", "last"]);
    }
    client.close();
  });
});
