import { defineConfig } from "vitest/config";

// The tests that need a dedicated machine and additional programs: `npm run rehearse`.

export default defineConfig({
  resolve: { conditions: ["@quorate/source", "module", "node", "development|production"] },
  ssr: { resolve: { conditions: ["@quorate/source", "module", "node", "development|production"] } },
  test: {
    root: import.meta.dirname,
    include: ["*.test.ts"],
    execArgv: ["--conditions=@quorate/source"],
    pool: "forks",
    // Run the files sequentially, because each starts a full cluster.
    maxWorkers: 1,
    bail: 0,
    // It also shows the figures that the passing tests print.
    reporters: ["verbose"],
    testTimeout: 600_000,
    hookTimeout: 600_000,
  },
});
