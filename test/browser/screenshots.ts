import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "@quorate/harness/ports";
import { type Cluster, type ClusterOptions, startCluster } from "@quorate/harness";
import type { Page } from "playwright-core";
import { button, deliver, deliverRoundTrips, press, region } from "./support/page-actions.ts";
import { launchChromium } from "./support/chromium.ts";
import { isGoalReached } from "./support/lesson.ts";
import { recompressPng } from "./support/png.ts";
import { startSite } from "./support/site.ts";
import { signIn } from "./support/console.ts";
import { addAdministrator, withClient } from "../cluster/support/cluster-fixture.ts";

// Writes the screenshots for the documentation: each view on a desktop and on a phone.

const folder = join(import.meta.dirname, "../../apps/visualizer/screenshots");
const shop = join(import.meta.dirname, "../../examples/shop/src/shop.ts");
const desktop = { width: 1280, height: 800 };
const phone = { width: 390, height: 844 };
const ACTION_MS = 20_000;
/** Long enough for the plots of a live node to show data. */
const LOAD_MS = 20_000;

const browser = await launchChromium();
try {
  await mkdir(folder, { recursive: true });
  const site = await startSite();
  try {
    await captureView("code", `${site.url}#code`, setUpCodeView, "Network");
    await captureView("space-time", `${site.url}#lesson=conflict`, setUpSpaceTimeView, "Time");
    await captureView("course", `${site.url}#course=highest-ballot/3`, (page) => region(page, "Diagram").waitFor());
    await captureView("switch", `${site.url}#course=switch/3`, (page) => region(page, "Diagram").waitFor());
    await captureView("lesson", `${site.url}#lesson=conflict`, (page) => advanceLesson(page, 21));
    await captureView("joint", `${site.url}#lesson=joint`, (page) => advanceLesson(page, 20));
    await captureView("witness", `${site.url}#lesson=witness`, setUpWitnessLesson);
    await captureView("cluster", `${site.url}#cluster`, setUpClusterView);
  } finally {
    await site.close();
  }
  await captureLiveView("live", { names: ["n1", "n2", "n3"], flags: [] }, setUpLiveView);
  await captureLiveView("keys", { names: ["n1"], flags: [] }, setUpKeysView);
  await captureLiveView("instances", { names: ["n1"], flags: ["--machines", shop] }, setUpInstancesView);
} finally {
  await browser.close();
}

/** Opens a URL, runs `act` to set up the page, and takes its screenshots. */
async function captureView(name: string, url: string, act: (page: Page) => Promise<void>, tab?: string): Promise<void> {
  const context = await browser.newContext({
    viewport: desktop,
    colorScheme: "light",
    locale: "en",
    reducedMotion: "reduce",
  });
  try {
    context.setDefaultTimeout(ACTION_MS);
    const page = await context.newPage();
    await page.goto(url);
    await act(page);
    await saveScreenshots(page, `${name}-desktop`);
    if (name === "code" || name === "lesson") {
      await page.emulateMedia({ colorScheme: "dark" });
      await saveScreenshots(page, `${name}-desktop-dark`);
      await page.emulateMedia({ colorScheme: "light" });
    }
    await page.setViewportSize(phone);
    await page.evaluate("scrollTo(0, 0)");
    if (tab !== undefined) await page.getByRole("tab", { name: tab, exact: true }).click();
    await saveScreenshots(page, `${name}-phone`);
  } finally {
    await context.close();
  }
}

async function saveScreenshots(page: Page, name: string): Promise<void> {
  // The layout reflects a new size or color scheme after two frames.
  await page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))");
  const png = await page.screenshot({ animations: "disabled", caret: "hide" });
  await writeFile(join(folder, `${name}.png`), recompressPng(png));
  console.log(`${name}.png`);
}

async function setUpCodeView(page: Page): Promise<void> {
  await press(page, "Lee", "Start");
  await press(page, "Lee", "To next message");
  await deliverRoundTrips(page, "prepare 100", "Lee", "A0", "A1");
  await press(page, "Lee", "To next message");
  await press(page, "Ross", "Start");
  await press(page, "Ross", "To next message");
  await deliver(page, "accept 100 · Lee → A0", "prepare 101 · Ross → A1", "prepare 101 · Ross → A2");
  await page.evaluate("scrollTo(0, 0)");
}

async function setUpSpaceTimeView(page: Page): Promise<void> {
  while (!(await isGoalReached(page))) await press(page, "Lesson", "Play step");
  await page.getByRole("button", { name: "Exit lesson", exact: true }).click();
  await region(page, "Space-time").evaluate((panel) => panel.scrollIntoView({ block: "end" }));
}

/** Performs the first actions of a lesson. */
async function advanceLesson(page: Page, actions: number): Promise<void> {
  for (let count = 0; count < actions; count++) await press(page, "Lesson", "Next action");
  await page.mouse.move(0, 0);
}

async function setUpWitnessLesson(page: Page): Promise<void> {
  for (const name of ["Write apple through n1", "Isolate n2 and write pear", "Wait for the failover"]) {
    await button(page, "Lesson", name).click();
  }
  await button(page, "Lesson", "Read through n2").waitFor();
  await page.mouse.move(0, 0);
}

async function setUpClusterView(page: Page): Promise<void> {
  const time = page.getByRole("group", { name: "Time", exact: true });
  for (const key of ["colour", "shape", "taste"]) {
    await region(page, "Request").getByRole("textbox", { name: "Key", exact: true }).fill(key);
    await press(page, "Request", "Send");
    await time.getByRole("button", { name: "Until idle", exact: true }).click();
  }
  await press(page, "Membership", "Add a node");
  const membership = region(page, "Membership").getByText(/joint: n1 n2 n3 and n1 n2 n3 n4/);
  while ((await membership.count()) === 0)
    await time.getByRole("button", { name: "Next arrival", exact: true }).click();
  await page.evaluate("scrollTo(0, 0)");
}

/** Starts a cluster, and captures the console of its first node. */
async function captureLiveView(
  name: string,
  options: ClusterOptions,
  setUp: (page: Page, cluster: Cluster) => Promise<void>,
): Promise<void> {
  const cluster = await startCluster(options);
  try {
    await captureView(name, `${cluster.node("n1").info.httpUrl}/ui/#live`, (page) => setUp(page, cluster));
  } finally {
    await cluster.close();
  }
}

async function setUpLiveView(page: Page, cluster: Cluster): Promise<void> {
  await withClient({ endpoints: cluster.endpoints("n1") }, async (client) => {
    for (const name of ["n4", "n5"]) await cluster.start(name, ["--standby"]);
    const members = cluster.runningNodes().map(({ name, info }) => ({ name, peerUrl: info.grpcUrl }));
    const until = performance.now() + LOAD_MS;
    for (let turn = 0; performance.now() < until; turn++) {
      await client.put(`colour/${turn % 20}`, "blue");
      if (turn === 200) await client.reconfigure(members);
      // Varies the delay so that the screenshot shows a fluctuating load.
      await sleep(5 + 5 * Math.sin(turn / 300));
    }
  });
  await region(page, "Members")
    .getByText(/stable: quorum is 3 of 5/)
    .waitFor();
}

/** Shows keys of several kinds to a user who has signed in. */
async function setUpKeysView(page: Page, cluster: Cluster): Promise<void> {
  const endpoints = cluster.endpoints("n1");
  const token = await withClient({ endpoints }, addAdministrator);
  await withClient({ endpoints, token }, async (client) => {
    await client.put("config/checkout", '{"currency":"EUR","retries":3,"providers":["card","invoice"]}');
    await client.put("config/motd", "The shop closes at noon on Friday.");
    await client.put("flags/new-search", "true");
    await client.put("greeting", "hello");
    await client.put("images/logo", Buffer.from("89504e470d0a1a0a0000000d4948445200000040", "hex"));
    for (const zone of ["a", "b", "c"])
      await client.put(`services/api/${zone}`, `{"url":"https://api-${zone}.example.com"}`);
    await client.auth.change({ enabled: true });
  });
  await signIn(page, token);
  await page.getByRole("link", { name: "Keys", exact: true }).click();
  await page.getByRole("link", { name: "greeting" }).waitFor();
  await page.mouse.move(0, 0);
}

/** Shows an order whose payment service is down. */
async function setUpInstancesView(page: Page, cluster: Cluster): Promise<void> {
  const payments = `http://127.0.0.1:${await freePort()}`;
  const charge = () =>
    fetch(payments).then(
      () => null,
      (error: Error) => Promise.reject(Object.assign(error, { retryAfterMs: 45 * 60_000 })),
    );
  await withClient({ endpoints: cluster.endpoints("n1") }, async (client) => {
    client.work("order", { charge }, { onError: () => {} });
    await client.machine("article", "tea").execute("supply", { count: 6, priceCents: 450 });
    await client.machine("order", "1001").execute("place", { sku: "tea", count: 2, email: "buyer@example.com" });
    await page.goto(page.url().replace("#live", "#console/instance?machine=order&id=1001"));
    await region(page, "State")
      .getByText(/"open"/)
      .waitFor();
    await client.machine("order", "1001").execute("pay", { card: "4242" });
    await page.getByText("Stack trace").waitFor();
    await region(page, "Timeline").getByText('"paying"').waitFor();
  });
}
