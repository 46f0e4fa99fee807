import { expect, it } from "vitest";
import { expectText } from "./support/assertions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { dropdown, press } from "./support/page-actions.ts";

const browserFixture = useBrowser();

it.each(["a missing comparison", "a quorum of one"])(
  "the search finds a violation within 10 s with %s",
  async (bug) => {
    const page = await browserFixture.visit();
    await dropdown(page, "Example").selectOption(`Broken: ${bug}`);
    await press(page, "Verdict", "Find a violation");
    const startedAt = performance.now();
    await expectText(page, "Verdict", "A violation was found");
    expect(performance.now() - startedAt).toBeLessThan(10_000);
  },
);
