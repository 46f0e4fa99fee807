import { mapConcurrently } from "@quorate/primitives";
import { expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { install, openClient } from "./support/fixture.ts";
import { previousRelease } from "./support/release.ts";

const valueOf = (key: string): string => key.padEnd(20_000, ".");

it("coordinators of the previous release and of this one copy data between both, beside writes and a lagging voter", async () => {
  const { script } = await install(previousRelease);
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    // A cluster starts at the newest format level of its founder.
    await cluster.form({ name: "n2", script }, { name: "n1" }, { name: "n3", script });
    const clientOf = (name: string) => openClient({ endpoints: cluster.endpoints(name), discovery: false });
    const startSpare = async (name: string, release?: string) =>
      (await cluster.start(name, ["--wait-to-join"], { script: release })).info.grpcUrl;
    const [current, old] = [clientOf("n1"), clientOf("n2")];
    const keys = Array.from({ length: 300 }, (_, index) => `key/${index}`);
    await cluster.node("n3").kill();
    await mapConcurrently(keys, 16, (key) => current.put(key, valueOf(key)));
    await cluster.start("n3", [], { script });

    let isOver = false;
    const appending = (async () => {
      while (!isOver) {
        const key = `later/${keys.length}`;
        await current.put(key, valueOf(key));
        keys.push(key);
      }
    })();
    const resize = async () => {
      await current.replaceMember("n3", "n4", await startSpare("n4", script));
      await old.replaceMember("n4", "n5", await startSpare("n5"));
    };
    await Promise.all([appending, resize().finally(() => (isOver = true))]);
    for (const name of ["n1", "n2"]) await clientOf("n5").removeMember(name, { allowDegraded: true });

    const last = clientOf("n5");
    const lost = await mapConcurrently(keys, 16, async (key) =>
      new TextDecoder().decode((await last.get(key))?.value) === valueOf(key) ? [] : key,
    );
    expect(lost.flat()).toEqual([]);

    await last.upgrade();
    const { result } = await last.addMember("n6", await startSpare("n6"), { changeId: "grow" });
    expect((await last.reconfigurationStatus()).changes.at(-1)).toEqual(result);
    expect(result).toMatchObject({ id: "grow", state: "DONE" });
  });
});
