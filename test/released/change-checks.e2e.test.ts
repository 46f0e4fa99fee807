import { fileURLToPath } from "node:url";
import { quorate } from "@quorate/harness";
import { expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { install, openClient } from "./support/fixture.ts";

const machines = ["--machines", fileURLToPath(new URL("support/tally.ts", import.meta.url))];
const lostMachine = "no voter would run state machine tally";

it("a cluster mixed with release 0.6.0 keeps the code of its state machines, unless the change is forced", async () => {
  const { script } = await install("0.6.0");
  await withEmptyCluster({ flags: ["--reconfig-timeout", "5s"] }, async (cluster) => {
    await cluster.form({ name: "n1" }, { name: "n2", script, flags: machines });
    await openClient({ endpoints: cluster.endpoints("n2") })
      .machine("tally", "1")
      .execute("add");
    const [endpoint = ""] = cluster.endpoints("n1");
    const client = openClient({ endpoints: [endpoint], discovery: false });
    const startSpare = async (name: string, flags: readonly string[], release?: string) =>
      (await cluster.start(name, ["--wait-to-join", ...flags], { script: release })).info.grpcUrl;

    const bare = await startSpare("n3", []);
    const rejection = { reason: "UNSAFE_RECONFIG", message: expect.stringContaining(lostMachine) };
    await expect(client.replaceMember("n2", "n3", bare)).rejects.toMatchObject(rejection);
    await expect(client.replaceMember("n2", "n4", await startSpare("n4", [], script))).rejects.toThrow(lostMachine);
    await client.replaceMember("n2", "n5", await startSpare("n5", machines, script));
    await client.replaceMember("n5", "n6", await startSpare("n6", machines));

    await client.replaceMember("n6", "n3", bare, { allowDegraded: true });
    const { stdout, code } = await quorate(["doctor", "--endpoints", endpoint]);
    expect([code, stdout]).toEqual([5, expect.stringContaining("state machine tally has instances")]);
  });
});
