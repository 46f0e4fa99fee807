/// <reference lib="dom" />
import { eventually } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { expectText } from "./support/assertions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { isGoalReached, mainButton } from "./support/lesson.ts";
import { button, messagesInFlight, panelText, press } from "./support/page-actions.ts";

const browserFixture = useBrowser();

it("a reload keeps the step of a lesson, and Share also keeps what the user did beside the script", async () => {
  const page = await browserFixture.visit("#lesson=conflict");
  for (const name of ["Play step", "Next action"]) await press(page, "Lesson", name);
  await eventually(() => expect(page.url()).toMatch(/#lesson=conflict\/\d/));
  await press(page, "Diagram", "All controls");
  await page
    .getByRole("button", { name: /^Duplicate/ })
    .first()
    .click();
  const [lesson, messages] = [await panelText(page, "Lesson"), await messagesInFlight(page)];
  const other = await browserFixture.open(await share(page));
  await page.reload();
  for (const each of [page, other]) {
    await expectText(each, "Lesson", lesson);
    await press(each, "Diagram", "All controls");
    await eventually(async () => expect(await messagesInFlight(each)).toEqual(messages));
  }
});

it("a link keeps the end of a lesson that searches for a violation", async () => {
  const page = await browserFixture.visit("#lesson=no-comparison");
  while (!(await isGoalReached(page))) {
    await press(page, "Lesson", "Play step");
    await page.waitForFunction(() => document.querySelector(".spinner") === null);
  }
  const text = await panelText(page, "Lesson");
  await expectText(await browserFixture.open(await share(page)), "Lesson", text);
});

it("a link keeps the step of a lesson that runs the production replica", async () => {
  const page = await browserFixture.visit("#lesson=witness");
  for (const name of ["Write apple through n1", "Isolate n2 and write pear"])
    await button(page, "Lesson", name).click();
  await button(page, "Lesson", "Wait for the failover").waitFor();
  const other = await browserFixture.open(await share(page));
  await button(other, "Lesson", "Wait for the failover").waitFor();
});

it("a position beyond the end of a lesson opens its end", async () => {
  for (const id of ["one-proposer", "tickets"]) {
    const page = await browserFixture.visit(`#lesson=${id}/999`);
    await expectText(page, "Lesson", "Goal reached");
    expect(await mainButton(page).count()).toBe(id === "tickets" ? 1 : 0);
  }
});

it("the run survives a reload after a click on the Code tab, and on another page", async () => {
  const page = await browserFixture.visit("#code");
  const tab = (name: string) => page.getByRole("navigation").getByRole("link", { name, exact: true });
  const openLesson = async () => {
    await page.goto(`${browserFixture.baseUrl()}#lesson=conflict`);
    await mainButton(page).waitFor();
  };
  for (const name of ["Start", "To next message"]) await press(page, "Lee", name);
  await eventually(() => expect(page.url()).toContain("#r="));
  for (const leave of [() => tab("Code").click(), () => tab("Lessons").click(), openLesson]) {
    await leave();
    await page.reload();
    await tab("Code").click();
    await eventually(async () => expect(await messagesInFlight(page)).toHaveLength(3));
  }
});

it("a click on the Cluster tab keeps the simulated run", async () => {
  const page = await browserFixture.visit("#cluster");
  await press(page, "Request", "Send");
  await eventually(() => expect(page.url()).toContain("#cluster="));
  await page.getByRole("link", { name: "Cluster", exact: true }).click();
  expect(page.url()).toContain("#cluster=");
});

it("a double click drops one message, and steps twice", async () => {
  const page = await browserFixture.visit("#code");
  for (const name of ["Start", "To next message"]) await press(page, "Lee", name);
  await button(page, "Network", "Drop", "prepare 100 · Lee → A0").dblclick();
  expect(await messagesInFlight(page)).toHaveLength(2);
  await press(page, "Network", "Drop", "prepare 100 · Lee → A1");
  await button(page, "Timeline", "Back").dblclick();
  expect(await messagesInFlight(page)).toHaveLength(3);
});

async function share(page: Page): Promise<string> {
  await page.getByRole("button", { name: "Share", exact: true }).click();
  await page.locator(".toast").waitFor();
  return page.url();
}
