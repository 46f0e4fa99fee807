import { type ChangeRequest, type Stable, levelOf, membersOf, supports } from "@quorate/membership";
import { type Configuration, OperationError, type Replica } from "@quorate/replica";
import { callChange } from "./change-calls.ts";
import { type ActorOptions, describeFailure, reconfigure } from "./cluster.ts";
import type { Stream } from "./random.ts";
import type { SimNode } from "./world/node.ts";

export interface AdministratorOptions extends ActorOptions {
  readonly name: string;
}

/** The kinds of membership change that an administrator requests. */
const changeKinds: readonly ChangeKind[] = [
  { name: "grow", applies: (size) => size < membersMax, keep: (all) => all, added: 1 },
  { name: "grow by two", applies: (size) => size + 2 <= membersMax, keep: (all) => all, added: 2 },
  { name: "shrink", applies: (size) => size > 1, keep: (all) => all.slice(1), added: 0 },
  { name: "shrink by two", applies: (size) => size > 2, keep: (all) => all.slice(2), added: 0 },
  { name: "shrink to one", applies: (size) => size > 2, keep: (all) => all.slice(0, 1), added: 0 },
  { name: "replace one", applies: () => true, keep: (all) => all.slice(1), added: 1 },
  { name: "replace two", applies: (size) => size > 2, keep: (all) => all.slice(2), added: 2 },
  { name: "replace all", applies: (size) => size <= 3, keep: () => [], added: "as many" },
];

interface ChangeKind {
  readonly name: string;
  readonly applies: (size: number) => boolean;
  readonly keep: (members: readonly SimNode[]) => readonly SimNode[];
  readonly added: number | "as many";
}

/** The changes that result in a layout with a witness: how many voters stay, and how many are added. */
const witnessChangeKinds = [
  { kept: 2, added: 0 },
  { kept: 2, added: 0 },
  { kept: 1, added: 1 },
  { kept: 1, added: 1 },
  { kept: 0, added: 2 },
  { kept: 1, added: 0 },
] as const;

interface MembershipTarget {
  readonly target: readonly SimNode[];
  readonly replace: readonly SimNode[];
  /** The node in `target` that is to be the witness. */
  readonly witness?: SimNode | undefined;
}

/** The maximum number of members and of nodes in a run. */
const membersMax = 5;
const nodesMax = 14;

/** A simulated operator that requests random membership changes, whether or not earlier ones succeeded. */
export class Administrator {
  readonly #options: AdministratorOptions;
  /** The requested member sets, whose outcomes may be unknown. */
  readonly requestedTargets: (readonly SimNode[])[] = [];

  constructor(options: AdministratorOptions) {
    this.#options = options;
  }

  /** Requests the plan's changes, and resolves when the last one has ended. */
  async run(isOver: () => boolean): Promise<void> {
    const { plan, stream, time } = this.#options;
    // A separate random stream keeps runs without upgrades unchanged.
    const upgrades = stream.fork("upgrades");
    const roles = stream.fork("roles");
    const calls = stream.fork("calls");
    for (let remaining = plan.changes; remaining > 0 && !isOver(); remaining--) {
      await time.sleep(stream.between(plan.changeMs / 2, 2 * plan.changeMs));
      if (isOver()) return;
      const coordinator = this.#pickRunningVoter();
      const configuration = coordinator?.replica?.status().configuration;
      if (coordinator === undefined || configuration?.kind !== "stable") continue;
      if (plan.upgrades > 0 && upgrades.chance(plan.upgrades)) await this.#raiseFormatLevel(coordinator, configuration);
      const target = await this.#pickNewMembers(configuration, roles);
      if (target !== undefined && coordinator.isUp)
        await this.#requestChange(coordinator, target, configuration, calls);
    }
  }

  /** Raises the format level. If it is already raised, the request only consults a majority. */
  async #raiseFormatLevel(coordinator: SimNode, configuration: Configuration): Promise<void> {
    const { cluster, trace, watch, name } = this.#options;
    const target = membersOf(configuration);
    trace.note("ask-change", name, target.length, () => `${coordinator.name}: to the newest format level`);
    const end = await reconfigure(cluster, coordinator, { target, upgrade: true }).then((link) => {
      watch.reconfigured(link.configuration);
      if (levelOf(configuration) < levelOf(link.configuration)) watch.reach("the level of formats was raised");
      return "done";
    }, describeFailure);
    trace.note("change-ended", name, target.length, () => end);
  }

  async #requestChange(
    coordinator: SimNode,
    { target, replace, witness }: MembershipTarget,
    configuration: Stable,
    calls: Stream,
  ): Promise<void> {
    const { trace, watch, stream, plan, name } = this.#options;
    const nameOf = (node: SimNode) => (node === witness ? `${node.name} (witness)` : node.name);
    trace.note("ask-change", name, target.length, () => `${coordinator.name}: to ${target.map(nameOf).join(",")}`);
    this.requestedTargets.push(target);
    if (stream.chance(plan.aborts)) this.#abortLater(stream.between(1, 400));
    const allowDegraded = stream.chance(0.2);
    if (allowDegraded) watch.witness.allowDegraded(target.map((node) => node.target));
    const replaceWiped = calls.chance(replace.length > 0 ? 0.6 : 0.2);
    const hasId = supports(configuration, "changeRecords") && calls.chance(0.5);
    const request = {
      target: target.map((node) => node.targetWith(witness)),
      replace: replaceWiped ? [] : replace.map((node) => node.name),
      replaceWiped,
      identity: hasId ? { id: `${name}-${this.requestedTargets.length}` } : undefined,
      expectedEpoch: stream.chance(0.3) ? configuration.epoch : undefined,
      dryRun: false,
      allowDegraded,
    };
    const retrying = hasId ? this.#retryLater(request, calls) : undefined;
    const end = await callChange(this.#options, coordinator, request).then(
      () => "done",
      (error: unknown) => {
        if (!(error instanceof OperationError)) return "died";
        if (error.reason === "RECONFIG_IN_PROGRESS") watch.reach("a change was refused while another ran");
        if (error.outcome === "unknown") watch.reach("a change ended unknown");
        return describeFailure(error);
      },
    );
    if (end === "done" && replace.length > 0) watch.reach("a lost member was replaced");
    trace.note("change-ended", name, target.length, () => end);
    await retrying;
  }

  /** Sends the request again to any voter, as a controller does that has lost its connection or its state (R57). */
  async #retryLater(request: ChangeRequest, calls: Stream): Promise<void> {
    await this.#options.time.sleep(calls.between(1, 400));
    const voter = this.#pickRunningVoter(calls);
    if (voter !== undefined) await callChange(this.#options, voter, request).catch(describeFailure);
  }

  #abortLater(delayMs: number): void {
    const { cluster, time, trace, name } = this.#options;
    time.after(delayMs, () => {
      const coordinator = this.#pickRunningVoter();
      if (coordinator === undefined) return;
      trace.note("ask-abort", name, 0, () => coordinator.name);
      const abort = (replica: Replica) => replica.abort(Number.POSITIVE_INFINITY);
      // The abort is rejected if no change is in progress.
      cluster.call(coordinator, abort).catch(() => undefined);
    });
  }

  /** Picks a target member set that excludes every member whose disk was lost. */
  async #pickNewMembers(configuration: Stable, roles: Stream): Promise<MembershipTarget | undefined> {
    const { cluster, stream, plan } = this.#options;
    const present = membersOf(configuration).map((member) => ({ ...member, node: cluster.node(member.node) }));
    const witness = present.find(({ role }) => role === "witness")?.node;
    const lost = present.filter(({ store }) => cluster.isLost(store));
    const healthy = present.filter((each) => !lost.includes(each)).map(({ node }) => node);
    const repaired = lost.map(({ node }) => node).filter((node) => node.isUp);
    // A member whose disk was replaced rejoins under the same name.
    if (repaired.length > 0 && stream.chance(0.7))
      return { target: [...healthy, ...repaired], replace: repaired, witness };
    const shuffledVoters = stream.shuffled(healthy.filter((node) => node !== witness));
    const healthyWitness = healthy.find((node) => node === witness);
    if (roles.chance(plan.witnessChanges)) return this.#pickWitnessMembers(shuffledVoters, healthyWitness, roles);
    const vacancies = present.length - shuffledVoters.length;
    if (lost.length > 0 || (vacancies > 0 && roles.chance(0.7))) {
      return { target: [...shuffledVoters, ...(await this.#prepareJoiningNodes(vacancies))], replace: [] };
    }
    const size = shuffledVoters.length;
    const kind = stream.pick(changeKinds.filter(({ applies }) => applies(size)));
    const target = await this.#membersAfterChange(kind, shuffledVoters);
    return target.length === 0 ? undefined : { target, replace: [] };
  }

  /** Picks a target with a witness. `voters` may include a suspended voter, which the change then restores. */
  async #pickWitnessMembers(
    voters: readonly SimNode[],
    present: SimNode | undefined,
    roles: Stream,
  ): Promise<MembershipTarget | undefined> {
    const { kept, added } = roles.pick(witnessChangeKinds);
    const staying = voters.slice(0, kept);
    const keptWitness = roles.chance(0.6) ? present : undefined;
    const count = kept - staying.length + added + (keptWitness === undefined ? 1 : 0);
    const newcomers = await this.#prepareJoiningNodes(count);
    if (newcomers.length < count) return undefined;
    const target = [...staying, ...newcomers, ...(keptWitness === undefined ? [] : [keptWitness])];
    return { target, replace: [], witness: target.at(-1) };
  }

  async #membersAfterChange({ keep, added }: ChangeKind, members: readonly SimNode[]): Promise<readonly SimNode[]> {
    if (added === "as many") return this.#prepareJoiningNodes(members.length);
    return added === 0 ? keep(members) : [...keep(members), ...(await this.#prepareJoiningNodes(added))];
  }

  /** Nodes that may join: new ones, or removed ones with a reformatted store. */
  async #prepareJoiningNodes(count: number): Promise<readonly SimNode[]> {
    const { cluster, stream, watch, time } = this.#options;
    const stageOf = (node: SimNode) => node.replica?.status().stage.kind;
    // An operator would not add a node whose disk is known to be faulty.
    const healthy = cluster.nodes.filter((node) => node.isUp && node.disk.loss === undefined);
    const retired = stream.shuffled(healthy.filter((node) => stageOf(node) === "retired"));
    const blank = healthy.filter((node) => stageOf(node) === "blank");
    const reformatted: SimNode[] = [];
    for (const node of retired.slice(0, stream.below(count + 1))) {
      const isDone = await cluster
        .call(node, (replica) => replica.reformat())
        .then(
          () => true,
          () => false,
        );
      if (isDone) reformatted.push(node);
      if (isDone) watch.reach("a removed store was reformatted and joined again");
    }
    const known = [...reformatted, ...stream.shuffled(blank)].slice(0, count);
    const fresh = Math.min(count - known.length, nodesMax - cluster.nodes.length);
    const added = Array.from({ length: fresh }, () => cluster.add());
    if (added.length > 0) await time.sleep(10);
    return [...known, ...added];
  }

  #pickRunningVoter(stream = this.#options.stream): SimNode | undefined {
    const members = this.#options.cluster.nodes.filter((node) => node.isUp && node.isVoter);
    return members.length === 0 ? undefined : stream.pick(members);
  }
}
