import { expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";
import {
  checkFinalState,
  clientOf,
  findWatchNode,
  startWatchChecker,
  startWriting,
  waitForEvents,
} from "./support/watch-checker.ts";

/** The longest allowed wait for events after a watch loses its node. It takes about one second on an idle machine. */
const PAUSE_MAX_MS = 3_000;

it("watches under write load resume promptly when their node is killed, with no duplicate, out-of-order or missing event", async () => {
  await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, async (cluster) => {
    const [writer, reader] = [clientOf(cluster, "n2"), clientOf(cluster, "n1")];
    const writing = startWriting(writer);
    const checker = startWatchChecker(reader.watch({ prefix: "w/" }));
    await waitForEvents(checker);
    expect(await findWatchNode(cluster)).toBe("n1");
    await cluster.node("n1").kill();
    const pauseMs = await waitForEvents(checker);
    console.log(`killed: without an event for ${Math.round(pauseMs)} ms`);
    expect(pauseMs).toBeLessThan(PAUSE_MAX_MS);
    await checkFinalState(writer, writing, checker);
    for (const client of [writer, reader]) client.close();
  });
});
