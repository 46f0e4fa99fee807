import { readFileSync } from "node:fs";
import { join } from "node:path";

const read = (page: string): string => readFileSync(join(import.meta.dirname, "../../..", page), "utf8");

/** What the manual says of each metric, by its name. A test of the node keeps that table complete. */
export const told: ReadonlyMap<string, string> = new Map(
  read("docs/reference/metrics.md")
    .split("\n")
    .filter((line) => line.startsWith("| `quorate_"))
    .flatMap((line) => {
      const [, names = "", tells = ""] = line.split("|");
      return [...names.matchAll(/`(quorate_\w+)/g)].map(([, name = ""]) => [name, tells.trim()] as const);
    }),
);

/** The headings of the alert runbooks. */
export const headings: readonly string[] = [...read("docs/operations/alerts.md").matchAll(/^#+ (.+)$/gm)].map(
  ([, heading = ""]) => heading,
);
