import { type Client, connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it, onTestFinished } from "vitest";
import { withCluster } from "../cluster/support/cluster-fixture.ts";

const keys = Number(process.env["MOVE_KEYS"] ?? 1_000_000);
const moves = 11;
const withinMs = 8 * hangMs + keys;

/** Switches the last member between two URLs that reach it, and returns the median duration in milliseconds. */
async function measureMoves(client: Client): Promise<number> {
  const durations: number[] = [];
  for (let move = 0; move < moves; move++) {
    const members = (await client.members()).members.map(({ name, peerUrl }) => {
      const url = new URL(peerUrl);
      if (name === "n3") url.hostname = url.hostname === "localhost" ? "127.0.0.1" : "localhost";
      return { name, peerUrl: url.origin };
    });
    const startMs = performance.now();
    const last = await client.reconfigure(members);
    durations.push(performance.now() - startMs);
    expect(last).toMatchObject({ keysDone: 0, result: { state: "DONE", moved: ["n3"] } });
  }
  return durations.toSorted((a, b) => a - b)[moves >> 1]!;
}

it(`changing a URL takes as long with ${keys} keys as with none`, { timeout: 2 * withinMs }, async () => {
  await withCluster(
    { names: ["n1", "n2", "n3"], flags: [] },
    async (cluster) => {
      const client = connect({ endpoints: [cluster.node("n1").info.grpcUrl], discovery: false, timeoutMs: hangMs });
      onTestFinished(() => client.close());
      const emptyMs = await measureMoves(client);
      const indexes = Array.from({ length: keys }, (_, index) => index);
      await mapConcurrently(indexes, 1_024, async (index) => void (await client.put(`key/${index}`, "value")));
      const fullMs = await measureMoves(client);
      console.log(
        `median of ${moves} moves: ${emptyMs.toFixed(0)} ms without keys, ${fullMs.toFixed(0)} ms with ${keys}`,
      );
      // A catch-up takes seconds. The margin is for the compactions that follow the load.
      expect(fullMs).toBeLessThan(2 * emptyMs + 100);
      expect(await client.get(`key/${keys - 1}`)).toBeDefined();
    },
    withinMs,
  );
});
