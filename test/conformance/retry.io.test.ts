import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { bothWays, startProxy } from "@quorate/harness/network";
import { freePort } from "@quorate/harness/ports";
import { open } from "@quorate/node";
import { expect, it, onTestFinished } from "vitest";
import { readAttemptMs } from "../../packages/client/src/limits.ts";
import { createSeededRandom } from "../chaos/random.ts";
import { cases } from "./cases.ts";
import { cliDriver } from "./drivers/cli.ts";
import { counter, valueBytesMax } from "./model.ts";
import { findModelMismatches, whyUnsupported } from "./suite.ts";

// The CLI opens a connection for each request, so that delaying one delays no other.
it("writes with an idempotency key conform when their first attempt times out", async () => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const listen = `http://127.0.0.1:${await freePort()}`;
  const { url: advertise, link, close } = await startProxy(listen);
  onTestFinished(close);
  let delayed = 0;
  const appliesTo = (bytes: Buffer): boolean => {
    if (!bytes.includes("-once")) return false;
    delayed++;
    return true;
  };
  link.set(bothWays({ kind: "delay", delayMs: readAttemptMs + 100, appliesTo }));
  const node = await open({
    name: "n1",
    dir,
    listen,
    advertise,
    machines: [counter],
    valueBytesMax,
    timeoutMs: 60_000,
    log: () => {},
  });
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
