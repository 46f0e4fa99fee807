import { it } from "vitest";
import { releases } from "./support/release.ts";
import { expectRollingUpgrade } from "./support/rolling.ts";

it.each(releases.slice(0, -1))(
  "a cluster of release %s is upgraded and rolled back node by node without a failed write",
  expectRollingUpgrade,
);
