import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { press } from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { type LoadedFile, recordLoadedFiles } from "./support/loaded-files.ts";

const browserFixture = useBrowser();
const FIRST_LOAD_MAX = 300_000;

it("the visualizer's first page is under 300 KB gzipped, and the search worker loads only on demand", async () => {
  const page = await browserFixture.open("about:blank");
  const files = recordLoadedFiles(page.context());
  await page.goto(`${browserFixture.baseUrl()}#code`);
  await page.getByRole("region", { name: "Network", exact: true }).waitFor();
  await page.waitForLoadState("networkidle");
  const first = await files();
  expect(first.some(({ path }) => path.endsWith(".js"))).toBe(true);
  expect(totalGzippedBytes(first), formatFiles(first)).toBeLessThan(FIRST_LOAD_MAX);
  expect(totalGzippedBytes(first), formatFiles(first)).toBeGreaterThan(FIRST_LOAD_MAX / 10);

  await press(page, "Verdict", "Find a violation");
  await eventually(async () => expect((await files()).length).toBeGreaterThan(first.length));
  await press(page, "Verdict", "Cancel");
});

function totalGzippedBytes(files: readonly LoadedFile[]): number {
  return files.reduce((bytes, { gzippedBytes }) => bytes + gzippedBytes, 0);
}

function formatFiles(files: readonly LoadedFile[]): string {
  return files.map(({ path, gzippedBytes }) => `${path} ${gzippedBytes}`).join(", ");
}
