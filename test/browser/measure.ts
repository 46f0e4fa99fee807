import type { Page } from "playwright-core";
import { dropdown, press, region, panelText } from "./support/page-actions.ts";
import { launchChromium } from "./support/chromium.ts";
import { recordLoadedFiles } from "./support/loaded-files.ts";
import { startSite } from "./support/site.ts";

// Prints the visualizer's performance on this machine: the size of the first load, steps per second, and search times.

const SECONDS = 5;
const SEARCH_MS = 60_000;
const examples = ["Broken: a missing comparison", "Broken: a quorum of one", "Broken: a reused ballot", "The launch"];

const site = await startSite();
const browser = await launchChromium();
try {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
  context.setDefaultTimeout(SEARCH_MS);
  const files = recordLoadedFiles(context);
  const page = await context.newPage();
  await page.goto(site.url);
  await region(page, "Network").waitFor();
  await page.waitForLoadState("networkidle");
  const bytes = (await files()).reduce((sum, { gzippedBytes }) => sum + gzippedBytes, 0);
  console.log(`first load: ${bytes} bytes, gzipped`);
  console.log(`steps per second at 60 / s: ${(await measureStepsPerSecond(page)).toFixed(1)}`);
  for (const example of examples) console.log(`${example}: ${await timeSearch(page, example)}`);
} finally {
  await Promise.all([browser.close(), site.close()]);
}

/** Measures how many steps of an automatic run the page renders per second, over several seconds. */
async function measureStepsPerSecond(page: Page): Promise<number> {
  // Faults keep the run going for longer than it is measured.
  await page.getByRole("checkbox", { name: "Inject faults" }).check();
  await dropdown(page, "Generals").selectOption("3");
  await dropdown(page, "Acceptors").selectOption("5");
  await dropdown(page, "Speed").selectOption("60 / s");
  await press(page, "Timeline", "Auto-run");
  const [startedAt, first] = [performance.now(), await currentStep(page)];
  await page.waitForTimeout(SECONDS * 1_000);
  const [endedAt, last] = [performance.now(), await currentStep(page)];
  if (await region(page, "Timeline").getByRole("button", { name: "Stop", exact: true }).isVisible())
    await press(page, "Timeline", "Stop");
  return ((last - first) / (endedAt - startedAt)) * 1_000;
}

async function currentStep(page: Page): Promise<number> {
  return Number(/(\d+) of \d+/.exec(await panelText(page, "Timeline"))?.[1]);
}

/** Searches an example for a violation. Returns the elapsed time and the page's verdict. */
async function timeSearch(page: Page, example: string): Promise<string> {
  await dropdown(page, "Example").selectOption(example);
  await press(page, "Verdict", "Find a violation");
  const startedAt = performance.now();
  await region(page, "Verdict")
    .getByText(/violation (was found|in) /i)
    .or(region(page, "Verdict").getByText(/no violation/i))
    .first()
    .waitFor();
  const seconds = ((performance.now() - startedAt) / 1_000).toFixed(1);
  const [, verdict = ""] =
    /((?:A violation was found|No violation)[^.:;]*)/.exec(await panelText(page, "Verdict")) ?? [];
  return `${seconds} s: ${verdict}`;
}
