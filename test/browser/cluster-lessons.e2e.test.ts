import { eventually } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { button, region } from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { expectText } from "./support/assertions.ts";

const browserFixture = useBrowser();

it("the ticket lesson shows who holds the reservation, and both proposers finish", async () => {
  const page = await browserFixture.visit("#lesson=tickets");
  await clickLessonButton(page, "Increment through n1");
  await clickLessonButton(page, "Increment through n2");
  await clickLessonButton(page, "Deliver the accepts of n1");
  await region(page, "Cluster diagram")
    .getByRole("button", { name: /^n1 to n3: ticket/ })
    .waitFor();
  await clickLessonButton(page, "Deliver the ticket, then the accepts of n2");
  await expectText(page, "Lesson", "n1 n2 waits");
  await clickLessonButton(page, "Let n1 finish");
  await clickLessonButton(page, "Deliver the release");
  await expectText(page, "Lesson", "Goal reached");
  expect(await latestResult(page)).toMatch(/n2\s+2$/);
  await button(page, "Lesson", "Start again").waitFor();
});

it("the witness lesson plays a failover and the suspended voter's return, and its run opens in cluster mode", async () => {
  const page = await browserFixture.visit("#lesson=log");
  for (let step = 0; step < 3; step++) await clickLessonButton(page, "Play step");
  await clickLessonButton(page, "Next lesson");

  await clickLessonButton(page, "Write apple through n1");
  await expectNodes(page, "n1 voter apple", "n2 voter apple", "n3 witness none");
  await clickLessonButton(page, "Isolate n2 and write pear");
  await expectNodes(page, "n1 voter pear", "n2 voter apple", "n3 witness none");
  await eventually(async () => expect(await latestResult(page)).toContain("waiting for a quorum"));

  await clickLessonButton(page, "Wait for the failover");
  await expectNodes(page, "n1 voter pear", "n2 suspended apple", "n3 witness none");
  await expectText(page, "Cluster diagram", "quorum 1 of 1");
  await clickLessonButton(page, "Read through n2");
  await eventually(async () => expect(await latestResult(page)).toContain("not applied"));

  await clickLessonButton(page, "Heal the partition");
  await expectNodes(page, "n1 voter pear", "n2 returning apple", "n3 witness none");
  await clickLessonButton(page, "Copy the data to n2");
  await expectNodes(page, "n1 voter pear", "n2 voter pear", "n3 witness none");
  await clickLessonButton(page, "Read through n2");
  await expectText(page, "Lesson", "Goal reached");
  expect(await latestResult(page)).toMatch(/n2\s+pear$/);

  await clickLessonButton(page, "Open in cluster mode");
  await expectText(page, "Membership", "stable: n1 n2 (suspended) n3 (witness)");
});

it("the witness lesson animates a step, skips the animation on request, and steps back", async () => {
  const page = await browserFixture.visit("#lesson=witness", { reducedMotion: "no-preference" });
  await button(page, "Lesson", "Write apple through n1").waitFor();
  // Use a fake clock, so that the animation cannot end before the test skips it.
  await page.clock.install();
  await page.clock.pauseAt(Date.now() + 3_600_000);
  await clickLessonButton(page, "Write apple through n1");
  await region(page, "Cluster diagram")
    .getByRole("button", { name: /^n1 to n2: prepare/ })
    .waitFor();
  await clickLessonButton(page, "Skip the animation");
  await page.clock.runFor(20);
  await button(page, "Lesson", "Isolate n2 and write pear").waitFor();
  await clickLessonButton(page, "Back");
  await expectNodes(page, "n1 voter none", "n2 voter none", "n3 witness none");
});

it("the transaction lesson commits, completes and rolls back a transfer, and its run opens in cluster mode", async () => {
  const page = await browserFixture.visit("#lessons");
  await page.getByRole("link", { name: /^Transactions in one round/ }).click();

  await clickLessonButton(page, "Write both accounts through n1");
  await clickLessonButton(page, "Transfer 10 from alice to bob");
  await expectAccounts(page, "n1", "90 110 accepted: alice was 100, bob was 100");
  await expectText(page, "Cluster diagram", "record: accepted");
  expect(await latestResult(page)).toMatch(/alice 90, bob 110$/);
  await clickLessonButton(page, "Commit and forget");
  await expectAccounts(page, "n1", "90 110 committed: alice, bob");

  await clickLessonButton(page, "Transfer 20 and drop the responses");
  await clickLessonButton(page, "Crash n1 and increment bob through n2");
  await expectAccounts(page, "n2", "70 131 committed: alice, bob");

  await clickLessonButton(page, "Restart n1 and reset the accounts");
  await clickLessonButton(page, "Isolate n1 and transfer 30");
  await clickLessonButton(page, "Crash n1 and increment bob through n2");
  await expectAccounts(page, "n1", "70 130 accepted: alice was 100, bob was 100");
  await clickLessonButton(page, "Restart n1, isolate n3 and read both");
  await expectText(page, "Lesson", "Goal reached");
  await expectAccounts(page, "n1", "100 101 none");

  await clickLessonButton(page, "Open in cluster mode");
  await expectText(page, "Request", "transfer 30 alice → bob");
});

/** Waits until a node's row shows these balances and this transaction record. */
async function expectAccounts(page: Page, node: string, expected: string): Promise<void> {
  const cells = page
    .getByRole("table", { name: "State of each node" })
    .getByRole("row", { name: new RegExp(`^${node} `) })
    .getByRole("cell");
  const withoutBallots = async () => (await cells.allInnerTexts()).map((cell) => cell.split("\n")[0]).join(" ");
  await eventually(async () => expect(await withoutBallots()).toBe(expected));
}

async function clickLessonButton(page: Page, name: string): Promise<void> {
  await button(page, "Lesson", name).click();
}

/** Waits until the table shows these names, roles and stored values. */
async function expectNodes(page: Page, ...expected: readonly string[]): Promise<void> {
  const rows = page.getByRole("table", { name: "State of each node" }).getByRole("row");
  const withoutEpochs = async () =>
    (await rows.allInnerTexts()).slice(1).map((row) => row.replace(/\t\d+\t/, " ").replace("\t", " "));
  await eventually(async () => expect(await withoutEpochs()).toEqual(expected));
}

async function latestResult(page: Page): Promise<string> {
  return await page.getByRole("list", { name: "Client results" }).getByRole("listitem").first().innerText();
}
