import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runCommand } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { press, region, panelText } from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { expectText } from "./support/assertions.ts";

const browserFixture = useBrowser();
const root = join(import.meta.dirname, "../..");
let folder = "";

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "quorate-trace-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

it("the trace viewer opens a trace from npm run simulate, and steps through its events", async () => {
  const file = join(folder, "seed-7.json");
  const { code, stderr } = await runCommand(process.execPath, ["tools/simulate.ts", "--seed", "7", "--trace", file], {
    cwd: root,
  });
  expect(code, stderr).toBe(0);
  const page = await browserFixture.visit("#trace");
  await page.getByLabel("Open a trace file").setInputFiles(file);
  await expectText(page, "Trace", /Seed 7: \d+ events in \d+ ms/);
  await expectText(page, "Trace", "No invariant was violated.");
  const first = await panelText(page, "Event");
  await press(page, "Event", "Step");
  await eventually(async () => expect(await panelText(page, "Event")).not.toBe(first));
  const diagram = page.getByRole("slider");
  await diagram.press("End");
  await expectText(page, "Node state at this event", /n1.*epoch [1-9]/);
  await page.getByRole("combobox", { name: "Node", exact: true }).selectOption("n1");
  await eventually(async () =>
    expect(await page.getByRole("form", { name: "Show" }).innerText()).toMatch(/(\d+) of (?!\1 )\d+ events/),
  );
});

it("the trace viewer reports a file that is not a trace and stays usable", async () => {
  const file = join(folder, "bad.json");
  await writeFile(file, '{"seed": 7}');
  const page = await browserFixture.visit("#trace");
  await page.getByLabel("Open a trace file").setInputFiles(file);
  await eventually(async () =>
    expect(await page.getByRole("status").allInnerTexts()).toContainEqual(expect.stringMatching(/trace/i)),
  );
  expect(await region(page, "Event").count()).toBe(0);
});
