import { join } from "node:path";
import { runCommand } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { type Counts, figures } from "./figures.ts";

/** The share by which a count may exceed its figure, and by which it may fall short. */
const [riseMax, fallMax] = [0.02, 0.05];

it("operations allocate the bytes, create the promises and make the calls that figures.ts records", async () => {
  const { code, stdout, stderr } = await runCommand(
    process.execPath,
    [join(import.meta.dirname, "main.ts"), "--json"],
    { timeoutMs: 4 * hangMs },
  );
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  const measured = new Map(Object.entries(JSON.parse(stdout) as Record<string, Counts>));
  const differences = Object.entries(figures).flatMap(([name, recorded]) =>
    (["bytes", "promises", "calls"] as const).flatMap((unit) => {
      const [count, figure] = [measured.get(name)![unit], recorded[unit]];
      const change = `${name}: ${count} ${unit} instead of ${figure}`;
      if (count > figure * (1 + riseMax)) return [`${change}; find the cause with node test/counts/main.ts --top 30`];
      return count < figure * (1 - fallMax) ? [`${change}; record the gain in test/counts/figures.ts`] : [];
    }),
  );
  expect(differences).toEqual([]);
});
