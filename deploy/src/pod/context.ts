import { setTimeout as sleep } from "node:timers/promises";
import type { Pod, StatefulSet } from "./bootstrap.ts";
import type { Cli } from "./command.ts";

const retryMs = 1_000;

/** The dependencies of a pod's start and stop logic. */
export interface Context {
  readonly pod: Pod;
  /** The node's data directory. */
  readonly directory: string;
  readonly quorate: Cli;
  /** Resolves with undefined if the StatefulSet is deleted. */
  readonly readStatefulSet: () => Promise<StatefulSet | undefined>;
  /** The URLs of the other pods that the StatefulSet should have. */
  readonly otherPodUrls: (set: StatefulSet) => readonly string[];
  readonly log: (message: string) => void;
}

/**
 * Repeats an attempt until it resolves, and logs each new cause of failure. The kubelet bounds the wait: it ends the
 * process when the pod is deleted or its grace period is over.
 */
export async function retry<Result>({ log }: Context, state: string, attempt: () => Promise<Result>): Promise<Result> {
  for (let logged = ""; ; await sleep(retryMs)) {
    try {
      return await attempt();
    } catch (error) {
      const cause = error instanceof Error ? error.message : String(error);
      if (cause !== logged) log(`${state}: ${cause}`);
      logged = cause;
    }
  }
}
