import { join } from "node:path";
import { quorate, startCluster } from "@quorate/harness";
import { expect, it, onTestFinished } from "vitest";
import { expectText } from "./support/assertions.ts";
import { useBrowser } from "./support/browser-fixture.ts";

const browserFixture = useBrowser();

it("an open Machines page shows the first deployment with its hash and its machines", async () => {
  const cluster = await startCluster({ names: ["n1"], flags: ["--allow-deploy"] });
  onTestFinished(() => cluster.close());
  const { httpUrl, grpcUrl } = cluster.node("n1").info;
  const page = await browserFixture.open(`${httpUrl}/ui/#console/machines`);
  await expectText(page, "Code", "This node has not loaded any machines.");

  const shop = join(import.meta.dirname, "../../examples/shop/src/shop.ts");
  const { stderr } = await quorate(["machines", "deploy", shop, "--endpoints", grpcUrl]);
  const { hash = "" } = (await (await fetch(`${httpUrl}/v1/deployment`)).json()) as { hash?: string };
  expect(hash, stderr).toHaveLength(64);
  const short = hash.slice(0, 12);
  await expectText(page, "Code", new RegExp(`Running deployment ${short} .* order 1 .* ${short} selected`));
  await expectText(page, "State machine instances", "No instances of article.");
});
