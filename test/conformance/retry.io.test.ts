import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { freePort } from "@quorate/harness/ports";
import { open } from "@quorate/node";
import { expect, it, onTestFinished } from "vitest";
import { readAttemptMs } from "../../packages/client/src/limits.ts";
import { createSeededRandom } from "../chaos/random.ts";
import { cases } from "./cases.ts";
import { startDelayingProxy } from "./delaying-proxy.ts";
import { cliDriver } from "./drivers/cli.ts";
import { counter, valueBytesMax } from "./model.ts";
import { findModelMismatches, whyUnsupported } from "./suite.ts";

// The CLI opens a connection for each request, so that delaying one delays no other.
it("writes with an idempotency key conform when their first attempt times out", async () => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const port = await freePort();
  let delayed = 0;
  const advertise = await startDelayingProxy(port, (bytes) => {
    if (!bytes.includes("-once")) return 0;
    delayed++;
    return readAttemptMs + 100;
  });
  const listen = `http://127.0.0.1:${port}`;
  const node = await open({ name: "n1", dir, listen, advertise, machines: [counter], valueBytesMax, log: () => {} });
  onTestFinished(() => node.close());
  const sample = createSeededRandom(Number(process.env["SEED"]))
    .shuffled(Object.values(cases).flat())
    .filter((one) => JSON.stringify(one).includes("$once") && whyUnsupported(cliDriver, one) === undefined)
    .slice(0, 16);
  expect(await findModelMismatches({ node, observer: node }, cliDriver, sample)).toEqual([]);
  expect(delayed, "attempts").toBeGreaterThan(sample.flatMap(({ requests }) => requests).length);

  // The suite cannot tell whether an attempt timed out, so it only permits an unknown outcome. Here it is required.
  const client = connect({ endpoints: [advertise], timeoutMs: 60_000 });
  onTestFinished(() => client.close());
  const options = { idempotencyKey: "used-once" };
  await node.put("a", "first", options);
  await expect(client.put("b", "second", options)).rejects.toMatchObject({
    reason: "INVALID_ARGUMENT",
    outcome: "unknown",
  });
});
