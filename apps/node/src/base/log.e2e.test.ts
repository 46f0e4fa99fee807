import { runCommand } from "@quorate/harness";
import { expect, it } from "vitest";

it("logs a process warning as one JSON record", async () => {
  const script = `
    import { createLogger, logProcessWarnings } from ${JSON.stringify(new URL("log.ts", import.meta.url).href)};
    logProcessWarnings(createLogger("n1", "info", "json"));
    setTimeout(() => {}, -1);`;
  const { stderr } = await runCommand(process.execPath, ["--input-type=module", "--eval", script]);
  expect(JSON.parse(stderr)).toMatchObject({ level: 40, msg: expect.stringMatching(/^TimeoutNegativeWarning: /) });
});
