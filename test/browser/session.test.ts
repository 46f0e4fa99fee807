/// <reference lib="dom" />
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { button, choice, deliver, drawn, exchange, messages, press, textOf } from "./support/acting.ts";
import { useVisits } from "./support/bed.ts";
import { expectText } from "./support/expecting.ts";
import { type Highlight, highlightOf } from "./support/highlight.ts";

const visits = useVisits();
/** Tall enough to show both code editors in full. */
const tall = { viewport: { width: 1280, height: 1400 } };
/** Far more steps than a proposer needs to reach its next wait, so that a test fails if it never gets there. */
const STEPS_MAX = 60;

it("steps a single proposer to its wait for promises, past it after two of three responses, and to the end of its program", async () => {
  const page = await visits.visit("#code", tall);
  await expectText(page, "Lee", "not started");
  expect(await button(page, "Lee", "Step").isEnabled()).toBe(false);
  await press(page, "Lee", "Start");

  const asking = await stepToWait(page, "Lee");
  expect(asking[0]?.text).toBe("Machine");
  expect(asking.some(({ line }) => line.includes("newBallot()"))).toBe(true);
  expect(asking.at(-1)?.line).toContain("await ask(acceptors, promise");
  await expectText(page, "Lee", "waiting for 2 more promises");
  expect(await messages(page)).toEqual(["prepare 100 · Lee → A0", "prepare 100 · Lee → A1", "prepare 100 · Lee → A2"]);

  await exchange(page, "prepare 100", "Lee", "A2");
  await expectText(page, "Lee", "waiting for 1 more promise");
  expect(await button(page, "Lee", "Step").isEnabled()).toBe(false);
  await exchange(page, "prepare 100", "Lee", "A0");
  expect(await button(page, "Lee", "Step").isEnabled()).toBe(true);
  expect(await messages(page)).toEqual(["prepare 100 · Lee → A1"]);

  const accepting = await stepToWait(page, "Lee");
  expect(accepting.at(-1)?.line).toContain("await ask(acceptors, accept");
  const returned = accepting.findIndex(
    ({ text, line }) => text === "Machine" && line.startsWith("return { signed, launched"),
  );
  expect(returned).toBeGreaterThan(accepting.findIndex(({ line }) => line.startsWith("const value = action(")));
  await exchange(page, "accept 100", "Lee", "A1", "A2");

  await stepToWait(page, "Lee");
  await expectText(page, "Lee", 'finished: "signed off"');
  await expectText(page, "Operations", "Lee: sign");
  await expectText(page, "Verdict", "linearizable so far");
  const acceptors = await textOf(page, "Acceptors");
  expect(acceptors).toMatch(/A0 launch 100 – .*A1 launch 200 100 .*A2 launch 200 100 /);
});

it("interleaves two proposers step by step, so that one loses the conflict, retries and completes the launch", async () => {
  const page = await visits.visit("#code", tall);
  await press(page, "Lee", "Start");
  await press(page, "Ross", "Start");
  const [lee, ross] = await alternate(page);
  expect(lee).toBe(ross);
  for (const general of ["Lee", "Ross"]) {
    await expectText(page, general, "waiting for 2 more promises");
    expect((await highlightOf(page, general)).line).toContain("await ask(acceptors, promise");
  }
  expect(await messages(page)).toHaveLength(6);

  await exchange(page, "prepare 100", "Lee", "A0", "A1");
  await exchange(page, "prepare 101", "Ross", "A1", "A2");
  await alternate(page);
  await exchange(page, "accept 101", "Ross", "A1", "A2");
  await deliver(page, "accept 100 · Lee → A1", "refusal of accept 100 · A1 → Lee");
  await deliver(page, "accept 100 · Lee → A2", "refusal of accept 100 · A2 → Lee");
  await alternate(page);
  await expectText(page, "Ross", 'finished: "signed off"');

  await expectText(page, "Lee", "waiting for 2 more promises");
  await exchange(page, "prepare 300", "Lee", "A1", "A2");
  await alternate(page);
  await exchange(page, "accept 300", "Lee", "A1", "A2");
  await alternate(page);
  await expectText(page, "Lee", 'finished: "launched"');
  await expectText(page, "Verdict", "linearizable so far");
});

it("steps over a call, runs to the next message, and runs one proposer to its end while the other stays idle", async () => {
  const page = await visits.visit("#code", tall);
  await press(page, "Lee", "Start");
  await press(page, "Lee", "To next message");
  await expectText(page, "Lee", "waiting for 2 more promises");
  await exchange(page, "prepare 100", "Lee", "A0", "A1");
  for (let count = 0; !(await highlightOf(page, "Lee")).line.startsWith("const value = action("); count++) {
    expect(count).toBeLessThan(STEPS_MAX);
    await press(page, "Lee", "Step");
  }
  const { number } = await highlightOf(page, "Lee");
  await press(page, "Lee", "Step over");
  expect(await highlightOf(page, "Lee")).toMatchObject({ text: "Engine", number: number + 1 });
  await expectText(page, "Watch", "value");

  await choice(page, "Speed").selectOption("60 / s");
  await press(page, "Lee", "Run");
  await expectText(page, "Lee", 'finished: "signed off"');
  await expectText(page, "Ross", "not started");
});

it("delivers the clicked message even if the page repaints between mouse down and mouse up", async () => {
  const page = await visits.visit("#code", tall);
  for (const general of ["Lee", "Ross"]) {
    await press(page, general, "Start");
    await press(page, general, "To next message");
  }
  for (const title of ["prepare 100 · Lee → A0", "promise 100 · A0 → Lee", "prepare 100 · Lee → A1"]) {
    await button(page, "Network", "Deliver", title).hover();
    await page.mouse.down();
    // Let the page repaint before the mouse button is released.
    await drawn(page);
    await page.mouse.up();
    expect(await messages(page)).not.toContain(title);
  }
});

/** Steps a proposer until Step is disabled, and returns the highlighted line of each step. */
async function stepToWait(page: Page, general: string): Promise<readonly Highlight[]> {
  const lines = [await highlightOf(page, general)];
  while (await stepped(page, general)) {
    expect(lines.length).toBeLessThan(STEPS_MAX);
    if (!(await textOf(page, general)).includes("finished")) lines.push(await highlightOf(page, general));
  }
  const moves = lines.filter(
    ({ text, number }, index) => text !== lines[index - 1]?.text || number !== lines[index - 1]?.number,
  );
  expect(moves.length, "lines that the highlight moved to").toBeGreaterThan(2);
  return lines;
}

/**
 * Steps Lee and Ross alternately until neither can continue, and returns the number of steps of each. The clicks run
 * inside the page, because a browser round trip and a repaint per step would take a hundred times as long.
 */
async function alternate(page: Page): Promise<readonly number[]> {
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

async function stepped(page: Page, general: string): Promise<boolean> {
  const step = button(page, general, "Step");
  const canStep = await step.isEnabled();
  if (canStep) await step.press("Enter");
  return canStep;
}
