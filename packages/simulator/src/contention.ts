import { type Configuration, membersOf } from "@quorate/membership";
import type { ClientOptions } from "./bank.ts";
import { describeFailure, limitsOf, reconfigure } from "./cluster.ts";
import { waitForQuietCluster } from "./liveness.ts";
import type { Stream } from "./random.ts";
import type { BankInput } from "./watching/bank-model.ts";
import type { SimNode } from "./world/node.ts";

/**
 * The time limits, in round trips of the longest link. A membership change also gets time for each page of keys, and
 * for the pauses that its rate limit requires.
 */
const roundTripsMax = { operation: 40, change: 80, page: 4 } as const;

/** Any two of these operations have an account in common. */
const operations = {
  write: { kind: "deposit", to: 0, amount: 1 },
  read: { kind: "look", at: 0 },
  transaction: { kind: "transfer", from: 0, to: 1, amount: 2 },
  "snapshot read": { kind: "sum" },
} as const satisfies Record<string, BankInput>;
type OperationName = keyof typeof operations;

/**
 * Checks that nothing starves in a cluster without faults whose nodes are at unequal distances (R39). While a load
 * competes for the same keys, every operation through every voter, and a membership change, must succeed in time.
 */
export class Contention {
  readonly #options: ClientOptions;
  /** The one-way delay that is added to the longest link. Its round trip must stay below the round timeout. */
  readonly #distanceMs: number;
  /** The longest round trip, including one sync. */
  readonly #roundTripMs: number;
  #isOver = false;

  constructor(options: ClientOptions) {
    this.#options = options;
    const { roundMs, timeScale, delayMs, latencyMs, syncMs } = options.plan;
    this.#distanceMs = Math.floor(Math.min(roundMs / 6, 20 * timeScale));
    this.#roundTripMs = 2 * (this.#distanceMs + latencyMs + delayMs) + syncMs;
  }

  /** Resolves with false if the earlier phases have left a cluster to which the time limits do not apply. */
  async run(): Promise<boolean> {
    const { cluster, stream, watch } = this.#options;
    const voters = stream.shuffled(await waitForQuietCluster(this.#options));
    const configuration = watch.witness.latest;
    if (configuration === undefined || voters.length < 2 || !this.#isCovered(configuration)) return false;
    // A preempted first write can have an unknown outcome while other keys are being garbage-collected (M13).
    for (const to of [0, 1]) {
      const limitMs = roundTripsMax.operation * this.#roundTripMs;
      await this.#options.bank.runAndRecord("setup", voters[0] as SimNode, { kind: "deposit", to, amount: 1 }, limitMs);
    }
    const joining = cluster.add();
    this.#drawDistances(voters);
    const loaded = voters.slice(0, stream.between(1, 3));
    const load = loaded.map((node) => this.#keepCompeting(node, stream.fork(`load ${node.name}`)));
    await Promise.all(voters.map((node) => this.#runEveryOperation(node)));
    await this.#changeMembers(voters, joining);
    this.#isOver = true;
    await Promise.all(load);
    cluster.network.heal();
    watch.reach("the members changed under contention");
    return true;
  }

  /** A lost disk is a fault, and tickets do not order locks. */
  #isCovered(configuration: Configuration): boolean {
    const { cluster, plan } = this.#options;
    return plan.locks === 0 && !membersOf(configuration).some(({ store }) => cluster.isLost(store));
  }

  /** Puts the first voter at the center, and the last at the full distance. A link is as slow as its farther end. */
  #drawDistances(voters: readonly SimNode[]): void {
    const { cluster, stream } = this.#options;
    const places = cluster.nodes.map((node) => {
      if (node === voters.at(-1)) return { node, distanceMs: this.#distanceMs };
      return { node, distanceMs: node === voters[0] || stream.chance(0.7) ? 0 : stream.between(1, this.#distanceMs) };
    });
    for (const from of places) {
      for (const to of places) {
        cluster.network.slow(from.node.address, to.node.address, Math.max(from.distanceMs, to.distanceMs));
      }
    }
  }

  async #keepCompeting(node: SimNode, stream: Stream): Promise<void> {
    while (!this.#isOver) {
      await this.#runOperation("load", node, stream.chance(0.7) ? "transaction" : "write");
      // The pause is too short for a distant node to finish a round.
      await this.#options.time.sleep(stream.between(1, this.#distanceMs));
    }
  }

  async #runEveryOperation(node: SimNode): Promise<void> {
    const names = this.#options.stream.shuffled(Object.keys(operations) as OperationName[]);
    for (const name of names) await this.#runOperation("caller", node, name);
  }

  #runOperation(client: string, node: SimNode, name: OperationName): Promise<void> {
    return this.#expectWithin(roundTripsMax.operation, `a ${name} through ${node.name}`, async (limitMs) => {
      const { bank } = this.#options;
      const output = await bank.runAndRecord(`${client} at ${node.name}`, node, operations[name], 2 * limitMs);
      return output === undefined ? "it returned an error" : undefined;
    });
  }

  /** Adds a voter, which takes the place of a witness. Every voter stays, so the load continues throughout. */
  #changeMembers(voters: readonly SimNode[], joining: SimNode): Promise<void> {
    const { cluster, stream, plan, watch } = this.#options;
    const coordinator = stream.pick(voters);
    const { registers } = coordinator.disk.image;
    const pages = Math.ceil(registers.size / plan.pageEntries);
    const bytes = [...registers].reduce((sum, [key, { value }]) => sum + key.length + (value?.length ?? 0), 0);
    const pauses = Math.floor((1_000 * bytes) / limitsOf(plan).change.copyBytesPerSecond / this.#roundTripMs);
    const target = [...voters, joining].map((node) => node.target);
    const what = `a membership change through ${coordinator.name}`;
    return this.#expectWithin(roundTripsMax.change + pages * roundTripsMax.page + pauses, what, () =>
      reconfigure(cluster, coordinator, { target }).then(({ configuration }) => {
        watch.reconfigured(configuration);
        return undefined;
      }, describeFailure),
    );
  }

  /** Reports a violation if `act` takes too long, or resolves with the description of a failure. */
  async #expectWithin(
    roundTrips: number,
    what: string,
    act: (limitMs: number) => Promise<string | undefined>,
  ): Promise<void> {
    const { time, watch } = this.#options;
    const report = (problem: string) =>
      watch.reportViolation("no operation starves", "R39, liveness", `${what} ${problem}`);
    const limitMs = roundTrips * this.#roundTripMs;
    const cancelTimeout = time.after(limitMs, () =>
      report(`took over ${roundTrips} round trips of ${this.#roundTripMs} ms`),
    );
    const failure = await act(limitMs);
    cancelTimeout();
    if (failure !== undefined) report(`failed: ${failure}`);
  }
}
