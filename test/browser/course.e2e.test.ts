/// <reference lib="dom" />
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { expectText } from "./support/assertions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { panelText } from "./support/page-actions.ts";

const browserFixture = useBrowser();
const clicksMax = 40;

it.each([
  { width: 1280, height: 720 },
  { width: 1280, height: 600 },
  { width: 390, height: 844 },
  { width: 390, height: 664 },
])("the first course takes at most 40 clicks, and every step fits a $width x $height window", async (viewport) => {
  const page = await browserFixture.visit("", { viewport });
  await page.getByRole("link", { name: "Learn Paxos in ten minutes" }).click();
  const next = page.getByRole("button", { name: /^(Next|Next chapter|Advanced lessons)$/ });
  const diagrams: string[] = [];
  for (let clicks = 1, label = ""; label !== "Advanced lessons"; clicks++) {
    expect(clicks).toBeLessThan(clicksMax);
    label = await next.innerText();
    expect(await findTextUnderButtons(page), page.url()).toEqual([]);
    expect(await findLayoutProblems(page), page.url()).toEqual([]);
    diagrams.push(await panelText(page, "Diagram"));
    await next.click();
  }
  expect(diagrams).toContainEqual(expect.stringMatching(/Lee's majority ?: A0, A1 Ross's majority ?: A1, A2/));
  expect(diagrams).toContainEqual(
    expect.stringContaining("A1 had tea, milk highest accepted 200 A2 had tea, jam accepted 101"),
  );
  expect(diagrams).toContainEqual(expect.stringMatching(/Lee's old majority ?: A0, A1 Ross's new majority ?: A2, A3/));
  expect(diagrams).toContainEqual(expect.stringMatching(/milk lost .* A0 removed/));
  expect(diagrams).toContainEqual(expect.stringMatching(/Saved tea ?milk ?oil .* A3 acceptor tea, milk, oil, jam/));
  await expectText(page, "Lesson", "One proposer");
});

it("the learner picks the list that Ross builds on, without seeing which one is chosen", async () => {
  const page = await browserFixture.visit("#course=highest-ballot/2", { viewport: { width: 390, height: 664 } });
  const caption = page.locator(".course-caption");
  await expectText(page, "Diagram", "A1 had tea, milk accepted 200");
  expect(await panelText(page, "Diagram")).not.toMatch(/chosen|highest/);
  for (const [name, response] of [
    ["Take “tea, jam”", "No, that would erase the milk"],
    ["Take “tea, milk”", "Right."],
  ] as const) {
    await page.getByRole("button", { name }).click();
    await page.getByRole("button", { name, pressed: true }).waitFor();
    expect(await caption.innerText()).toContain(response);
    expect(await findTextUnderButtons(page)).toEqual([]);
  }
  await page.getByRole("button", { name: "Next" }).click();
  await expectText(page, "Diagram", "chosen");
  await page.getByRole("button", { name: "Back" }).click();
  await caption.getByText("Which one should he build on?").waitFor();
});

it("a step plays to its end if its first message is delayed", async () => {
  const page = await browserFixture.visit("#course=switch/4", { reducedMotion: "no-preference" });
  await page.getByRole("button", { name: "Next chapter" }).click();
  await expectText(page, "Diagram", "A2 had tea A3 had empty list");
  await expectText(page, "Diagram", "delayed delayed ok ok");
});

it("one click animates all messages of a step in order, and Replay repeats them", async () => {
  const page = await browserFixture.visit("#course", { reducedMotion: "no-preference" });
  const arrivals = await page.evaluateHandle(() => {
    const labels: string[] = [];
    const record = ({ target }: Event) => {
      if (target instanceof Element && target.matches(".course-message")) labels.push(target.textContent);
    };
    document.addEventListener("animationend", record, { capture: true });
    return labels;
  });
  for (const name of ["Next", "Replay"]) {
    await page.getByRole("button", { name, exact: true }).click();
    await expectText(page, "Diagram", "Saved tea");
    expect(await arrivals.evaluate((labels) => labels.splice(0))).toEqual(["read", "reply", "write", "written"]);
  }
});

it("a step of the course can be reached with the arrow keys, reloaded, and opened in the Code view", async () => {
  const page = await browserFixture.visit("#course=no-such-step");
  await page.getByRole("link", { name: "Majorities overlap" }).click();
  await page.getByRole("heading", { name: "Majorities overlap" }).waitFor();
  for (const key of ["ArrowRight", "ArrowLeft", "ArrowLeft"]) await page.keyboard.press(key);
  await page.waitForURL(/#course=copies\/4$/);
  await page.reload();
  await expectText(page, "Diagram", "tea lost");
  await page.getByRole("button", { name: "Open in Code view" }).click();
  await expectText(page, "Verdict", "VIOLATION");
});

it("the Code view reports the direct switch of members as a violation", async () => {
  const page = await browserFixture.visit("#course=switch/4");
  await page.getByRole("button", { name: "Open in Code view" }).click();
  await expectText(page, "Verdict", "VIOLATION");
});

it("the caption stays visible when a short window is scrolled to the servers", async () => {
  const page = await browserFixture.visit("#course=join/4", { viewport: { width: 844, height: 390 } });
  const top = await page.locator(".course-caption").evaluate((caption) => {
    scrollTo(0, document.documentElement.scrollHeight);
    return caption.getBoundingClientRect().top;
  });
  expect(top).toBeGreaterThanOrEqual(0);
});

it("a step finishes if reduced motion is enabled while it plays", async () => {
  const page = await browserFixture.visit("#course", { reducedMotion: "no-preference" });
  await freezeAnimations(page);
  await page.getByRole("button", { name: "Next" }).click();
  await page.emulateMedia({ reducedMotion: "reduce" });
  await expectText(page, "Diagram", "Saved tea");
});

it("Replay restarts a message that is still moving", async () => {
  const page = await browserFixture.visit("#course", { reducedMotion: "no-preference" });
  await freezeAnimations(page);
  await page.getByRole("button", { name: "Next" }).click();
  const elapsed = await page.getByRole("button", { name: "Replay" }).evaluate(async (button: HTMLElement) => {
    for (const animation of document.getAnimations()) animation.currentTime = 500;
    button.click();
    await Promise.resolve();
    return document.querySelector(".course-message")?.getAnimations()[0]?.currentTime;
  });
  expect(elapsed).toBeLessThan(500);
});

it("the help of the course lists only its own shortcuts, and they work", async () => {
  const page = await browserFixture.visit("#course");
  await page.getByRole("button", { name: "Next" }).press("End");
  expect(page.url()).toMatch(/=join\/7$/);
  await page.keyboard.press("Home");
  expect(page.url()).toMatch(/=one-disk$/);
  await page.keyboard.press("?");
  await page.getByRole("dialog").waitFor();
  expect(await page.locator("dialog kbd").allInnerTexts()).toEqual(["→ or .", "← or ,", "Home", "End", "?"]);
});

/** Keeps the first message in flight, however slow the host is. */
async function freezeAnimations(page: Page): Promise<void> {
  await page.evaluate(() => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(".course-message { animation-play-state: paused !important }");
    document.adoptedStyleSheets.push(sheet);
  });
}

/** The brackets and labels that a button, or the opaque bar behind the buttons, covers. */
async function findTextUnderButtons(page: Page): Promise<readonly string[]> {
  return await page.evaluate(() => {
    const covers = [...document.querySelectorAll(".course-actions, .course .button")].map((each) =>
      each.getBoundingClientRect(),
    );
    return [...document.querySelectorAll(".course-caption, .course-diagram :is(p, li, pre)")]
      .filter((label) => {
        const { left, right, top, bottom } = label.getBoundingClientRect();
        return covers.some(
          (cover) => left < cover.right && right > cover.left && top < cover.bottom && bottom > cover.top,
        );
      })
      .map((label) => label.textContent);
  });
}

async function findLayoutProblems(page: Page): Promise<readonly string[]> {
  return await page.evaluate(() => {
    const overflowing = [...document.querySelectorAll("html, .course-client, .course-server, .course-card")].filter(
      (each) => each.scrollWidth > each.clientWidth || each.scrollHeight > each.clientHeight,
    );
    const boxes = [...document.querySelectorAll(".course-message")].map((each) => each.getBoundingClientRect());
    const overlaps = boxes.some((box, index) => box.left < (boxes[index - 1]?.right ?? 0));
    return [
      ...overflowing.map((each) => `${each.className || "the page"} overflows`),
      ...(overlaps ? ["messages overlap"] : []),
    ];
  });
}
