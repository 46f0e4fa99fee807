import { resolveCliScript, runCommand } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withClient, withCluster } from "./support/cluster-fixture.ts";

const env = { NODE_OPTIONS: "--import=data:text/javascript,process.constrainedMemory=()=>128*2**20" };

it("a node with 128 MiB serves a watch of 15,000 keys, ends it when the prefix outgrows it, and tells doctor", async () => {
  await withCluster({ names: ["n1"], flags: [], env }, async (cluster) => {
    const { grpcUrl } = cluster.node("n1").info;
    await withClient({ endpoints: [grpcUrl], timeoutMs: hangMs }, async (client) => {
      let written = 0;
      const fillTo = async (count: number): Promise<void> => {
        const write = async (): Promise<void> => {
          while (written < count) await client.put(`k/${written++}`, new Uint8Array(100));
        };
        await Promise.all(Array.from({ length: 200 }, write));
      };
      await fillTo(15_000);
      const [large, small] = [client.follow({ prefix: "k/" }), client.follow({ prefix: "k/6999" })];
      await large.ready;
      expect(large.size).toBe(15_000);
      await fillTo(70_000);
      expect(await large.closed).toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
      await eventually(() => expect(small.size).toBe(11));
      const { stdout } = await runCommand(process.execPath, [resolveCliScript(), "doctor", "--endpoints", grpcUrl]);
      expect(stdout).toContain("watches were recently rejected");
    });
  });
});
