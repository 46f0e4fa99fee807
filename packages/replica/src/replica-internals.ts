import { withTimeout } from "@quorate/primitives";
import type { Applied, Change } from "./api/change.ts";
import type { ReplicaInternals } from "./api/replica.ts";
import type { Core } from "./core.ts";
import { hasLostQuorum } from "./proposer/quorum-contact.ts";

export interface InternalsOptions {
  /** Returns the current components, which are replaced when the store is reformatted. */
  readonly core: () => Core;
  /** Throws unless this node serves clients, and the keys are valid. */
  readonly checkServing: (keys: readonly string[]) => void;
  /** Runs a change. One that `isAdmitted` also runs on a node that does not serve clients. */
  readonly change: <Output>(
    key: string,
    change: Change<Output>,
    deadline: number,
    isAdmitted: boolean,
  ) => Promise<Applied<Output>>;
}

/** Implements `Replica.internal`. */
export function createInternals({ core, checkServing, change }: InternalsOptions): ReplicaInternals {
  const configuration = () => core().currentConfiguration.configuration;
  return {
    membership: () => ({ cluster: core().host.state.identity.cluster, configuration: configuration() }),
    async refreshConfiguration(deadline) {
      const { clock, roundMs, currentConfiguration, membershipMonitor, ignoreOperationError } = core();
      if (currentConfiguration.role === undefined) return;
      // The read may wait behind other rounds on the register.
      const timeoutMs = Math.min(deadline - clock.now(), 3 * roundMs);
      await withTimeout(clock, timeoutMs, membershipMonitor.refreshConfiguration().catch(ignoreOperationError));
    },
    // An erased store knows no voters.
    changeInProgress: (key, step, deadline) => change(key, step, deadline, configuration() !== undefined),
    async readWithoutLocks(keys, deadline, isWanted) {
      checkServing(keys);
      return await core().transactions.lockFreeReader.read(keys, deadline, isWanted);
    },
    hasLostQuorum: () => configuration() !== undefined && hasLostQuorum(core()),
    get intents() {
      return core().intents;
    },
    probeDisk: (ageMsMax) => core().host.probeDisk(ageMsMax),
    sizeAtHand: (key) => core().host.cachedValueSize(key),
    sizeAtMost: () => core().host.largestValueBytes,
    usesConditionalAccept: (keys) =>
      configuration() !== undefined && core().proposer.sources.prefersConditionalAccept(keys),
    dominantOwner: () => core().proposer.dominantOwner,
  };
}
