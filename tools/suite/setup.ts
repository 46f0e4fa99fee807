import fc from "fast-check";

// Runs before every test file.

// vitest.config.ts sets SEED.
fc.configureGlobal({ seed: Number(process.env["SEED"]) });
