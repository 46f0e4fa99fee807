import {
  type ConfigurationId,
  type ConfigurationEntry,
  type ProbeResponse,
  type Target,
  initialConfiguration,
} from "@quorate/membership";
import { messageOf, sleep, waitForCallback } from "@quorate/primitives";
import { hasCommittedOthers } from "./acceptor/adoption.ts";
import { noWitnessAtBootstrap } from "./acceptor/fence.ts";
import type { Core } from "./core.ts";
import { stageOf } from "./encoding/durable-state.ts";
import { newId } from "./encoding/ids.ts";
import { OperationError, notAppliedError } from "./api/error.ts";
import type { ResponseBody, ControlBody } from "./api/frame.ts";
import type { InitialCluster, ReconfigureRequest, ReplicaOptions, Stage } from "./api/replica.ts";
import {
  type Obstacle,
  canonicalMemberList,
  checkDistinctStores,
  checkIdentity,
  checkStore,
  founderOf,
  parseMemberList,
  unreachableObstacle,
  validateMemberList,
} from "./initial-members.ts";
import { type FounderCheck, isClaimedError } from "./founder-check.ts";
import { notReadyError } from "./serving.ts";

/** The retry interval for reserving the initial members and for adding them. */
const retryMs = 500;

export interface BootstrapOptions
  extends Pick<ReplicaOptions, "node" | "address" | "clock" | "random" | "firstLevel" | "role" | "limits"> {
  readonly core: () => Core;
  readonly founderCheck: Pick<FounderCheck, "listen" | "requireUnclaimed">;
  readonly change: (request: ReconfigureRequest, deadline: number) => Promise<ConfigurationEntry>;
  readonly isStopped: () => boolean;
}

/**
 * Bootstraps a cluster, either alone or from an initial member list (R44). The founder serves no clients until every
 * listed node has joined it, and a store joins only one cluster. All earlier steps can therefore be repeated.
 */
export class Bootstrap {
  readonly #options: BootstrapOptions;
  #committing: Promise<void> | undefined;
  #problem: string | undefined;
  /** The latest list in the caller's order, which the stored form does not keep. */
  #requested: InitialCluster | undefined;

  constructor(options: BootstrapOptions) {
    this.#options = options;
  }

  /** Why the initial cluster has not formed, and the remedy. */
  get problem(): string | undefined {
    if (this.#problem === undefined || !this.#isPending) return undefined;
    return `the cluster has not formed: ${this.#problem}`;
  }

  get #stage(): Stage["kind"] {
    return stageOf(this.#options.core().host.state).kind;
  }

  get #self(): Pick<ProbeResponse, "node" | "store"> {
    return { node: this.#options.node, store: this.#options.core().self };
  }

  get #isPending(): boolean {
    return !this.#options.isStopped() && (this.#stage === "blank" || this.#stage === "forming");
  }

  /** Creates a single-member cluster and resolves with its id. Implements `Replica.form`. */
  async form(): Promise<string> {
    this.#rejectWitnesses([]);
    if (this.#stage === "blank") {
      this.#options.founderCheck.listen();
      await this.#requireUnclaimed();
    }
    return await this.#form(undefined);
  }

  /** Bootstraps a cluster with the given members and resolves with its id. Implements `Replica.formWith`. */
  async formWith(initial: InitialCluster): Promise<string> {
    this.#validate(initial);
    if (this.#stage === "blank") {
      this.#options.founderCheck.listen();
      await this.#waitForMembers(initial);
      await this.#requireUnclaimed();
      await this.#releaseOutdatedReservation(initial);
      await this.#form(initial);
    } else {
      await this.#correctMemberList(initial);
    }
    this.#requested = initial;
    await this.#commitInitialMembers();
    return this.#options.core().currentConfiguration.context().cluster;
  }

  /** Does this node's part of a bootstrap once. Implements `Replica.tryBootstrap`. */
  async attempt(initial: InitialCluster): Promise<void> {
    if (!this.#isPending) return;
    this.#validate(initial);
    const founder = founderOf(initial.members);
    // A node that has created a cluster remains its founder, even if the corrected list has a lower name.
    if (founder.node === this.#options.node || this.#stage === "forming") {
      await this.formWith(initial).catch((error: unknown) => {
        if (!(error instanceof OperationError) || error.reason !== "STORE_MISMATCH" || isClaimedError(error))
          throw error;
        this.#problem = error.message;
      });
      return;
    }
    const found = await this.#probe(founder);
    this.#problem =
      (checkIdentity(founder, found) ?? (found && checkDistinctStores([found, this.#self])))?.message ??
      `${founder.node} at ${founder.address} has not added this node; check its log and its initial member list`;
  }

  /** Resumes a bootstrap that the previous process did not finish. */
  resume(): void {
    const { host, narrate } = this.#options.core();
    if (host.state.identity.forming === undefined) return;
    this.#commitInitialMembers().catch((error: unknown) => {
      narrate(`failed to commit the initial cluster configuration: ${String(error)}`);
    });
  }

  async #requireUnclaimed(): Promise<void> {
    await this.#options.founderCheck.requireUnclaimed();
    if (this.#options.isStopped()) throw notReadyError("the cluster was not created: this node was stopped");
  }

  async #form(initial: InitialCluster | undefined): Promise<string> {
    const { node, address, random, core, firstLevel } = this.#options;
    const { host, ballots, self } = core();
    const cluster = newId(random);
    const id = newId(random) as ConfigurationId;
    const configuration = initialConfiguration({ node, store: self, address }, id, firstLevel);
    // The first configuration is not voted on. Its ballot has epoch 0, so every later ballot is higher.
    const entry: ConfigurationEntry = { configuration, ballot: ballots.draw(0) };
    const forming = initial && { token: initial.token, list: canonicalMemberList(initial.members) };
    const response = await host.formCluster(cluster, entry, forming);
    if (response.kind === "adopted") return cluster;
    const detail = response.kind === "refused" && "detail" in response ? response.detail : response.kind;
    throw notAppliedError("STORE_MISMATCH", `cannot bootstrap a cluster: ${detail}`);
  }

  /** Retries until all other initial members are reserved, one refuses, or this node stops or joins a cluster. */
  async #waitForMembers(initial: InitialCluster): Promise<void> {
    while (this.#isPending) {
      const obstacle = (await this.#probeMembers(initial)) ?? (await this.#reserveMembers(initial));
      this.#problem = obstacle?.message;
      if (obstacle === undefined) return;
      if (obstacle.kind === "refused") throw notAppliedError("STORE_MISMATCH", obstacle.message);
    }
    if (!this.#options.isStopped()) throw storeInUseError();
    throw notReadyError(
      "the cluster was not created: this node was stopped while waiting for the other initial members",
    );
  }

  /** Probes the other initial members. It changes no store, so a mistyped list leaves nothing behind. */
  async #probeMembers({ members }: InitialCluster): Promise<Obstacle | undefined> {
    const stores = [this.#self];
    const obstacle = await this.#checkOtherMembers(members, async (member) => {
      const found = await this.#probe(member);
      if (found !== undefined) stores.push(found);
      const { host, currentConfiguration } = this.#options.core();
      const { cluster } = host.state.identity;
      return (
        checkIdentity(member, found) ??
        (found && checkStore(member, found, cluster, currentConfiguration.configuration))
      );
    });
    return obstacle ?? checkDistinctStores(stores);
  }

  /** Durably reserves every other initial member, so that none forms a cluster from the same list. */
  #reserveMembers({ token, members }: InitialCluster): Promise<Obstacle | undefined> {
    const former = this.#options.core().self;
    const body: ControlBody = { kind: "reserve", token, list: canonicalMemberList(members), former };
    return this.#checkOtherMembers(members, async (member) => {
      const response = await this.#request(member, body);
      if (response?.kind === "reserved") return undefined;
      if (response?.kind !== "refused") return unreachableObstacle(member);
      const detail = "detail" in response ? response.detail : response.why;
      const remedy = "if this persists and no cluster uses that node, restart it with an empty data directory";
      return { kind: "refused", message: `${member.node} at ${member.address} cannot join: ${detail}; ${remedy}` };
    });
  }

  /** Returns the first obstacle, but prefers a refusal, because waiting does not resolve it. */
  async #checkOtherMembers(
    members: readonly Target[],
    check: (member: Target) => Promise<Obstacle | undefined>,
  ): Promise<Obstacle | undefined> {
    const found = await Promise.all(members.filter(({ node }) => node !== this.#options.node).map(check));
    return found.find((each) => each?.kind === "refused") ?? found.find((each) => each !== undefined);
  }

  async #probe(member: Target): Promise<ProbeResponse | undefined> {
    const response = await this.#request(member, { kind: "probe" });
    return response?.kind === "probed" ? response.answer : undefined;
  }

  /** Repeats a request, because the node may start at any time. A late response counts, because a link may be slow. */
  #request({ address }: Target, body: ControlBody): Promise<ResponseBody | undefined> {
    const { clock, core, limits } = this.#options;
    return waitForCallback<ResponseBody | undefined>(clock, Math.max(retryMs, limits.change.probeMs), (resolve) => {
      const cancels: (() => void)[] = [];
      const send = (): void => {
        cancels.push(
          core().exchange.sendToAddress(address, body, (_, response) => resolve(response)),
          clock.after(retryMs, () => (this.#isPending ? send() : resolve(undefined))),
        );
      };
      send();
      return () => {
        for (const cancel of cancels) cancel();
      };
    });
  }

  /** A corrected list can make a founder of a node that the previous founder has reserved. */
  async #releaseOutdatedReservation({ members }: InitialCluster): Promise<void> {
    const { host } = this.#options.core();
    const { reservation } = host.state.identity;
    if (reservation === undefined || reservation.list.join() === canonicalMemberList(members).join()) return;
    await host.updateIdentity((identity) =>
      identity.reservation === reservation ? { ...identity, reservation: undefined } : identity,
    );
  }

  #validate({ members }: InitialCluster): void {
    this.#rejectWitnesses(members);
    const problem = validateMemberList(members, this.#options);
    if (problem !== undefined) throw notAppliedError("INVALID_ARGUMENT", problem);
  }

  #rejectWitnesses(members: readonly Target[]): void {
    if (![this.#options, ...members].some(({ role }) => role === "witness")) return;
    throw notAppliedError("INVALID_ARGUMENT", noWitnessAtBootstrap);
  }

  /** Replaces the list of an unfinished bootstrap. An existing cluster must not be reset to its initial members. */
  async #correctMemberList({ token, members }: InitialCluster): Promise<void> {
    if (this.#stage !== "forming") throw storeInUseError();
    const forming = { token, list: canonicalMemberList(members) };
    const { host } = this.#options.core();
    await host.updateIdentity((identity) => (identity.forming === undefined ? identity : { ...identity, forming }));
  }

  #commitInitialMembers(): Promise<void> {
    this.#committing ??= this.#addInitialMembers().finally(() => {
      this.#committing = undefined;
      this.#problem = undefined;
    });
    return this.#committing;
  }

  /**
   * Adds all other initial members in one membership change, and retries until it is committed. The expected epoch
   * keeps a retry from undoing a change that they have made since.
   */
  async #addInitialMembers(): Promise<void> {
    const { clock, core, isStopped } = this.#options;
    while (!isStopped()) {
      const { host, currentConfiguration } = core();
      const { configuration } = currentConfiguration;
      const { forming } = host.state.identity;
      if (forming === undefined) return;
      const isStable = configuration?.kind === "stable";
      // A store may have adopted the commit without recording the end of the bootstrap.
      if ((isStable && forming.list.length === 1) || hasCommittedOthers(host.state)) {
        return host.updateIdentity((identity) => ({ ...identity, forming: undefined }));
      }
      const initial = this.#requested ?? parseMemberList(forming);
      // A reservation may have been wiped or replaced since the last attempt.
      const obstacle =
        (await this.#probeMembers(initial)) ?? (isStable ? await this.#reserveMembers(initial) : undefined);
      this.#problem = obstacle?.message;
      const isCurrent = host.state.identity.forming?.list.join() === canonicalMemberList(initial.members).join();
      if (obstacle === undefined && isStable && isCurrent) await this.#tryChange(initial, configuration.epoch);
      if (this.#isPending) await sleep(clock, retryMs);
    }
    const detail = "this node stopped before the cluster bootstrap finished; the bootstrap resumes at the next start";
    throw new OperationError("NOT_READY", "unknown", detail);
  }

  /** The change continues after its deadline, while the caller finds out what delays it. */
  async #tryChange({ members }: InitialCluster, expectedEpoch: number): Promise<void> {
    const { clock, limits, change, core } = this.#options;
    const request = { target: members, replace: [], dryRun: false, expectedEpoch };
    await change(request, clock.now() + limits.change.probeMs + limits.change.reachMs).catch((error: unknown) => {
      this.#problem = `${messageOf(error)}; this node keeps trying to add the initial members`;
      core().narrate(`failed to add the initial members, retrying: ${String(error)}`);
    });
  }
}

function storeInUseError(): OperationError {
  return notAppliedError("STORE_MISMATCH", "cannot bootstrap a cluster: the store is already in use");
}
