/// <reference lib="dom" />
import { eventually } from "@quorate/harness/wait";
import type { BrowserContextOptions, Page } from "playwright-core";
import { expect, it } from "vitest";
import { button, dropdown, press, region, panelText, panelTexts } from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { expectText } from "./support/assertions.ts";

const browserFixture = useBrowser();
/** An upper bound on the number of simulation events in a membership change. */
const EVENTS_MAX = 400;
/** A shared link restores all of these panels except the first, which lists branches that the link does not include. */
const panels = ["Cluster diagram", "Membership", "Node", "Request", "Events"];

it("the simulated cluster grows from three to five members through joint configurations, with the Step and Run buttons", async () => {
  const page = await openCluster();
  await expectText(page, "Membership", /stable: n1 n2 n3\b/);
  await press(page, "Membership", "Add a node");
  for (let count = 0; !(await panelText(page, "Membership")).includes("joint: n1 n2 n3 and n1 n2 n3 n4"); count++) {
    expect(count).toBeLessThan(EVENTS_MAX);
    await pressTimeButton(page, "Step");
  }
  await pressTimeButton(page, "Run");
  await expectText(page, "Membership", /stable: n1 n2 n3 n4\b/);
  await eventually(async () => expect(await button(page, "Membership", "Add a node").isEnabled()).toBe(true));
  await press(page, "Membership", "Add a node");
  await pressTimeButton(page, "Run");
  await expectText(page, "Membership", /stable: n1 n2 n3 n4 n5\b/);
  await expectText(page, "Membership", /n5: member, epoch 7/);
  await expectText(page, "Events", "n5 adopted");

  await dropdown(page, "Show node").selectOption("n2");
  await press(page, "Node", "Kill n2");
  await expectText(page, "Node", "n2: down");
  expect(await putAndReadResult(page, "n1")).not.toMatch(/unknown|not applied/);
});

it("the simulated cluster serves only the majority side of a partition, and both sides after it heals", async () => {
  const page = await openCluster();
  await region(page, "Partitions").getByRole("checkbox", { name: "n1", exact: true }).check();
  await press(page, "Partitions", "Create partition");
  await expectText(page, "Partitions", "n1 ∥ n2 n3");
  expect(await putAndReadResult(page, "n1")).toContain("not applied: no quorum");
  expect(await putAndReadResult(page, "n3")).not.toMatch(/unknown|not applied/);
  await press(page, "Partitions", "Heal all");
  expect(await putAndReadResult(page, "n1")).not.toMatch(/unknown|not applied/);
});

it("dragging a line across the diagram partitions the nodes", async () => {
  const page = await openCluster();
  const [first, ...others] = await Promise.all(["n1", "n2", "n3"].map((name) => nodeCenterY(page, name)));
  const between = ((first ?? 0) + Math.min(...others)) / 2;
  const drawing = await page.getByRole("group", { name: "Cluster diagram", exact: true }).boundingBox();
  if (drawing === null) throw new Error("the drawing is not seen");
  await press(page, "Partitions", "Draw a partition");
  await page.mouse.move(drawing.x + 5, between);
  await page.mouse.down();
  await page.mouse.move(drawing.x + drawing.width - 5, between, { steps: 5 });
  await page.mouse.up();
  await expectText(page, "Partitions", /n1 ∥ n2 n3|n2 n3 ∥ n1/);
  expect(await putAndReadResult(page, "n1")).toContain("not applied: no quorum");
});

it("a user action after stepping back keeps the later steps as a branch, and the URL restores the run", async () => {
  const page = await openCluster();
  await put(page, "n1");
  for (let count = 0; count < 6; count++) await pressTimeButton(page, "Step");
  await pressTimeButton(page, "Next arrival");
  const later = await panelTexts(page, panels);
  await pressTimeButton(page, "Back");
  const before = await panelTexts(page, panels);
  expect(before).not.toEqual(later);
  await pressTimeButton(page, "Step");
  await eventually(async () => expect(await panelTexts(page, panels)).toEqual(later));
  await pressTimeButton(page, "Back");
  await eventually(async () => expect(await panelTexts(page, panels)).toEqual(before));
  await page.getByRole("slider", { name: "Timeline", exact: true }).press("Home");
  await eventually(async () => expect(await panelText(page, "Request")).toContain("No requests yet."));
  await press(page, "Node", "Kill n1");
  await expectText(page, "Cluster diagram", "Branch 1");
  const shared = panels.slice(1);
  const end = await panelTexts(page, shared);
  await eventually(() => expect(page.url()).toContain("#cluster="));
  // The page updates its URL with a delay, so the URL may still describe an earlier step.
  let address = page.url();
  let other = await browserFixture.open(address);
  await eventually(async () => {
    if (address !== page.url()) {
      address = page.url();
      other = await browserFixture.open(address);
    }
    expect(await panelTexts(other, shared)).toEqual(end);
  });
});

it("the Share link restores the current state, both right after an operation and while the simulation runs", async () => {
  const page = await openCluster({ permissions: ["clipboard-read", "clipboard-write"] });
  const time = page.getByRole("group", { name: "Time", exact: true });
  await put(page, "n1");
  const afterPut = await openSharedLink(page);
  await eventually(async () => expect(await panelText(afterPut, "Request")).toContain("waiting for a quorum"));

  await press(page, "Membership", "Add a node");
  await dropdown(page, "Speed").selectOption("slow");
  await pressTimeButton(page, "Run");
  const running = await openSharedLink(page);
  expect(await time.getByRole("button", { name: "Pause", exact: true }).count()).toBe(1);
  await eventually(async () => expect(await panelText(running, "Membership")).toContain("n4: "));
});

it("the request form reports an invalid character in the key, and sends requests through a running node", async () => {
  const page = await openCluster();
  const key = region(page, "Request").getByRole("textbox", { name: "Key", exact: true });
  await key.fill("città");
  await expectText(page, "Request", /Key: .*“à”/);
  await key.fill("city");
  await dropdown(page, "Show node").selectOption("n1");
  await press(page, "Node", "Kill n1");
  await press(page, "Request", "Send");
  await expectText(page, "Request", "city · n2");
});

it("held network frames wait until the user delivers, drops or duplicates them", async () => {
  const page = await openCluster();
  await pressTimeButton(page, "Hold frames");
  await put(page, "n1");
  const frames = page.getByRole("list", { name: "Frames in flight", exact: true });
  await eventually(async () =>
    expect(await frames.getByRole("button", { name: /^Deliver n1 to / }).count()).toBeGreaterThan(1),
  );
  const sent = await frames.getByRole("button", { name: /^Deliver n1 to / }).count();
  for (let count = 0; count < 6; count++) await pressTimeButton(page, "Step");
  expect(await frames.getByRole("button", { name: /^Deliver n1 to / }).count()).toBeGreaterThanOrEqual(sent);

  const [lose, duplicate] = ["Drop", "Duplicate"].map((kind) =>
    frames.getByRole("button", { name: new RegExp(`^${kind} n1 to `) }),
  );
  const before = (await duplicate?.count()) ?? 0;
  await duplicate?.first().click();
  await eventually(async () => expect(await duplicate?.count()).toBe(before + 1));
  await lose?.first().click();
  await eventually(async () => expect(await lose?.count()).toBe(before));

  const results = page.getByRole("list", { name: "Client results" }).getByRole("listitem").first();
  for (let count = 0; (await results.innerText()).includes("waiting for a quorum"); count++) {
    expect(count).toBeLessThan(EVENTS_MAX);
    await page.getByRole("button", { name: "Deliver the oldest", exact: true }).click();
  }
  expect(await results.innerText()).not.toMatch(/unknown|not applied/);
});

async function openCluster(options: BrowserContextOptions = {}): Promise<Page> {
  const page = await browserFixture.visit("#cluster", options);
  await expectText(page, "Membership", "stable:");
  await dropdown(page, "Speed").selectOption("fast");
  return page;
}

/** Presses a button in the Time group and waits until the displayed status changes. */
async function pressTimeButton(page: Page, name: string): Promise<void> {
  const time = page.getByRole("group", { name: "Time", exact: true });
  const before = await time.getByRole("status").innerText();
  await time.getByRole("button", { name, exact: true }).click();
  await eventually(async () => expect(await time.getByRole("status").innerText()).not.toBe(before));
}

/** Returns the vertical screen position of a node's center. */
async function nodeCenterY(page: Page, name: string): Promise<number> {
  const node = page
    .getByRole("group", { name: "Cluster diagram", exact: true })
    .getByRole("button", { name: new RegExp(`^${name}:`) });
  const box = await node.boundingBox();
  if (box === null) throw new Error(`${name} is not seen`);
  return box.y + box.height / 2;
}

/** Presses Share and opens the copied link in a new browser context. */
async function openSharedLink(page: Page): Promise<Page> {
  await page.evaluate(() => navigator.clipboard.writeText(""));
  await page.getByRole("button", { name: "Share", exact: true }).click();
  const readClipboard = () => page.evaluate(() => navigator.clipboard.readText());
  await eventually(async () => expect(await readClipboard()).not.toBe(""));
  const other = await browserFixture.open(await readClipboard());
  await expectText(other, "Membership", "stable:");
  return other;
}

/** Puts a value through a node. */
async function put(page: Page, node: string): Promise<void> {
  await region(page, "Request").getByRole("combobox", { name: "Via node", exact: true }).selectOption(node);
  await press(page, "Request", "Send");
}

/** Puts a value through a node, runs the simulation until it is idle, and returns the client's result. */
async function putAndReadResult(page: Page, node: string): Promise<string> {
  const results = page.getByRole("list", { name: "Client results" }).getByRole("listitem");
  const count = await results.filter({ hasText: "put" }).count();
  await put(page, node);
  await eventually(async () => expect(await results.filter({ hasText: "put" }).count()).toBe(count + 1));
  await pressTimeButton(page, "Until idle");
  await eventually(async () => expect(await results.first().innerText()).not.toContain("waiting for a quorum"));
  return await results.first().innerText();
}
