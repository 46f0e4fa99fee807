import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Cluster } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";

type Environment = Readonly<Record<string, string>>;

interface BlockingFailpoint {
  readonly env: Environment;
  /** Waits until the named node is blocked, runs `action`, and releases the failpoint permanently. */
  whileBlocked(name: string, action: () => unknown): Promise<void>;
}

export function failpointEnv(step: string, action: string): Environment {
  return { QUORATE_UNSAFE_FAILPOINTS: "1", QUORATE_FAILPOINT: `${step}=${action}` };
}

/** Blocks a membership change at a step, in the node that is started with the returned environment. */
export function blockAt(cluster: Cluster, step: string): BlockingFailpoint {
  const file = join(cluster.directory, step);
  writeFileSync(file, "");
  return {
    env: failpointEnv(step, `block:${file}`),
    async whileBlocked(name, action) {
      await eventually(`${name} to reach ${step}`, () => cluster.node(name).logs().join().includes(`: ${step}`));
      await action();
      rmSync(file);
    },
  };
}
