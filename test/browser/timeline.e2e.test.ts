import { eventually } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import {
  button,
  dropdown,
  deliverRoundTrips,
  messagesInFlight,
  press,
  region,
  statePanels,
  panelText,
  panelTexts,
} from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { expectText } from "./support/assertions.ts";

const browserFixture = useBrowser();

it("stepping back and then forward restores every state exactly", async () => {
  const page = await browserFixture.visit();
  const states = [await panelTexts(page, statePanels)];
  const pressAndRecord = async (panel: string, name: string, at?: string): Promise<void> => {
    await press(page, panel, name, at);
    states.push(await panelTexts(page, statePanels));
  };
  await pressAndRecord("Lee", "Start");
  for (let count = 0; await button(page, "Lee", "Step").isEnabled(); count++) {
    expect(count).toBeLessThan(60);
    await pressAndRecord("Lee", "Step");
  }
  await pressAndRecord("Network", "Deliver", "prepare 100 · Lee → A0");
  await pressAndRecord("Acceptors", "Crash", "A0");
  await pressAndRecord("Network", "Duplicate", "prepare 100 · Lee → A1");
  await pressAndRecord("Network", "Drop", "prepare 100 · Lee → A2");
  await pressAndRecord("Lee", "Crash");

  for (const wanted of states.toReversed().slice(1)) {
    await press(page, "Timeline", "Back");
    expect(await panelTexts(page, statePanels)).toEqual(wanted);
  }
  expect(await button(page, "Timeline", "Back").isEnabled()).toBe(false);
  for (const wanted of states.slice(1)) {
    await press(page, "Timeline", "Forward");
    expect(await panelTexts(page, statePanels)).toEqual(wanted);
  }
  expect(await button(page, "Timeline", "Forward").isEnabled()).toBe(false);

  const scrubber = region(page, "Timeline").getByRole("slider", { name: "Event" });
  await scrubber.fill("3");
  expect(await panelTexts(page, statePanels)).toEqual(states[3]);
  await scrubber.press("End");
  expect(await panelTexts(page, statePanels)).toEqual(states.at(-1));
});

it("the timeline keeps the old branch when the user takes a different action after stepping back", async () => {
  const page = await browserFixture.visit();
  await sendPrepares(page);
  await press(page, "Network", "Drop", "prepare 100 · Lee → A0");
  const first = await panelTexts(page, statePanels);
  expect(await dropdown(page, "Branch").count()).toBe(0);
  await press(page, "Timeline", "Back");
  await press(page, "Network", "Deliver", "prepare 100 · Lee → A0");
  const second = await panelTexts(page, statePanels);
  const branches = dropdown(page, "Branch");
  expect(await branches.getByRole("option").count()).toBe(2);
  await branches.selectOption({ index: 0 });
  expect(await panelTexts(page, statePanels)).toEqual(first);
  await branches.selectOption({ index: 1 });
  expect(await panelTexts(page, statePanels)).toEqual(second);
});

it("the space-time diagram shows the run and can be navigated by mouse and keyboard", async () => {
  const page = await browserFixture.visit();
  await sendPrepares(page);
  await deliverRoundTrips(page, "prepare 100", "Lee", "A0", "A1");
  await expectText(page, "Timeline", /\b(\d+) of \1\b/);
  const diagram = region(page, "Space-time").getByRole("slider");
  await eventually(async () => expect((await diagram.getAttribute("aria-valuetext")) ?? "").toContain("quorum"));
  const end = await panelText(page, "Timeline");
  await diagram.press("Home");
  await expectText(page, "Timeline", /\b0 of \d+/);
  await expectText(page, "Lee", "not started");
  await diagram.press("End");
  expect(await panelText(page, "Timeline")).toBe(end);
  const box = await diagram.boundingBox();
  if (box === null) throw new Error("the diagram is not seen");
  await diagram.evaluate((frame) => (frame.scrollTop = 0));
  // The first row is just below the process names.
  await page.mouse.click(box.x + box.width / 3, box.y + 40);
  await expectText(page, "Timeline", /\b0 of \d+/);
});

it("the panels highlight the variables and promises that the last step changed", async () => {
  const page = await browserFixture.visit();
  await sendPrepares(page);
  await press(page, "Timeline", "Back");
  await press(page, "Timeline", "Forward");
  const before = await textsWithDescription(page, "Acceptors", "changed");
  expect(before).toEqual([]);
  await press(page, "Network", "Deliver", "prepare 100 · Lee → A1");
  expect(await textsWithDescription(page, "Acceptors", "changed")).toEqual(["100"]);
  expect(await textsWithDescription(page, "Watch", "changed")).toEqual([]);
  await deliverRoundTrips(page, "prepare 100", "Lee", "A0");
  await press(page, "Network", "Deliver", "promise 100 · A1 → Lee");
  await press(page, "Lee", "Step");
  expect(await textsWithDescription(page, "Watch", "changed")).toContain("true");
});

it("messages in flight can be reordered by dragging", async () => {
  const page = await browserFixture.visit();
  await sendPrepares(page);
  const [first = "", second = "", third = ""] = await messagesInFlight(page);
  const grip = await dragHandlePosition(page, first);
  const target = await dragHandlePosition(page, third);
  await page.mouse.move(grip.x, grip.y);
  await page.mouse.down();
  await page.mouse.move(target.x, (grip.y + target.y) / 2, { steps: 4 });
  await page.mouse.move(target.x, target.y, { steps: 4 });
  await page.mouse.up();
  await eventually(async () => expect(await messagesInFlight(page)).toEqual([second, third, first]));
  await press(page, "Timeline", "Back");
  expect(await messagesInFlight(page)).toEqual([first, second, third]);
});

it("an automatic run is identical for the same seed, and differs for another seed", async () => {
  const runs = [];
  for (const seed of ["7", "7", "8"]) {
    const page = await browserFixture.visit();
    const field = page.getByRole("spinbutton", { name: "Seed", exact: true });
    await field.fill(seed);
    await field.press("Enter");
    await dropdown(page, "Speed").selectOption("60 / s");
    await press(page, "Timeline", "Auto-run");
    await expectText(page, "Timeline", /\b([3-9]\d) of \1\b/);
    await press(page, "Timeline", "Stop");
    await press(page, "Timeline", "Run to the end");
    for (const name of ["Lee", "Ross"]) await expectText(page, name, "finished:");
    runs.push(await panelTexts(page, [...statePanels, "Timeline", "Events"]));
    await expectText(page, "Verdict", "linearizable so far");
  }
  expect(runs[1]).toEqual(runs[0]);
  expect(runs[2]).not.toEqual(runs[0]);
});

async function sendPrepares(page: Page): Promise<void> {
  await press(page, "Lee", "Start");
  await press(page, "Lee", "To next message");
  await eventually(async () => expect(await messagesInFlight(page)).toHaveLength(3));
}

/** Returns the texts in a panel that have this `aria-description`. */
async function textsWithDescription(page: Page, panel: string, description: string): Promise<readonly string[]> {
  return await region(page, panel).evaluate((root, wanted) => {
    const marked = [...root.querySelectorAll("[aria-description]")];
    return marked.filter((each) => each.getAttribute("aria-description") === wanted).map((each) => each.textContent);
  }, description);
}

/** Returns the position of the drag handle in a message's row. */
async function dragHandlePosition(page: Page, title: string): Promise<{ readonly x: number; readonly y: number }> {
  const row = region(page, "Network").getByRole("listitem", { name: title, exact: true });
  const box = await row.getByText("⠿").boundingBox();
  if (box === null) throw new Error(`${title} is not seen`);
  return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
}
