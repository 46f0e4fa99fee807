import { type ConnectOptions, QuorateError } from "@quorate/client";
import type { Random } from "../random.ts";

/** The options that all workloads share. */
export interface ClientOptions {
  readonly random: Random;
  /** The URLs of the nodes that are currently serving. */
  readonly endpoints: () => readonly string[];
  readonly credentials?: Pick<ConnectOptions, "tls" | "token" | "discovery">;
}

/** Returns the options of a client that connects to a random node first. */
export function randomNodeOptions({ endpoints, credentials }: ClientOptions, random: Random): ConnectOptions {
  return { ...credentials, endpoints: random.shuffled(endpoints()) };
}

/** Awaits an operation, and counts it as `name outcome reason`. Resolves with whether it was applied. */
export async function countOutcome(counts: Map<string, number>, name: string, task: Promise<void>): Promise<boolean> {
  const outcome = await task.then(
    () => "applied",
    (error: unknown) => {
      if (error instanceof QuorateError) return `${error.outcome} ${error.reason}`;
      throw error;
    },
  );
  const key = `${name} ${outcome}`;
  counts.set(key, (counts.get(key) ?? 0) + 1);
  return outcome === "applied";
}
