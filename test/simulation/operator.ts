import { type Member, OperationError, type Replica, defaultReplicaLimits } from "@quorate/replica";
import { createServices } from "@quorate/services";
import {
  type Clock,
  type Guest,
  Simulation,
  type Stream,
  type TraceEvent,
  type Violation,
} from "@quorate/simulator/services";
import { drainMicrotasks } from "@quorate/testing/internal";

// An operator changes the members while links are cut and disks are slow. The faults stay as they are, so a cluster that
// stops serving was stopped by the change. Whether it serves is decided by writes, never by the health model.

type Node = Simulation["cluster"]["nodes"][number];

interface OperatorResult {
  readonly violation: Violation | undefined;
  readonly counts: Readonly<Record<string, number>>;
  readonly hash: string;
  readonly virtualMs: number;
  readonly trace: readonly TraceEvent[];
}

const changesPerSeed = 2;
const runMsMax = 600_000;
/** The time to end a change and to fail over, if the disk of the witness is slow too. */
const failoverMsMax = 30_000;
const writeTimeoutMs = 3 * defaultReplicaLimits.roundMs;
/** Each exceeds the timeout of a round. */
const slowSyncsMs = [1_200, 2_000, 20_000];

export function hasOnlyOperator(seed: number): boolean {
  return Math.floor(seed / 1_000_000) === 12;
}

/** Simulates one seed of the operator. */
export async function runOperatorSeed(seed: number, traceEvents = 0): Promise<OperatorResult> {
  const witness = seed % 5 === 4;
  const nodes = witness ? 3 : [3, 1, 3, 2, 4, 3, 5][seed % 7];
  const simulation: Simulation = new Simulation(seed, {
    plan: { nodes, witness, birth: "form", formerDies: false, upgrades: 0 },
    guestOf: (name, clock) => createGuest(simulation, name, clock),
    settle: drainMicrotasks,
    traceEvents,
  });
  const operator = new Operator(simulation);
  // From here on the run continues in microtasks, as `drainMicrotasks` requires.
  await new Promise(setImmediate);
  if (await simulation.bootstrap()) await simulation.run("operator", runMsMax, () => operator.run());
  const { watch, trace, time } = simulation;
  return {
    violation: watch.violation,
    counts: operator.counts,
    hash: trace.hash,
    virtualMs: time.nowMs,
    trace: trace.events,
  };
}

/** The real services with the default timeouts. Their background work is stopped, because it only adds run time. */
function createGuest({ stream, plan }: Simulation, name: string, clock: Clock): Guest {
  const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };
  const services = createServices({ name, clock, random: stream.fork(name), log });
  const opened = (replica: Replica): void => {
    services.start(replica);
    services.stop();
  };
  return { ...services.replicaOptions, limits: { ...defaultReplicaLimits, retainedLinks: plan.retainedLinks }, opened };
}

function ignore(): void {}

class Operator {
  readonly counts: Record<string, number> = {};
  readonly #simulation: Simulation;
  readonly #stream: Stream;
  /** The slow disks and the cut links. */
  readonly #faults: (readonly Node[])[] = [];
  readonly #steps: string[] = [];
  #writes = 0;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    this.#stream = simulation.stream.fork("operator");
  }

  async run(): Promise<void> {
    const { cluster, time } = this.#simulation;
    const spares = Array.from({ length: this.#stream.between(1, 3) }, () => cluster.add());
    while (!spares.every(({ isUp }) => isUp)) await time.sleep(10);
    this.#injectFaults(spares);
    // The faults may cause a failover first.
    if (this.#simulation.plan.witness) await time.sleep(writeTimeoutMs);
    if (!(await this.#isServing())) return this.#count("cluster not serving at first");
    for (let change = 0; change < changesPerSeed; change++) {
      const wasFailoverDue = this.#isFailoverDue();
      await this.#changeMembers(this.#stream.pick(this.#voters()));
      if (!(await this.#isServing()) && !(wasFailoverDue && (await this.#servesAfterFailover())))
        return this.#report("a change that was not forced leaves a serving cluster serving");
    }
  }

  #injectFaults(spares: readonly Node[]): void {
    const [{ cluster }, stream] = [this.#simulation, this.#stream];
    const cut = (from: Node, to: Node): void => {
      const isMutual = stream.chance(0.7);
      cluster.network.cut(from.address, to.address);
      if (isMutual) cluster.network.cut(to.address, from.address);
      this.#faults.push([from, to]);
      this.#note(`cut ${from.name} ${isMutual ? "<->" : "->"} ${to.name}`);
    };
    if (stream.chance(0.2))
      for (const [index, from] of spares.entries()) for (const to of spares.slice(0, index)) cut(from, to);
    for (let count = stream.between(1, cluster.nodes.length - 1); count > 0; count--) {
      const [node, other] = stream.shuffled(cluster.nodes) as [Node, Node];
      if (stream.chance(0.75)) {
        cut(node, other);
        continue;
      }
      node.disk.slowSyncMs = stream.pick(slowSyncsMs);
      this.#faults.push([node]);
      this.#note(`syncs of ${node.name} take ${node.disk.slowSyncMs} ms`);
    }
  }

  async #changeMembers(coordinator: Node): Promise<void> {
    const { cluster } = this.#simulation;
    const nodes = this.#pickNewMembers();
    const request = { target: nodes.map((node) => node.target), replace: [], expectedEpoch: undefined, dryRun: false };
    this.#note(
      `${coordinator.name} changes ${this.#members()
        .map(({ node }) => node)
        .join()} to ${nodes.map(({ name }) => name).join()}`,
    );
    const error = await cluster
      .call(coordinator, (replica) => replica.reconfigure(request, ignore, Infinity))
      .then(
        () => undefined,
        (failure: unknown) => {
          if (failure instanceof OperationError) return failure;
          throw failure;
        },
      );
    this.#note(error?.message ?? "accepted");
    const hasFault = this.#faults.some((fault) => fault.every((node) => node === coordinator || nodes.includes(node)));
    this.#count(`change ${error?.reason ?? (hasFault ? "accepted with faults" : "accepted")}`);
    if (!hasFault && error?.reason === "UNSAFE_RECONFIG")
      this.#report("a change to members without faults is not unsafe");
  }

  #pickNewMembers(): readonly Node[] {
    const [{ cluster }, stream, members] = [this.#simulation, this.#stream, this.#members()];
    const nodeOf = ({ node }: Member): Node => cluster.node(node);
    const blank = stream.shuffled(cluster.nodes.filter(({ replica }) => replica?.status().stage.kind === "blank"));
    const voters = stream.shuffled(members.filter(({ role }) => role !== "witness")).map(nodeOf);
    const added = blank.slice(0, stream.between(0, blank.length));
    const removed = stream.pick([added.length === 0 ? 1 : 0, 1, 1, 2, voters.length]);
    const next = [...voters.slice(added.length === 0 ? Math.min(removed, voters.length - 1) : removed), ...added];
    const keepsWitness = next.length <= 2 && stream.chance(0.7);
    return [...next, ...members.filter(({ role }) => keepsWitness && role === "witness").map(nodeOf)];
  }

  /** Whether a voter completes a write. One with a slow disk does not count, because it does so only while it is idle. */
  async #isServing(): Promise<boolean> {
    for (const node of this.#voters().filter(({ disk }) => disk.slowSyncMs === undefined)) {
      const key = `write/${++this.#writes}`;
      const write = this.#simulation.cluster.call(node, (replica, nowMs) =>
        replica.change(key, () => ({ kind: "write", payload: Uint8Array.of(1), output: true }), nowMs + writeTimeoutMs),
      );
      if (await write.catch((error: unknown) => this.#note(`a write at ${node.name} failed: ${String(error)}`)))
        return true;
    }
    return false;
  }

  /** Until one of two voters is suspended for its slow disk, some writes time out even without a change. */
  #isFailoverDue(): boolean {
    const [voters, hasWitness] = [this.#voters(), this.#members().some(({ role }) => role === "witness")];
    return hasWitness && voters.length === 2 && voters.some(({ disk }) => disk.slowSyncMs !== undefined);
  }

  async #servesAfterFailover(): Promise<boolean> {
    const { time } = this.#simulation;
    this.#count("change raced with a failover");
    const deadline = time.nowMs + failoverMsMax;
    while (this.#isFailoverDue() && time.nowMs < deadline) await time.sleep(writeTimeoutMs);
    return this.#members().some(({ role }) => role === "suspended") && (await this.#isServing());
  }

  #voters(): readonly Node[] {
    return this.#members().flatMap(({ node, role }) =>
      role === undefined ? [this.#simulation.cluster.node(node)] : [],
    );
  }

  #members(): readonly Member[] {
    const latest = this.#simulation.watch.witness.latest!;
    return latest.kind === "stable" ? latest.members : latest.old;
  }

  #note(step: string): undefined {
    this.#steps.push(step);
    this.#simulation.trace.note("ask-change", "operator", this.#steps.length, () => step);
  }

  #count(event: string): void {
    this.counts[event] = (this.counts[event] ?? 0) + 1;
  }

  #report(invariant: string): void {
    this.#simulation.watch.reportViolation(invariant, "R31", this.#steps.join("\n"));
  }
}
