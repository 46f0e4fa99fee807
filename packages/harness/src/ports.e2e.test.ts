import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { freePort } from "./ports.ts";

it("freePort does not return a reserved port to a second process, even if nothing listens on it", async () => {
  const port = await freePort();
  // Make the other process try the reserved port first.
  const program = `
    const { freePort } = await import(${JSON.stringify(new URL("ports.ts", import.meta.url).href)});
    const { random } = Math;
    Math.random = () => ((Math.random = random), (${port} - 21_000 + 0.5) / 11_000);
    process.stdout.write(String(await freePort()));`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program]);
  expect(stdout).toMatch(/^\d{5}$/);
  expect(Number(stdout)).not.toBe(port);
});
