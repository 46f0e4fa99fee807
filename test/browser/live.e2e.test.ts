import { connect } from "@quorate/client";
import { type Cluster, startCluster } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from "vitest";
import { region, panelText } from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { expectText } from "./support/assertions.ts";

const browserFixture = useBrowser();
let cluster: Cluster;
/** The HTTP URL of n3, which stays the same after it is killed and restarted. */
let n3Url: string;
let n3Flags: readonly string[];

beforeAll(async () => {
  cluster = await startCluster({ names: ["n1", "n2"], flags: [] });
  n3Url = `http://127.0.0.1:${await freePort()}`;
  n3Flags = ["--listen-url", `http://127.0.0.1:${await freePort()}`, "--listen-http-url", n3Url];
  await cluster.start("n3", [...n3Flags, "--join", cluster.endpoints().join(",")]);
});
afterAll(() => cluster?.close());
afterEach(({ task }) => {
  if (task.result?.state === "fail") console.error(cluster.logs());
});

it("the console shows a restarted member as catching up until it is up to date", async () => {
  const page = await browserFixture.open(`${cluster.node("n1").info.httpUrl}/ui/#live`);
  await eventually(async () => expect(await dataStatusOf(page, "n3")).toBe("up to date"));
  await cluster.node("n3").kill();
  await eventually(async () => expect(await dataStatusOf(page, "n3")).toBe("unknown"));

  const others = cluster.runningNodes();
  const resumePeers = (): void => others.forEach((other) => other.resume());
  for (const other of others) other.pause();
  // Resume the paused nodes even if this test fails, because later tests share the cluster.
  onTestFinished(resumePeers);
  // n3 cannot catch up while its peers are paused.
  const returned = cluster.start("n3", n3Flags);
  const isServed = () =>
    fetch(`${n3Url}/v1/status`).then(
      ({ ok }) => ok,
      () => false,
    );
  await eventually(async () => expect(await isServed()).toBe(true));
  const own = await browserFixture.open(`${n3Url}/ui/#live`);
  await eventually(async () => expect(await dataStatusOf(own, "n3")).toBe("catching up"));
  resumePeers();
  await returned;
  for (const each of [own, page])
    await eventually(async () => expect(await dataStatusOf(each, "n3")).toBe("up to date"));
});

it("the console shows members, registers and operation rates, and a change from three to five members", async () => {
  const page = await browserFixture.open(`${cluster.node("n1").info.httpUrl}/ui/#live`);
  await expectText(page, "Members", /Epoch \d+, stable: quorum is 2 of 3\./);
  expect(await memberNames(page)).toEqual(["n1", "n2", "n3"]);
  await expectText(page, "This node", "Node n1");
  expect(await page.getByRole("link", { name: "Cluster", exact: true }).getAttribute("aria-current")).toBe("page");

  const client = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
  try {
    await client.put("colour/sea", "blue");
    const registers = region(page, "Registers in this node's store");
    await registers.getByRole("searchbox", { name: "Prefix" }).fill("colour/");
    const row = registers.getByRole("row", { name: /colour\/sea/ });
    await eventually(async () => expect(await row.count()).toBe(1));
    const written = await row.innerText();
    const load = startWriteLoop(() => client.put("colour/sky", "grey"));
    await eventually(async () => expect(await plottedRate(page, "writes")).toBeGreaterThan(0));
    await client.put("colour/sea", "green");
    await eventually(async () => expect(await row.innerText()).not.toBe(written));
    await eventually(async () => expect(await registers.getByRole("row", { name: /colour\/sky/ }).count()).toBe(1));
    await load.stop();
    await eventually(async () => expect(await plottedRate(page, "writes")).toBe(0));

    const epoch = await epochOf(page);
    for (const name of ["n4", "n5"]) await cluster.start(name, ["--standby"]);
    const members = ["n1", "n2", "n3", "n4", "n5"].map((name) => ({ name, peerUrl: cluster.node(name).info.grpcUrl }));
    await client.reconfigure(members, { timeoutMs: hangMs });
    await expectText(page, "Members", /stable: quorum is 3 of 5\./);
    expect(await memberNames(page)).toEqual(["n1", "n2", "n3", "n4", "n5"]);
    expect(await epochOf(page)).toBe(epoch + 2);
    await expectText(page, "Membership change", `Epoch ${epoch + 2}`);
    await expectText(page, "Membership change", `Epoch ${epoch} `);
  } finally {
    client.close();
  }
});

it("the console shows when the node stopped responding, and keeps its last data on screen", async () => {
  const page = await browserFixture.open(`${cluster.node("n3").info.httpUrl}/ui/#live`);
  await expectText(page, "This node", "Node n3");
  browserFixture.ignoreErrors(
    /ERR_CONNECTION_REFUSED|ERR_EMPTY_RESPONSE|ERR_CONNECTION_RESET|ERR_SOCKET_NOT_CONNECTED/,
  );
  await cluster.node("n3").kill();
  await eventually(async () =>
    expect(await page.getByRole("status").allInnerTexts()).toContainEqual(
      expect.stringContaining("No response from this node since"),
    ),
  );
  await expectText(page, "This node", "Node n3");
});

/** Returns the text of a member's Data column. */
async function dataStatusOf(page: Page, name: string): Promise<string> {
  const row = region(page, "Members")
    .getByRole("row")
    .filter({ has: page.getByRole("rowheader", { name, exact: true }) });
  return await row.locator('[data-name="Data"]').innerText();
}

/** Writes in a loop until it is stopped. */
function startWriteLoop(write: () => Promise<unknown>): { readonly stop: () => Promise<void> } {
  let isOver = false;
  const run = async (): Promise<void> => {
    while (!isOver) await write();
  };
  const done = run();
  // Avoids an unhandled rejection if the caller never calls `stop`.
  done.catch(() => undefined);
  return {
    stop: async () => {
      isOver = true;
      await done;
    },
  };
}

async function memberNames(page: Page): Promise<readonly string[]> {
  return await region(page, "Members").getByRole("rowheader").allInnerTexts();
}

async function epochOf(page: Page): Promise<number> {
  return Number(/Epoch (\d+)/.exec(await panelText(page, "Members"))?.[1]);
}

/** Returns the latest value of one line in the operations plot, from its accessible label. */
async function plottedRate(page: Page, line: string): Promise<number> {
  const plot = page.getByRole("img", { name: /^Operations per second/ });
  const label = (await plot.getAttribute("aria-label")) ?? "";
  return Number(new RegExp(`${line} ([\\d.,]+)`).exec(label)?.[1]?.replaceAll(",", ""));
}
