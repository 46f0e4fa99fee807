import { eventually } from "@quorate/harness/wait";
import { Bank } from "../../chaos/load/bank.ts";
import { Load } from "../../chaos/load/load.ts";
import { ServiceLoad } from "../../chaos/load/services.ts";
import type { SecureCluster } from "./secure-cluster.ts";

/** Running clients of every service. */
export interface Workload {
  /** Stops the clients without checking anything. May be called more than once. */
  stop(): Promise<void>;
  /** Resolves once an operation of each kind has been applied. */
  waitUntilApplied(kinds: readonly string[]): Promise<void>;
  /** Stops the clients, and resolves with every violation. */
  check(): Promise<readonly string[]>;
}

/** Starts clients that connect to the named nodes, whatever their roles. `withServices` adds backups, among others. */
export function startWorkload(fixture: SecureCluster, names: () => readonly string[], withServices: boolean): Workload {
  const { credentials, random } = fixture;
  const endpoints = (): readonly string[] => names().map((name) => fixture.url(name));
  const load = new Load({ random: random.fork(), workers: 3, endpoints, credentials });
  const bank = new Bank({ random: random.fork(), workers: 1, endpoints, credentials });
  const services = withServices ? new ServiceLoad({ random: random.fork(), endpoints, credentials }) : undefined;
  const stop = async (): Promise<void> => void (await Promise.all([load.stop(), bank.stop(), services?.stop()]));
  return {
    stop,
    async check() {
      await stop();
      for (const endpoint of endpoints()) await bank.audit(endpoint);
      await services?.audit();
      const histories = (await load.checkAll()).map(({ key, verdict }) => `the history of ${key}: ${verdict.kind}`);
      return [...histories, ...load.revisions.problems, ...bank.problems, ...(services?.problems ?? [])];
    },
    async waitUntilApplied(kinds) {
      const all = [load.keys.outcomes, load.counters.outcomes, bank.outcomes, ...(services ? [services.outcomes] : [])];
      for (const kind of kinds) {
        await eventually(`an applied ${kind}`, () => all.find((outcomes) => outcomes.has(`${kind} applied`)));
      }
    },
  };
}
