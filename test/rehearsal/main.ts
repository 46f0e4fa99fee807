import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { root } from "../../tools/workspace.ts";

// Tests deployments as a user would run them: `npm run rehearse [-- alerts|image|compose|kubernetes|unit|etcd|gateway-scale|resize|move|churn|backups|lists|memory]`

const vitest = join(root, "node_modules/vitest/vitest.mjs");
const config = join(import.meta.dirname, "vitest.config.ts");
const { status } = spawnSync(process.execPath, [vitest, "run", "--config", config, ...process.argv.slice(2)], {
  cwd: root,
  stdio: "inherit",
});
process.exitCode = status ?? 1;
