import type { Configuration } from "@quorate/replica";
import { type Services, queryRetirement, viewOf } from "@quorate/services/internal";
import type { Simulation } from "@quorate/simulator/services";
import { sleep } from "@quorate/primitives";

/** How often a process checks the stage of its store. */
const pollMs = 100;

/**
 * Simulates the life cycle of a node process in `apps/node`: a node with a blank store registers as a standby, and a
 * retired one erases its store first. Runs until the process crashes.
 */
export async function runStandbyLifecycle(
  simulation: Simulation,
  services: Services,
  count: (event: string) => void,
): Promise<void> {
  const { cluster, watch } = simulation;
  const { name, clock, role, relay } = services;
  const { address: url } = cluster.node(name);
  for (;;) {
    await sleep(clock, pollMs);
    const replica = services.replica();
    const { stage, store, cluster: clusterId = "", configuration } = replica.status();
    const seeds = cluster.nodes.map(({ address }) => address).filter((address) => address !== url);
    const isFormed = watch.witness.latest !== undefined && watch.witness.latest.epoch >= 3;
    if (stage.kind === "blank" && isFormed && role.current !== "standby")
      relay.registration.becomeStandby({ url, seeds });
    if (stage.kind !== "retired" || configuration === undefined) continue;
    if (stage.removed) {
      const removal = viewOf(clusterId, configuration);
      const { mayErase } = await queryRetirement(
        relay.registration,
        { store, token: services.access.pass },
        removal,
        seeds,
      );
      if (!mayErase) continue;
      if (!isKnownToMajority(simulation, configuration.epoch, store)) {
        watch.reportViolation("a store is erased only after a majority has adopted its removal", "G8", name);
      }
    }
    // The simulator's administrator may erase it too, and a disk fault may end the process.
    const erased = stage.removed ? "standby was a voter" : "standby promotion aborted";
    await replica.reformat().then(
      () => count(erased),
      () => undefined,
    );
  }
}

/**
 * Whether a majority has durably adopted the removal. A lost store counts, because it may have confirmed the removal
 * before it was lost.
 */
function isKnownToMajority({ cluster, watch }: Simulation, epoch: number, removed: string): boolean {
  const stores = cluster.nodes.flatMap(({ disk }) => watch.witness.storeOn(disk) ?? []);
  const adopted = stores.filter(({ configuration }) => (configuration?.epoch ?? 0) >= epoch);
  const confirmsRemoval = (configuration: Configuration | undefined): boolean => {
    const members = configuration?.kind === "stable" ? configuration.members : (configuration?.old ?? []);
    const confirming = members.filter(({ store }) => cluster.isLost(store) || adopted.some(({ id }) => id === store));
    return members.every(({ store }) => store !== removed) && 2 * confirming.length > members.length;
  };
  return adopted.some(({ configuration }) => confirmsRemoval(configuration));
}
