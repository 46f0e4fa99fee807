import { checkOptions } from "@quorate/primitives";
import type { Frame, Progress } from "@quorate/replica";
import { bootstrapCluster, bootstrapMsMax } from "../bootstrap.ts";
import { type ActorOptions, actorOptionsFor, createRun, limitsOf } from "../cluster.ts";
import { type Plan, generatePlan } from "../plan.ts";
import { type Stream, streamOf } from "../random.ts";
import type { Carry } from "../world/network.ts";
import { MembershipChanges } from "./changes.ts";
import { Clients } from "./clients.ts";
import { type Command, type NetworkMode, type StageOptions, stageLimits } from "./command.ts";
import { type FrameOutcome, StageNetwork, type Wall } from "./network.ts";
import {
  type FeedEntry,
  type MessageView,
  type StageView,
  type ViewContext,
  configurationView,
  frameView,
  messageView,
  nodeView,
} from "./view.ts";

/** A frame's messages and outcome, and the steps in which it was sent and ended. */
export interface FramePath extends Omit<FrameOutcome, "frame"> {
  readonly messages: readonly MessageView[];
}

/** The history of a run: the events of each step and the path of each frame. */
export interface Chronicle {
  readonly entries: readonly FeedEntry[];
  readonly paths: readonly FramePath[];
}

/** The number of recent events in a view. */
const feedMax = 40;
/** Trace event kinds that views and the event history omit, because each frame's `FramePath` already shows them. */
const hiddenEventKinds = new Set(["send", "arrive"]);

/**
 * An interactive cluster: the production replica on a simulated network and disks. Faults occur only through commands.
 * The same options and the same commands at the same steps always produce the same run.
 */
export class Stage {
  readonly #run: ActorOptions;
  readonly #flights: StageNetwork;
  readonly #clients: Clients;
  readonly #changes: MembershipChanges;
  readonly #viewContext: ViewContext;
  readonly #processes = new Map<string, string>();
  readonly #messages = new WeakMap<Frame, readonly MessageView[]>();
  readonly #entries: FeedEntry[] = [];
  #step = 0;

  private constructor(plan: Plan, stream: Stream) {
    const carry: Carry = (flight) => {
      this.#processes.set(flight.frame.from.process, flight.from.node);
      this.#flights.sendFrame(flight);
    };
    // Views show only durable state, so a promise that is kept in memory would be invisible (M13).
    // Conditional accepts would hide the prepare phase on this slow network (R50).
    const limits = { ...limitsOf(plan), volatilePromisesBytesMax: 0, conditionalAcceptsAboveMs: 1e9 };
    const guestOf = () => ({ limits, opened: () => {} });
    this.#run = createRun(plan, stream, { carry, guestOf, traceEvents: 10_000 });
    this.#flights = new StageNetwork(this.#run.time, () => this.#step);
    this.#clients = new Clients(this.#run);
    this.#changes = new MembershipChanges(this.#run);
    this.#viewContext = { observer: this.#run.watch.witness, nodeOf: (process) => this.#processes.get(process) ?? "" };
  }

  /** Creates a stage with a newly bootstrapped cluster, at step 0. */
  static async open(options: StageOptions): Promise<Stage> {
    checkOptions(options, { seed: true, nodes: true, birth: true, mode: true, hasWitness: true });
    const { seed, nodes, birth, mode, hasWitness = false } = options;
    if (hasWitness && (nodes < 2 || nodes > 3))
      throw new TypeError(`a cluster with a witness must have 2 or 3 nodes, got ${nodes}`);
    const stream = streamOf(seed).fork("stage");
    const plan: Plan = {
      ...generatePlan(seed, stream.fork("plan")),
      nodes,
      birth,
      ...stagePlanOverrides,
      witness: hasWitness,
    };
    const stage = new Stage(plan, stream);
    await stage.#bootstrap();
    stage.#flights.setMode(mode);
    return stage;
  }

  /** The number of steps so far, counting both events and commands. */
  get step(): number {
    return this.#step;
  }

  get nowMs(): number {
    return this.#run.time.nowMs;
  }

  /** The due time of the next event, or undefined if there is none or the step limit is reached. */
  get nextAtMs(): number | undefined {
    return this.#step >= stageLimits.steps ? undefined : this.#run.time.nextAtMs;
  }

  get mode(): NetworkMode {
    return this.#flights.mode;
  }

  /** How many frames arrived so far. */
  get arrivals(): number {
    return this.#flights.arrivals;
  }

  /** Whether the cluster is idle: no frame, operation, membership change, node startup or disk sync is pending. */
  get isQuiet(): boolean {
    if (this.#flights.count > 0) return false;
    if ([...this.#changes.changes, ...this.#clients.operations].some(({ state }) => state === "waiting")) return false;
    return this.#run.cluster.nodes.every(
      (node) => !node.owner.alive || (node.replica !== undefined && node.disk.pending.length === 0),
    );
  }

  /** Runs one event, such as a frame arrival, disk sync or timeout. Resolves to false if there is none. */
  async next(): Promise<boolean> {
    if (this.#step >= stageLimits.steps) return false;
    this.#step++;
    const happened = await this.#run.time.next(Number.POSITIVE_INFINITY);
    if (!happened) this.#step--;
    this.#collectTraceEvents();
    return happened;
  }

  /** Applies a command as one step. If it cannot be applied, changes nothing and resolves to the reason. */
  async apply(command: Command): Promise<string | undefined> {
    if (this.#step >= stageLimits.steps) return `a run can have at most ${stageLimits.steps} steps`;
    this.#step++;
    const rejection = this.#runCommand(command);
    if (rejection !== undefined) this.#step--;
    await this.#run.time.settled();
    this.#collectTraceEvents();
    return rejection;
  }

  /** Returns the current state for display. */
  view(): StageView {
    const { links } = this.#run.watch.witness;
    return {
      step: this.#step,
      nowMs: this.#run.time.nowMs,
      mode: this.#flights.mode,
      isQuiet: this.isQuiet,
      nodes: this.#run.cluster.nodes.map((node) => nodeView(node, this.#viewContext)),
      chain: [...links.values()]
        .map(({ configuration }) => configurationView(configuration))
        .toSorted((a, b) => a.epoch - b.epoch),
      progress: this.#latestChangeProgress(),
      frames: this.#flights.list.map((flight) => frameView(flight, this.#viewContext)),
      walls: this.#flights.walls,
      operations: this.#clients.operations,
      changes: this.#changes.changes,
      feed: this.#entries.slice(-feedMax),
      violation: this.#run.watch.violation,
    };
  }

  /** Returns the history of all steps so far. */
  chronicle(): Chronicle {
    const paths = this.#flights.outcomes.map(({ frame, ...path }) => ({ ...path, messages: this.#messagesOf(frame) }));
    return { entries: [...this.#entries], paths };
  }

  async #bootstrap(): Promise<void> {
    const { plan } = this.#run;
    let isBootstrapped = false;
    const bootstrapping = bootstrapCluster(actorOptionsFor(this.#run, "birth")).then(() => (isBootstrapped = true));
    const ended = await this.#run.time.run(() => isBootstrapped && this.isQuiet, bootstrapMsMax);
    if (!ended) throw new Error(`the cluster of seed ${plan.seed} did not bootstrap within ${bootstrapMsMax} ms`);
    await bootstrapping;
    this.#run.trace.events.splice(0);
    this.#flights.clearOutcomes();
  }

  #runCommand(command: Command): string | undefined {
    switch (command.kind) {
      case "network":
        this.#flights.setMode(command.mode);
        return undefined;
      case "deliver":
      case "lose":
      case "duplicate":
        return this.#flights.applyToFrame(command.kind, command.frame);
      case "heal":
        return this.#flights.removePartition(command.wall);
      case "wall": {
        const problem = validatePartition(this.#flights.walls, command);
        if (problem === undefined) this.#flights.addPartition(command.from, command.to, command.isOneWay);
        return problem;
      }
      default:
        return this.#runNodeCommand(command);
    }
  }

  #runNodeCommand(command: Extract<Command, { readonly node: string }>): string | undefined {
    const node = this.#run.cluster.nodes.find(({ name }) => name === command.node);
    if (node === undefined) return `node ${command.node} does not exist`;
    const { owner, name } = node;
    if (command.kind === "start") {
      if (owner.alive) return `${name} is already running`;
      if (command.disk === "wiped") this.#run.cluster.lose(node, "wiped");
      this.#run.cluster.start(node);
      return undefined;
    }
    if (!owner.alive) return `${name} is down`;
    switch (command.kind) {
      case "kill":
        this.#run.cluster.crash(node, "killed");
        this.#flights.dropFramesToCrashed();
        return undefined;
      case "pause":
        if (owner.paused) return `${name} is already paused`;
        owner.paused = true;
        this.#run.trace.note("pause", name, 0, () => "");
        return undefined;
      case "resume":
        if (!owner.paused) return `${name} is not paused`;
        this.#run.trace.note("resume", name, 0, () => `with ${owner.backlog.length} queued events`);
        this.#run.time.resume(owner);
        return undefined;
      case "operate":
      case "transfer":
        if (command.kind === "transfer" && command.from === command.to)
          return `a transfer must have two different keys, got ${command.from} twice`;
        if (node.replica === undefined) return `${name} is starting`;
        if (this.#clients.operations.length >= stageLimits.operations)
          return `a run can have at most ${stageLimits.operations} operations`;
        this.#clients.startOperation(node, command);
        return undefined;
      case "change": {
        const names = this.#run.cluster.nodes.map((each) => each.name);
        const problem = node.replica === undefined ? `${name} is starting` : validateChange(names, command);
        if (problem === undefined) this.#changes.requestChange(node, command.target, command.replace);
        return problem;
      }
      case "abort":
        if (node.replica === undefined) return `${name} is starting`;
        this.#changes.abort(node);
        return undefined;
    }
  }

  /** Returns the message views of a frame. They are cached, because every call of `chronicle()` needs them again. */
  #messagesOf(frame: Frame): readonly MessageView[] {
    return this.#messages.getOrInsertComputed(frame, () =>
      frame.messages.map((each) => messageView(each, this.#viewContext)),
    );
  }

  #latestChangeProgress(): Progress | undefined {
    const reports = this.#run.cluster.nodes.flatMap(
      (node) => (node.owner.alive && node.replica?.status().progress) || [],
    );
    return reports.reduce<Progress | undefined>((a, b) => (a === undefined || b.epoch > a.epoch ? b : a), undefined);
  }

  /** Appends the trace events of the last step to the event history. */
  #collectTraceEvents(): void {
    this.#flights.dropFramesToCrashed();
    for (const { atMs, kind, where, detail } of this.#run.trace.events.splice(0)) {
      if (!hiddenEventKinds.has(kind)) this.#entries.push({ step: this.#step, atMs, kind, where, detail });
    }
  }
}

/** Overrides of the seed's plan: no faults, a slow network and minimal background work. */
const stagePlanOverrides = {
  formerDies: false,
  upgrades: 0,
  // Disable forwarding, so that every message shown belongs to a Paxos round.
  forwarding: false,
  delayMs: 20,
  syncMs: 2,
  roundMs: 400,
  watchMs: 2_000,
  settleMs: 1_000,
  // Effectively disables anti-entropy, so that a lagging member stays visibly stale until the key is accessed.
  repairMs: 1e9,
  retainedLinks: 256,
  pageEntries: 4,
  cachedRegisters: 1000,
  cachedPromises: 1000,
  // Catch up with one Paxos round per key, which is more instructive to watch than copying pages of keys.
  catchUp: "identity",
} as const;

/** Returns the reason why a membership change is invalid for these nodes, or undefined if it is valid. */
function validateChange(
  nodes: readonly string[],
  { target, replace }: Pick<Extract<Command, { readonly kind: "change" }>, "target" | "replace">,
): string | undefined {
  if (target.length === 0) return "a cluster must have at least one member";
  if (target.length > stageLimits.members) return `a simulated cluster can have at most ${stageLimits.members} members`;
  if (new Set(target).size < target.length) return "each member must be listed only once";
  const notInTarget = replace.find((name) => !target.includes(name));
  if (notInTarget !== undefined) return `${notInTarget} must be in the target membership to be replaced`;
  const fresh = target.filter((name) => !nodes.includes(name));
  const next = fresh.map((_, index) => `n${nodes.length + 1 + index}`);
  if (fresh.join() !== next.join()) return `new nodes must be named ${next.join(", ")}, got ${fresh.join(", ")}`;
  if (nodes.length + fresh.length > stageLimits.nodes) return `a run can have at most ${stageLimits.nodes} nodes`;
  return undefined;
}

/** Returns the reason why a partition cannot be added, or undefined if it can. */
function validatePartition(
  walls: readonly Wall[],
  { from, to }: Pick<Extract<Command, { readonly kind: "wall" }>, "from" | "to">,
): string | undefined {
  if (from.length === 0 || to.length === 0) return "a partition must have at least one node on each side";
  if (from.some((name) => to.includes(name))) return "a node cannot be on both sides of a partition";
  if (walls.length >= stageLimits.walls) return `at most ${stageLimits.walls} partitions can exist at a time`;
  return undefined;
}
