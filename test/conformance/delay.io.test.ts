import { Network } from "@quorate/harness/network";
import { freePort } from "@quorate/harness/ports";
import type { EmbeddedNode, OpenOptions } from "@quorate/node";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { createSeededRandom } from "../chaos/random.ts";
import { restDriver } from "./drivers/rest.ts";
import { useNodes } from "./nodes.ts";
import { findModelMismatches, drivers, sampleCases } from "./suite.ts";

// One case on every interface, against three nodes that reach each other through delaying proxies. `delay.test.ts` runs
// a case of each group in virtual time, except for REST, which needs a socket.

const random = createSeededRandom(Number(process.env["SEED"]));
const network = new Network();
afterAll(() => network.close());
const nodes = useNodes();

/** Starts a node whose peers connect through a proxy. */
async function start(name: string, options: OpenOptions = {}): Promise<EmbeddedNode> {
  const port = await freePort();
  const urls = { listen: `http://127.0.0.1:${port}`, advertise: await network.openProxy(name, port) };
  return await nodes.start(name, { ...urls, ...options });
}

it("every interface conforms with round trips of up to 300 ms between the nodes", async () => {
  const joining = { join: [(await start("n1")).url] };
  const cluster = {
    node: await start("n2", joining),
    observer: await start("n3", joining),
  };
  // The requests go to the second node, whose peers are both at the longest distance.
  for (const [name, roundTripMs] of Object.entries({ n1: 300, n2: random.between(0, 300), n3: 300 })) {
    // The nodes share this process, so the proxies cannot tell them from clients.
    network.delay(Network.clients, name, roundTripMs / 2);
  }
  onTestFinished(() => network.heal());
  const found: string[] = [];
  // All drivers at once would saturate this process on a slow host, and requests would exceed the nodes' 5 s timeout.
  for (const driver of drivers) {
    const all = sampleCases(random, driver);
    const sample = driver === restDriver ? all : random.shuffled(all).slice(0, 1);
    found.push(...(await findModelMismatches(cluster, driver, sample)));
  }
  expect(found).toEqual([]);
});
