/// <reference lib="dom" />
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import {
  button,
  dropdown,
  deliver,
  waitForRepaint,
  deliverRoundTrips,
  messagesInFlight,
  press,
  panelText,
} from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { expectText } from "./support/assertions.ts";
import { type Highlight, readHighlight } from "./support/highlight.ts";

const browserFixture = useBrowser();
/** Tall enough to show both code editors in full. */
const tall = { viewport: { width: 1280, height: 1400 } };
/** Far more steps than a proposer needs to reach its next wait, so that a test fails if it never gets there. */
const STEPS_MAX = 60;

it("a stepped proposer waits for promises, continues after two of three, and runs to completion", async () => {
  const page = await browserFixture.visit("#code", tall);
  await expectText(page, "Lee", "not started");
  expect(await button(page, "Lee", "Step").isEnabled()).toBe(false);
  await press(page, "Lee", "Start");

  const preparing = await stepUntilBlocked(page, "Lee");
  expect(preparing[0]?.text).toBe("Machine");
  expect(preparing.some(({ line }) => line.includes("newBallot()"))).toBe(true);
  expect(preparing.at(-1)?.line).toContain("await ask(acceptors, promise");
  await expectText(page, "Lee", "waiting for 2 more promises");
  expect(await messagesInFlight(page)).toEqual([
    "prepare 100 · Lee → A0",
    "prepare 100 · Lee → A1",
    "prepare 100 · Lee → A2",
  ]);

  await deliverRoundTrips(page, "prepare 100", "Lee", "A2");
  await expectText(page, "Lee", "waiting for 1 more promise");
  expect(await button(page, "Lee", "Step").isEnabled()).toBe(false);
  await deliverRoundTrips(page, "prepare 100", "Lee", "A0");
  expect(await button(page, "Lee", "Step").isEnabled()).toBe(true);
  expect(await messagesInFlight(page)).toEqual(["prepare 100 · Lee → A1"]);

  const accepting = await stepUntilBlocked(page, "Lee");
  expect(accepting.at(-1)?.line).toContain("await ask(acceptors, accept");
  const returned = accepting.findIndex(
    ({ text, line }) => text === "Machine" && line.startsWith("return { signed, launched"),
  );
  expect(returned).toBeGreaterThan(accepting.findIndex(({ line }) => line.startsWith("const value = action(")));
  await deliverRoundTrips(page, "accept 100", "Lee", "A1", "A2");

  await stepUntilBlocked(page, "Lee");
  await expectText(page, "Lee", 'finished: "signed off"');
  await expectText(page, "Operations", "Lee: sign");
  await expectText(page, "Verdict", "linearizable so far");
  const acceptors = await panelText(page, "Acceptors");
  expect(acceptors).toMatch(/A0 launch 100 – .*A1 launch 200 100 .*A2 launch 200 100 /);
});

it("when two proposers are stepped alternately, one loses the ballot conflict, retries and completes", async () => {
  const page = await browserFixture.visit("#code", tall);
  await press(page, "Lee", "Start");
  await press(page, "Ross", "Start");
  const [lee, ross] = await stepAlternately(page);
  expect(lee).toBe(ross);
  for (const general of ["Lee", "Ross"]) {
    await expectText(page, general, "waiting for 2 more promises");
    expect((await readHighlight(page, general)).line).toContain("await ask(acceptors, promise");
  }
  expect(await messagesInFlight(page)).toHaveLength(6);

  await deliverRoundTrips(page, "prepare 100", "Lee", "A0", "A1");
  await deliverRoundTrips(page, "prepare 101", "Ross", "A1", "A2");
  await stepAlternately(page);
  await deliverRoundTrips(page, "accept 101", "Ross", "A1", "A2");
  await deliver(page, "accept 100 · Lee → A1", "refusal of accept 100 · A1 → Lee");
  await deliver(page, "accept 100 · Lee → A2", "refusal of accept 100 · A2 → Lee");
  await stepAlternately(page);
  await expectText(page, "Ross", 'finished: "signed off"');

  await expectText(page, "Lee", "waiting for 2 more promises");
  await deliverRoundTrips(page, "prepare 300", "Lee", "A1", "A2");
  await stepAlternately(page);
  await deliverRoundTrips(page, "accept 300", "Lee", "A1", "A2");
  await stepAlternately(page);
  await expectText(page, "Lee", 'finished: "launched"');
  await expectText(page, "Verdict", "linearizable so far");
});

it("the debugger steps over a call, runs to the next message, and runs one proposer while the other stays idle", async () => {
  const page = await browserFixture.visit("#code", tall);
  await press(page, "Lee", "Start");
  await press(page, "Lee", "To next message");
  await expectText(page, "Lee", "waiting for 2 more promises");
  await deliverRoundTrips(page, "prepare 100", "Lee", "A0", "A1");
  for (let count = 0; !(await readHighlight(page, "Lee")).line.startsWith("const value = action("); count++) {
    expect(count).toBeLessThan(STEPS_MAX);
    await press(page, "Lee", "Step");
  }
  const { number } = await readHighlight(page, "Lee");
  await press(page, "Lee", "Step over");
  expect(await readHighlight(page, "Lee")).toMatchObject({ text: "Engine", number: number + 1 });
  await expectText(page, "Watch", "value");

  await dropdown(page, "Speed").selectOption("60 / s");
  await press(page, "Lee", "Run");
  await expectText(page, "Lee", 'finished: "signed off"');
  await expectText(page, "Ross", "not started");
});

it("a clicked message is delivered even if the page repaints between mouse down and mouse up", async () => {
  const page = await browserFixture.visit("#code", tall);
  for (const general of ["Lee", "Ross"]) {
    await press(page, general, "Start");
    await press(page, general, "To next message");
  }
  for (const title of ["prepare 100 · Lee → A0", "promise 100 · A0 → Lee", "prepare 100 · Lee → A1"]) {
    await button(page, "Network", "Deliver", title).hover();
    await page.mouse.down();
    // Let the page repaint before the mouse button is released.
    await waitForRepaint(page);
    await page.mouse.up();
    expect(await messagesInFlight(page)).not.toContain(title);
  }
});

/** Steps a proposer until Step is disabled, and returns the highlighted line of each step. */
async function stepUntilBlocked(page: Page, general: string): Promise<readonly Highlight[]> {
  const lines = [await readHighlight(page, general)];
  while (await tryStep(page, general)) {
    expect(lines.length).toBeLessThan(STEPS_MAX);
    if (!(await panelText(page, general)).includes("finished")) lines.push(await readHighlight(page, general));
  }
  const moves = lines.filter(
    ({ text, number }, index) => text !== lines[index - 1]?.text || number !== lines[index - 1]?.number,
  );
  expect(moves.length, "lines that the highlight moved to").toBeGreaterThan(2);
  return lines;
}

/**
 * Steps the proposers Lee and Ross alternately until neither can continue, and returns the number of steps of each. The
 * clicks run inside the page, because a browser round trip and a repaint per step would take a hundred times as long.
 */
async function stepAlternately(page: Page): Promise<readonly number[]> {
  const steps = await Promise.all(["Lee", "Ross"].map((general) => button(page, general, "Step").elementHandle()));
  const counts = await page.evaluate(
    async ({ steps, most }) => {
      const counts = steps.map(() => 0);
      const canStep = (step: Element | null) => step?.getAttribute("aria-disabled") === null;
      while (steps.some(canStep) && Math.max(...counts) < most) {
        for (const [index, step] of steps.entries()) {
          if (!canStep(step)) continue;
          (step as HTMLElement).click();
          counts[index] = (counts[index] ?? 0) + 1;
          // Yield so that the page renders the effect of the click before the next one.
          await new Promise((resolve) => setTimeout(resolve));
        }
      }
      return counts;
    },
    { steps, most: STEPS_MAX },
  );
  for (const count of counts) expect(count).toBeLessThan(STEPS_MAX);
  return counts;
}

async function tryStep(page: Page, general: string): Promise<boolean> {
  const step = button(page, general, "Step");
  const canStep = await step.isEnabled();
  if (canStep) await step.press("Enter");
  return canStep;
}
