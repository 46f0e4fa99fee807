/// <reference lib="dom" />
import { eventually } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { button, press, region, panelText } from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { expectText } from "./support/assertions.ts";
import { measureLayout } from "./support/layout.ts";
import { isGoalReached, mainButton } from "./support/lesson.ts";

const browserFixture = useBrowser();
/** An upper bound on the steps in a lesson, so that the test fails if a lesson never ends. */
const STEPS_MAX = 12;
const LESSONS_MIN = 15;
/** The last lessons run the production replica, and have their own test file. */
const CLUSTER_LESSONS = 3;
const projector = { width: 1280, height: 720 };
/** The site header has 8 controls, a lesson 6, and the playback of a counterexample 4 more. */
const CONTROLS_MAX = 14;
const PLAYBACK_CONTROLS = 4;

it("every lesson can be completed with the Enter key alone", async () => {
  const page = await browserFixture.visit("#lessons");
  for (const href of await lessonLinks(page)) {
    await openLesson(page, href);
    await mainButton(page).focus();
    for (let count = 0; !(await isGoalReached(page)); count++) {
      expect(count, `steps of ${href}`).toBeLessThan(STEPS_MAX);
      await page.keyboard.press("Enter");
      await waitForSearchEnd(page);
    }
    await eventually(async () =>
      expect(await page.evaluate(() => document.activeElement?.textContent.slice(0, 12))).toBe("Goal reached"),
    );
  }
});

it.each([
  { ...projector, diagramMin: 0.5 },
  { width: 390, height: 844, diagramMin: 0.3 },
])(
  "the diagram fills at least $diagramMin of a $width x $height window in every step of every lesson",
  async ({ diagramMin, ...viewport }) => {
    const page = await browserFixture.visit("#lessons", { viewport });
    for (const href of await lessonLinks(page)) {
      await openLesson(page, href);
      for (let step = 1; ; step++) {
        const where = `${href}, step ${step}`;
        expect(step, where).toBeLessThan(STEPS_MAX);
        // The diagram is resized one frame after its container.
        await eventually(async () => expect([where, await findLayoutProblems(page, diagramMin)]).toEqual([where, []]));
        if (await isGoalReached(page)) break;
        await press(page, "Lesson", "Play step");
        await waitForSearchEnd(page);
      }
    }
  },
);

it("a lesson shows the code and all controls on demand, and the Code view keeps two columns", async () => {
  const page = await browserFixture.visit("#lesson=one-proposer", { viewport: projector });
  await press(page, "Lesson", "Play step");
  await press(page, "Diagram", "Show code");
  const waitingAt = region(page, "Engine").getByText("const promises = await ask");
  await eventually(async () => expect((await measureLayout(page)).code).toBeGreaterThan(0.15));
  await eventually(async () => expect(await waitingAt.evaluate(isUncovered)).toBe(true));
  const { diagram, code } = await measureLayout(page);
  expect(diagram).toBeGreaterThan(code);

  await press(page, "Diagram", "All controls");
  await press(page, "Network", "Deliver", "prepare 100 · Lee → A0");
  await eventually(async () => expect(await nextAction(page)).toBe("Deliver promise 100 · A0 → Lee"));
  expect((await measureLayout(page)).code).toBe(0);

  await press(page, "Diagram", "Exit lesson");
  const [engine, lee] = [await region(page, "Engine").boundingBox(), await region(page, "Lee").boundingBox()];
  expect(engine?.width).toBeGreaterThan(0.45 * projector.width);
  expect(lee?.x).toBeGreaterThan((engine?.x ?? 0) + (engine?.width ?? 0));
});

it("clicking the highlighted element performs the lesson's next action, and Back undoes it", async () => {
  const page = await browserFixture.visit("#lesson=one-proposer");
  for (const next of ["Let Lee continue", "Deliver prepare 100 · Lee → A0", "Deliver promise 100 · A0 → Lee"]) {
    await region(page, "Diagram")
      .locator(".is-target > .diagram-node, .is-target .diagram-pill")
      .click({ force: true });
    await eventually(async () => expect(await nextAction(page)).toBe(next));
  }
  await expectText(page, "Diagram", "promised 100");
  await press(page, "Lesson", "Back");
  await eventually(async () => expect(await nextAction(page)).toBe("Deliver prepare 100 · Lee → A0"));
  expect(await panelText(page, "Diagram")).not.toContain("promised 100");
});

it("the main button animates a whole step, stops at its end, and skips the animation on a second click", async () => {
  const page = await browserFixture.visit("#lesson=one-proposer", { reducedMotion: "no-preference" });
  await press(page, "Lesson", "Play step");
  await expectText(page, "Lesson", "He needs a quorum");
  // With a fake clock, the animation advances only when the test lets it.
  await page.clock.install();
  await page.clock.pauseAt(Date.now() + 3_600_000);
  expect(await nextAction(page)).toBe("Deliver prepare 100 · Lee → A0");
  await press(page, "Lesson", "Play step");
  expect(await nextAction(page)).toBe("Deliver promise 100 · A0 → Lee");
  await page.clock.runFor(700);
  expect(await nextAction(page)).toBe("Deliver prepare 100 · Lee → A1");
  await press(page, "Lesson", "Skip the animation");
  await page.clock.runFor(2000);
  expect(await nextAction(page)).toBe("Let Lee continue");
});

it("the page offers to resume a lesson after the user deviates from it", async () => {
  const page = await browserFixture.visit("#lesson=one-proposer");
  await press(page, "Lesson", "Play step");
  await press(page, "Diagram", "All controls");
  await press(page, "Network", "Drop", "prepare 100 · Lee → A0");
  await press(page, "Lesson", "Resume the lesson");
  await press(page, "Lesson", "Next action");
  await expectText(page, "Acceptors", "A0 launch 100");
});

it("a quiz follows the third lesson and explains a wrong answer", async () => {
  const page = await browserFixture.visit("#lesson=lost-accept");
  while (!(await isGoalReached(page))) await press(page, "Lesson", "Play step");
  await press(page, "Lesson", "The proposed value");
  await expectText(page, "Lesson", "Not quite. The value is sent in the accept request.");
  for (const answer of [
    "The number of a proposer's attempt; the higher one wins",
    "A1 will refuse all ballots below 101",
    "When a majority has accepted it at the same ballot",
  ]) {
    await press(page, "Lesson", answer);
  }
  expect((await panelText(page, "Lesson")).split("Correct.")).toHaveLength(4);
  await press(page, "Lesson", "Next lesson");
  await expectText(page, "Lesson", "Lesson 4 of");
});

async function nextAction(page: Page): Promise<string> {
  return await region(page, "Lesson").locator("[aria-current=step]").innerText();
}

async function lessonLinks(page: Page): Promise<readonly string[]> {
  const links = page.getByRole("list", { name: "Advanced lessons" }).getByRole("link");
  await links.first().waitFor();
  const hrefs = await links.evaluateAll((all) => all.map((link) => link.getAttribute("href") ?? ""));
  expect(hrefs.length).toBeGreaterThanOrEqual(LESSONS_MIN + CLUSTER_LESSONS);
  return hrefs.slice(0, -CLUSTER_LESSONS);
}

/** Navigates from the end of one lesson to the start of another, as a reader does. */
async function openLesson(page: Page, href: string): Promise<void> {
  await page.goto(new URL(href, browserFixture.baseUrl()).href);
  await button(page, "Lesson", "Play step").waitFor();
}

async function waitForSearchEnd(page: Page): Promise<void> {
  await page.waitForFunction(() => document.querySelector(".spinner") === null);
}

/** Runs in the browser: whether the center of an element is visible. */
function isUncovered(element: Element): boolean {
  const { left, top, width, height } = element.getBoundingClientRect();
  const found = document.elementFromPoint(left + width / 2, top + height / 2);
  return found !== null && (element.contains(found) || found.contains(element));
}

async function findLayoutProblems(page: Page, diagramMin: number): Promise<readonly string[]> {
  const { diagram, code, controls } = await measureLayout(page);
  const { problems, extraControls } = await page.evaluate((playbackControls) => {
    const queryAll = (selector: string) => [...document.querySelectorAll(selector)];
    const frame = document.querySelector(".diagram-drawing")?.getBoundingClientRect() ?? new DOMRect();
    const boxes = queryAll(".diagram-node, .diagram-disk").map((each) => each.getBoundingClientRect());
    const span = Math.max(...boxes.map(({ right }) => right)) - Math.min(...boxes.map(({ left }) => left));
    const { scrollWidth, scrollHeight } = document.documentElement;
    const isDone = queryAll(".lesson.is-reached").length > 0;
    const isClipped = (element: Element) => element.scrollHeight > element.clientHeight + 1;
    const textBottom = document.querySelector(".lesson-words")?.getBoundingClientRect().bottom ?? Infinity;
    const bodyBottom = document.querySelector(".lesson-body")?.getBoundingClientRect().bottom ?? 0;
    const checks = {
      "the page scrolls": scrollWidth > innerWidth || scrollHeight > innerHeight,
      "the nodes use less than 80% of the diagram's width": span < 0.8 * frame.width,
      "a disk is cut off": queryAll(".diagram-disk").some(isClipped),
      "the text of the step is cut off": !isDone && textBottom > bodyBottom + 1,
    };
    return {
      problems: Object.entries(checks).flatMap(([problem, isPresent]) => (isPresent ? [problem] : [])),
      extraControls: queryAll(".timeline").length * playbackControls + queryAll(".questions button").length,
    };
  }, PLAYBACK_CONTROLS);
  return [
    ...problems,
    ...(diagram < diagramMin ? [`the diagram takes ${diagram} of the viewport`] : []),
    ...(code > 0 ? ["code is shown"] : []),
    ...(controls.length > CONTROLS_MAX + extraControls ? [`too many controls: ${controls.join(", ")}`] : []),
    ...(controls.includes("Back") ? [] : ["the buttons of the lesson are not visible"]),
  ];
}
