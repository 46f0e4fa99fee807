import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { wireStatus } from "../services/base/error.ts";
import { createMetrics } from "./metrics.ts";

const metricsPage = readFileSync(new URL("../../../../docs/reference/metrics.md", import.meta.url), "utf8");
const errorsPage = readFileSync(new URL("../../../../docs/reference/errors.md", import.meta.url), "utf8");

it("every metric is in the manual, with what it tells", async () => {
  const text = await createMetrics({ version: "1", status: () => undefined, peers: () => [] }).text();
  const names = [...text.matchAll(/^# TYPE (quorate_\w+)/gm)].map(([, name = ""]) => name);
  expect(names.length).toBeGreaterThan(20);
  expect(names.filter((name) => !new RegExp(`\`${name}[\`{]`).test(metricsPage))).toEqual([]);
});

/** The first cells of the table of reasons. */
const reasons = errorsPage
  .slice(errorsPage.indexOf("## Reasons"))
  .split("\n")
  .map((line) => line.split("|")[1] ?? "");

it("every reason is in the manual, with what to do", () => {
  expect(Object.keys(wireStatus).filter((reason) => !reasons.some((cell) => cell.includes(`\`${reason}\``)))).toEqual(
    [],
  );
});
