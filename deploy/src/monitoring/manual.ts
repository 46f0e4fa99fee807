import { readFileSync } from "node:fs";
import { join } from "node:path";

const readPage = (page: string): string => readFileSync(join(import.meta.dirname, "../../..", page), "utf8");

/** The description of each metric by name, from the generated reference. */
export const metricDescriptions: ReadonlyMap<string, string> = new Map(
  readPage("docs/reference/metrics.md")
    .split("\n")
    .filter((line) => line.startsWith("| `quorate_"))
    .map((line) => {
      const cells = line.split("|").map((cell) => cell.trim());
      return [(cells[1] ?? "").replaceAll("`", ""), cells.at(-2) ?? ""] as const;
    }),
);

/** The headings of the alert runbooks. */
export const headings: readonly string[] = [...readPage("docs/operations/alerts.md").matchAll(/^#+ (.+)$/gm)].map(
  ([, heading = ""]) => heading,
);

const { repository } = JSON.parse(readPage("package.json")) as { repository: { url: string } };

/** The web address of the alert runbooks. */
export const runbooksUrl = `${repository.url.replaceAll(/^git\+|\.git$/g, "")}/blob/main/docs/operations/alerts.md`;
