import fc from "fast-check";
import { vi } from "vitest";

// Runs before every test file.

// vitest.config.ts sets SEED.
fc.configureGlobal({ seed: Number(process.env["SEED"]) });

// vitest's default of one second is too short on a busy machine. This timeout still ends before the test's own, so that
// the failure names the condition.
const { waitFor } = vi;

vi.waitFor = (condition, options) =>
  waitFor(condition, { timeout: 30_000, ...(typeof options === "number" ? { timeout: options } : options) });
