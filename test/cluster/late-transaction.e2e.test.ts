import { runCommand } from "@quorate/harness";
import { expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";

const options = { names: ["n1"], flags: [] };

const program = `
  import { connect } from "@quorate/client";
  const client = connect({ endpoints: [process.argv[1]] });
  const [timedOut, written] = [Promise.withResolvers(), Promise.withResolvers()];
  const write = async (tx) => {
    await timedOut.promise;
    tx.put("k", "v");
    tx.delete("other");
    setImmediate(written.resolve);
  };
  console.log(await client.transaction(write, { timeoutMs: 200 }).catch(({ reason, outcome }) => reason + " " + outcome));
  timedOut.resolve();
  await written.promise;
  console.log(await client.get("k"));
  client.close();`;

it("an application survives writes that it does not await in a transaction that has timed out", async () => {
  await withCluster(options, async (cluster) => {
    const args = ["--input-type=module", "--eval", program, ...cluster.endpoints()];
    const result = await runCommand(process.execPath, args, { cwd: import.meta.dirname });
    expect(result).toMatchObject({ code: 0, stdout: "DEADLINE not-applied\nundefined\n", stderr: "" });
  });
});
