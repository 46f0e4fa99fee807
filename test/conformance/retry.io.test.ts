import { connect } from "@quorate/client";
import { bothWays, startProxy } from "@quorate/harness/network";
import { freePort } from "@quorate/harness/ports";
import { hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { readAttemptMs } from "../../packages/client/src/limits.ts";
import { createSeededRandom } from "../chaos/random.ts";
import { cases } from "./cases.ts";
import { cliDriver } from "./drivers/cli.ts";
import { useNodes } from "./nodes.ts";
import { findModelMismatches, whyUnsupported } from "./suite.ts";

const { start } = useNodes();

// The CLI opens a connection for each request, so that delaying one delays no other.
it("writes with an idempotency key conform when their first attempt times out", async () => {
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
  const node = await start("n1", { listen, advertise });
  const sample = createSeededRandom(Number(process.env["SEED"]))
    .shuffled(Object.values(cases).flat())
    .filter((one) => JSON.stringify(one).includes("$once") && whyUnsupported(cliDriver, one) === undefined)
    .slice(0, 16);
  expect(await findModelMismatches({ node, observer: node }, cliDriver, sample)).toEqual([]);
  expect(delayed, "attempts").toBeGreaterThan(sample.flatMap(({ requests }) => requests).length);

  // The suite cannot tell whether an attempt timed out, so it only permits an unknown outcome. Here it is required.
  const client = connect({ endpoints: [advertise], timeoutMs: hangMs });
  onTestFinished(() => client.close());
  const options = { idempotencyKey: "used-once" };
  await node.put("a", "first", options);
  await expect(client.put("b", "second", options)).rejects.toMatchObject({
    reason: "INVALID_ARGUMENT",
    outcome: "unknown",
  });
});
