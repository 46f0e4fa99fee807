import { eventually } from "@quorate/harness/wait";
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
import { editor, editorText, typeAfter } from "./support/editors.ts";

const browserFixture = useBrowser();
/** Tall enough to show both code editors in full. */
const tall = { viewport: { width: 1400, height: 1400 } };

it("the editor shows a syntax error at its line, and the run continues with the last valid code", async () => {
  const page = await browserFixture.visit("#code", tall);
  await press(page, "Lee", "Start");
  await press(page, "Lee", "To next message");
  const before = await panelTexts(page, statePanels);
  await typeAfter(page, "Machine", "if (state.launched ||", "const const;");
  await expectText(page, "Machine", /Line 10: /);
  const broken = await editorText(page, "Machine");
  expect(broken.split("\n")[9]).toContain("const const;");
  expect(await panelTexts(page, statePanels)).toEqual(before);

  await deliverRoundTrips(page, "prepare 100", "Lee", "A0", "A1");
  await press(page, "Lee", "Step");
  await press(page, "Timeline", "Back");
  expect(await editorText(page, "Machine")).toBe(broken);
  await expectText(page, "Machine", /Line 10: /);

  await dropdown(page, "Acceptors").selectOption("4");
  await expectText(page, "Acceptors", "A3");
  expect(await editorText(page, "Machine")).toBe(broken);
  await expectText(page, "Machine", /Line 10: /);

  await editor(page, "Machine").getByText("const const;").click();
  await page.keyboard.press("End");
  for (let count = 0; count < "const const;".length; count++) await page.keyboard.press("Backspace");
  await page.keyboard.press("Escape");
  await eventually(async () => expect(await panelText(page, "Machine")).not.toContain("Line 10:"));
});

it("an edited machine runs with its changed line marked, and Undo restores the previous run", async () => {
  const page = await browserFixture.visit("#code", tall);
  await press(page, "Lee", "Start");
  await press(page, "Lee", "To next message");
  const before = await panelTexts(page, statePanels);
  await typeAfter(
    page,
    "Machine",
    "if (state.launched ||",
    'if (name === "Lee") return { signed: ["forged"], launched: false };',
  );
  await expectText(page, "Machine", "1 line differs");
  await eventually(async () =>
    expect(await dropdown(page, "Example").getByRole("option", { selected: true }).innerText()).toBe("custom code"),
  );
  await expectText(page, "Lee", "not started");

  await press(page, "Lee", "Start");
  await dropdown(page, "Speed").selectOption("60 / s");
  await press(page, "Lee", "Run");
  await expectText(page, "Lee", "finished:");
  await expectText(page, "Acceptors", '["forged"]');

  for (let count = 0; (await panelText(page, "Lee")).includes("finished"); count++) {
    expect(count).toBeLessThan(3);
    await page.getByRole("button", { name: "Undo: restore the previous run", exact: true }).click();
  }
  await eventually(async () => expect(await panelTexts(page, statePanels)).toEqual(before));
  expect(await editorText(page, "Machine")).not.toContain("forged");
});

it("the Reset code button restores the original code, including a deleted line", async () => {
  const page = await browserFixture.visit("#code", tall);
  await dropdown(page, "Example").selectOption("Broken: a missing comparison");
  await eventually(async () => expect(await editorText(page, "Engine")).not.toContain("if (ballot <= slot.promised)"));
  await press(page, "Engine", "Reset code");
  await eventually(async () => expect(await editorText(page, "Engine")).toContain("if (ballot <= slot.promised)"));
  await eventually(async () =>
    expect(await dropdown(page, "Example").getByRole("option", { selected: true }).innerText()).toBe("The launch"),
  );
});

it("keyboard shortcuts drive a full Paxos round, and are ignored while an editor has the focus", async () => {
  const page = await browserFixture.visit("#code", tall);
  const pressKeys = async (...names: readonly string[]): Promise<void> => {
    for (const name of names) await page.keyboard.press(name);
  };
  await pressKeys("s", "n");
  await eventually(async () => expect(await messagesInFlight(page)).toHaveLength(3));
  await pressKeys("j", "Alt+ArrowUp");
  await eventually(async () =>
    expect(await messagesInFlight(page)).toEqual(
      ["A1", "A0", "A2"].map((acceptor) => `prepare 100 · Lee → ${acceptor}`),
    ),
  );
  await pressKeys("u");
  await eventually(async () => expect(await messagesInFlight(page)).toHaveLength(4));
  await pressKeys("l", "l", "d", "d");
  await eventually(async () => expect(await messagesInFlight(page)).toHaveLength(2));
  await pressKeys("d", "d");
  await pressKeys("n");
  await expectText(page, "Lee", "waiting for 2 more to accept");
  await pressKeys("ArrowLeft");
  await expectText(page, "Lee", "promised: Lee may propose");
  await pressKeys("f", "d", "d", "d", "d", "d", "d", "ArrowRight", "n");
  await expectText(page, "Lee", "finished:");
  await pressKeys("2", "s", "ArrowRight", "Shift+ArrowRight", "n", "c");
  await expectText(page, "Ross", "crashed");
  await pressKeys("Shift+R");
  await expectText(page, "Ross", "not started");

  const timeline = await panelText(page, "Timeline");
  await editor(page, "Machine").click();
  await page.keyboard.press("ControlOrMeta+End");
  await pressKeys("s", "n", "Backspace", "Backspace");
  expect(await panelText(page, "Timeline")).toBe(timeline);
  await pressKeys("Escape", "s");
  await expectText(page, "Ross", "running");
});

it("the keyboard help opens, describes every shortcut, and closes", async () => {
  const page = await browserFixture.visit("#code", tall);
  expect(await page.getByRole("dialog").count()).toBe(0);
  await page.keyboard.press("?");
  const sheet = page.getByRole("dialog", { name: "Keyboard" });
  await sheet.waitFor();
  const keys = await sheet.getByRole("term").allInnerTexts();
  const meanings = await sheet.getByRole("definition").allInnerTexts();
  const descriptions = Object.fromEntries(keys.map((key, index) => [key.trim(), meanings[index]]));
  expect(descriptions).toMatchObject({
    S: "Start the selected general",
    D: "Deliver the selected message",
    Space: "Start or stop auto-run",
    "?": "Show this help",
  });
  expect(keys.length).toBeGreaterThan(20);
  expect(meanings).toHaveLength(keys.length);
  await page.keyboard.press("Escape");
  await eventually(async () => expect(await page.getByRole("dialog").count()).toBe(0));
  await page.getByRole("button", { name: "Help", exact: true }).click();
  await sheet.waitFor();
  await sheet.getByRole("button", { name: "Close", exact: true }).click();
  await eventually(async () => expect(await page.getByRole("dialog").count()).toBe(0));
  expect(await button(page, "Lee", "Start").isEnabled()).toBe(true);
  expect(await region(page, "Lee").isVisible()).toBe(true);
});
