import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@quorate/harness/ports";
import { type OpenNode, type OpenOptions, open } from "@quorate/node";
import { expect, it, onTestFinished } from "vitest";
import { createSeededRandom } from "../chaos/random.ts";
import { cases } from "./cases.ts";
import { startDelayingProxy } from "./delaying-proxy.ts";
import { counter, valueBytesMax } from "./model.ts";
import { findModelMismatches, drivers, whyUnsupported } from "./suite.ts";

// A sample of the cases on every interface, against three nodes that reach each other through delaying proxies.

const random = createSeededRandom(Number(process.env["SEED"]));

/** Starts a node whose peers connect through a proxy with the current one-way delay. */
async function start(dir: string, delayMs: () => number, options: OpenOptions): Promise<OpenNode> {
  const port = await freePort();
  const urls = { listen: `http://127.0.0.1:${port}`, advertise: await startDelayingProxy(port, delayMs) };
  const common = { dir, http: "http://127.0.0.1:0", machines: [counter], valueBytesMax, timeoutMs: 60_000 };
  const node = await open({ ...common, ...urls, log: () => {}, ...options });
  onTestFinished(() => node.close());
  return node;
}

it("every interface conforms with round trips of up to 300 ms between the nodes", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  let roundTripsMs: readonly number[] = [];
  const startNodeAt = (index: number, options: OpenOptions = {}) =>
    start(join(folder, String(index)), () => (roundTripsMs[index] ?? 0) / 2, { name: `n${index + 1}`, ...options });
  const joining = { join: [(await startNodeAt(0)).url] };
  const cluster = { node: await startNodeAt(1, joining), observer: await startNodeAt(2, joining) };
  // The requests go to the second node, whose peers are both at the longest distance.
  roundTripsMs = [300, random.between(0, 300), 300];
  onTestFinished(() => void (roundTripsMs = []));
  const found = drivers.map((driver) => {
    const sample = Object.values(cases).flatMap((group) =>
      random
        .shuffled(group)
        .filter((one) => whyUnsupported(driver, one) === undefined)
        .slice(0, 1),
    );
    return findModelMismatches(cluster, driver, sample);
  });
  expect((await Promise.all(found)).flat()).toEqual([]);
});
