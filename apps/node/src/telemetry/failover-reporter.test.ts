import type { Configuration } from "@quorate/membership";
import { stableConfigurationOf } from "@quorate/services/testing/memory-node.test-support";
import { describe, expect, it } from "vitest";
import { FailoverReporter } from "./failover-reporter.ts";

function witnessConfiguration(names: readonly string[], suspended?: string): Configuration {
  const stable = stableConfigurationOf(names);
  if (stable.kind !== "stable") return expect.unreachable();
  const members = stable.members.map((member) => {
    if (member.node === "w") return { ...member, role: "witness" as const };
    return member.node === suspended ? { ...member, role: "suspended" as const } : member;
  });
  return { ...stable, members };
}

function observeAll(...configurations: readonly (Configuration | undefined)[]) {
  const lines: string[] = [];
  const recordLine = (...given: readonly unknown[]): void => void lines.push(String(given.at(-1)));
  const watch = new FailoverReporter({ info: recordLine, warn: recordLine });
  for (const configuration of configurations) watch.observe(configuration);
  return { failovers: watch.failovers, lines };
}

const healthy = witnessConfiguration(["a", "b", "w"]);
const degraded = witnessConfiguration(["a", "b", "w"], "b");

describe("FailoverReporter", () => {
  it("counts and logs each failover once, and logs when the suspended voter returns or is removed", () => {
    const suspension = "voter b is suspended; a has the only current copy of the data";
    expect(observeAll(healthy, degraded, degraded, healthy, degraded, witnessConfiguration(["a", "w"]))).toEqual({
      failovers: 2,
      lines: [suspension, "the suspended voter b is a voter again", suspension, "the suspended voter b was removed"],
    });
  });

  it("logs but does not count a failover that happened before the node started", () => {
    expect(observeAll(undefined, degraded)).toEqual({
      failovers: 0,
      lines: [expect.stringContaining("b is suspended")],
    });
  });
});
