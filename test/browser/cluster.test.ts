/// <reference lib="dom" />
import type { BrowserContextOptions, Page } from "playwright-core";
import { expect, it } from "vitest";
import { button, choice, press, region, textOf, textsOf } from "./support/acting.ts";
import { useVisits } from "./support/bed.ts";
import { expectText, soon } from "./support/expecting.ts";

const visits = useVisits();
/** More events than a membership change takes. */
const EVENTS_MAX = 400;
/** A shared link restores all of these panels except the first, because it does not include the branches. */
const panels = ["Cluster diagram", "Membership", "Node", "Request", "Events"];

it("grows a cluster from three to five members through joint configurations, by stepping and by running", async () => {
  const page = await openCluster();
  await expectText(page, "Membership", /stable: n1 n2 n3\b/);
  await press(page, "Membership", "Add a node");
  for (let count = 0; !(await textOf(page, "Membership")).includes("joint: n1 n2 n3 and n1 n2 n3 n4"); count++) {
    expect(count).toBeLessThan(EVENTS_MAX);
    await pressTime(page, "Step");
  }
  await pressTime(page, "Run");
  await expectText(page, "Membership", /stable: n1 n2 n3 n4\b/);
  await soon(() => button(page, "Membership", "Add a node").isEnabled()).toBe(true);
  await press(page, "Membership", "Add a node");
  await pressTime(page, "Run");
  await expectText(page, "Membership", /stable: n1 n2 n3 n4 n5\b/, 20_000);
  await expectText(page, "Membership", /n5: member, epoch 7/);
  await expectText(page, "Events", "n5 adopted");

  await choice(page, "Show node").selectOption("n2");
  await press(page, "Node", "Kill n2");
  await expectText(page, "Node", "n2: down");
  expect(await ask(page, "n1")).not.toMatch(/unknown|not applied/);
});

it("serves only the majority side of a partition, and both sides after it heals", async () => {
  const page = await openCluster();
  await region(page, "Partitions").getByRole("checkbox", { name: "n1", exact: true }).check();
  await press(page, "Partitions", "Create partition");
  await expectText(page, "Partitions", "n1 ∥ n2 n3");
  expect(await ask(page, "n1")).toContain("not applied: no quorum");
  expect(await ask(page, "n3")).not.toMatch(/unknown|not applied/);
  await press(page, "Partitions", "Heal all");
  expect(await ask(page, "n1")).not.toMatch(/unknown|not applied/);
});

it("partitions the nodes along a line drawn across the diagram with the mouse", async () => {
  const page = await openCluster();
  const [first, ...others] = await Promise.all(["n1", "n2", "n3"].map((name) => heightOf(page, name)));
  const between = ((first ?? 0) + Math.min(...others)) / 2;
  const drawing = await page.getByRole("group", { name: "Cluster diagram", exact: true }).boundingBox();
  if (drawing === null) throw new Error("the drawing is not seen");
  await press(page, "Partitions", "Draw a partition");
  await page.mouse.move(drawing.x + 5, between);
  await page.mouse.down();
  await page.mouse.move(drawing.x + drawing.width - 5, between, { steps: 5 });
  await page.mouse.up();
  await expectText(page, "Partitions", /n1 ∥ n2 n3|n2 n3 ∥ n1/);
  expect(await ask(page, "n1")).toContain("not applied: no quorum");
});

it("steps back to an earlier state, keeps the branch, and restores the run from its URL", async () => {
  const page = await openCluster();
  await put(page, "n1");
  for (let count = 0; count < 6; count++) await pressTime(page, "Step");
  await pressTime(page, "Next arrival");
  const later = await textsOf(page, panels);
  await pressTime(page, "Back");
  const before = await textsOf(page, panels);
  expect(before).not.toEqual(later);
  await pressTime(page, "Step");
  await soon(() => textsOf(page, panels)).toEqual(later);
  await pressTime(page, "Back");
  await soon(() => textsOf(page, panels)).toEqual(before);
  await page.getByRole("slider", { name: "Timeline", exact: true }).press("Home");
  await soon(() => textOf(page, "Request")).toContain("No requests yet.");
  await press(page, "Node", "Kill n1");
  await expectText(page, "Cluster diagram", "Branch 1");
  const shared = panels.slice(1);
  const end = await textsOf(page, shared);
  await soon(() => page.url()).toContain("#cluster=");
  // The address follows the run with a delay, so it may still describe an earlier step.
  let address = page.url();
  let other = await visits.open(address);
  await soon(async () => {
    if (address !== page.url()) {
      address = page.url();
      other = await visits.open(address);
    }
    return await textsOf(other, shared);
  }).toEqual(end);
});

it("shares a link to the current state, both right after an operation and while the simulation runs", async () => {
  const page = await openCluster({ permissions: ["clipboard-read", "clipboard-write"] });
  const time = page.getByRole("group", { name: "Time", exact: true });
  await put(page, "n1");
  const asked = await share(page);
  await soon(() => textOf(asked, "Request")).toContain("waiting for a quorum");

  await press(page, "Membership", "Add a node");
  await choice(page, "Speed").selectOption("slow");
  await pressTime(page, "Run");
  const running = await share(page);
  expect(await time.getByRole("button", { name: "Pause", exact: true }).count()).toBe(1);
  await soon(() => textOf(running, "Membership")).toContain("n4: ");
});

it("reports an invalid character next to the key field, and sends requests through a running node", async () => {
  const page = await openCluster();
  const key = region(page, "Request").getByRole("textbox", { name: "Key", exact: true });
  await key.fill("città");
  await expectText(page, "Request", /Key: .*“à”/);
  await key.fill("city");
  await choice(page, "Show node").selectOption("n1");
  await press(page, "Node", "Kill n1");
  await press(page, "Request", "Send");
  await expectText(page, "Request", "city · n2");
});

it("holds frames until the user delivers, drops or duplicates them", async () => {
  const page = await openCluster();
  await pressTime(page, "Hold frames");
  await put(page, "n1");
  const frames = page.getByRole("list", { name: "Frames in flight", exact: true });
  await soon(() => frames.getByRole("button", { name: /^Deliver n1 to / }).count()).toBeGreaterThan(1);
  const sent = await frames.getByRole("button", { name: /^Deliver n1 to / }).count();
  for (let count = 0; count < 6; count++) await pressTime(page, "Step");
  expect(await frames.getByRole("button", { name: /^Deliver n1 to / }).count()).toBeGreaterThanOrEqual(sent);

  const [lose, duplicate] = ["Drop", "Duplicate"].map((kind) =>
    frames.getByRole("button", { name: new RegExp(`^${kind} n1 to `) }),
  );
  const before = (await duplicate?.count()) ?? 0;
  await duplicate?.first().click();
  await soon(() => duplicate?.count()).toBe(before + 1);
  await lose?.first().click();
  await soon(() => lose?.count()).toBe(before);

  const told = page.getByRole("list", { name: "Client results" }).getByRole("listitem").first();
  for (let count = 0; (await told.innerText()).includes("waiting for a quorum"); count++) {
    expect(count).toBeLessThan(EVENTS_MAX);
    await page.getByRole("button", { name: "Deliver the oldest", exact: true }).click();
  }
  expect(await told.innerText()).not.toMatch(/unknown|not applied/);
});

async function openCluster(options: BrowserContextOptions = {}): Promise<Page> {
  const page = await visits.visit("#cluster", options);
  await expectText(page, "Membership", "stable:");
  await choice(page, "Speed").selectOption("fast");
  return page;
}

/** Presses a button in the Time group and waits until the displayed status changes. */
async function pressTime(page: Page, name: string): Promise<void> {
  const time = page.getByRole("group", { name: "Time", exact: true });
  const before = await time.getByRole("status").innerText();
  await time.getByRole("button", { name, exact: true }).click();
  await soon(() => time.getByRole("status").innerText()).not.toBe(before);
}

/** Returns the vertical screen position of a node's center. */
async function heightOf(page: Page, name: string): Promise<number> {
  const node = page
    .getByRole("group", { name: "Cluster diagram", exact: true })
    .getByRole("button", { name: new RegExp(`^${name}:`) });
  const box = await node.boundingBox();
  if (box === null) throw new Error(`${name} is not seen`);
  return box.y + box.height / 2;
}

/** Presses Share and opens the copied link in a new browser context. */
async function share(page: Page): Promise<Page> {
  await page.evaluate(() => navigator.clipboard.writeText(""));
  await page.getByRole("button", { name: "Share", exact: true }).click();
  const copied = () => page.evaluate(() => navigator.clipboard.readText());
  await soon(copied).not.toBe("");
  const other = await visits.open(await copied());
  await expectText(other, "Membership", "stable:");
  return other;
}

/** Puts a value through a node. */
async function put(page: Page, node: string): Promise<void> {
  await region(page, "Request").getByRole("combobox", { name: "Via node", exact: true }).selectOption(node);
  await press(page, "Request", "Send");
}

/** Puts a value through a node, runs the simulation until it is idle, and returns the client's result. */
async function ask(page: Page, node: string): Promise<string> {
  const told = page.getByRole("list", { name: "Client results" }).getByRole("listitem");
  const count = await told.filter({ hasText: "put" }).count();
  await put(page, node);
  await soon(() => told.filter({ hasText: "put" }).count()).toBe(count + 1);
  await pressTime(page, "Until idle");
  await soon(() => told.first().innerText()).not.toContain("waiting for a quorum");
  return await told.first().innerText();
}
