import {
  type ConfigurationId,
  type ConfigurationEntry,
  type NodeId,
  type Target,
  initialConfiguration,
} from "@quorate/membership";
import { sleep, waitForCallback } from "@quorate/primitives";
import { noWitnessAtBootstrap } from "./acceptor/fence.ts";
import type { Core } from "./core.ts";
import { stageOf, type Identity } from "./encoding/durable-state.ts";
import { newId } from "./encoding/ids.ts";
import { OperationError, notAppliedError } from "./api/error.ts";
import type { ResponseBody, ControlBody } from "./api/frame.ts";
import type { InitialCluster, ReconfigureRequest, ReplicaOptions } from "./api/replica.ts";
import { notReadyError } from "./serving.ts";

/** The retry interval for reserving the initial members and for adding them. */
const retryMs = 500;

export interface BootstrapOptions
  extends Pick<ReplicaOptions, "node" | "address" | "clock" | "random" | "firstLevel" | "role"> {
  readonly core: () => Core;
  readonly change: (request: ReconfigureRequest) => Promise<ConfigurationEntry>;
  readonly isStopped: () => boolean;
}

/** Bootstraps a cluster, either alone or as the initial member with the lowest name. */
export class Bootstrap {
  readonly #options: BootstrapOptions;
  #committing: Promise<void> | undefined;

  constructor(options: BootstrapOptions) {
    this.#options = options;
  }

  /** Creates a single-member cluster and resolves with its id. Implements `Replica.form`. */
  async form(): Promise<string> {
    this.#rejectWitnesses([]);
    return await this.#form(undefined);
  }

  /** Bootstraps a cluster with the given members and resolves with its id. Implements `Replica.formWith`. */
  async formWith(initial: InitialCluster): Promise<string> {
    const { node, address, core } = this.#options;
    this.#rejectWitnesses(initial.members);
    const problem = validateMemberList(initial.members, { node, address });
    if (problem !== undefined) throw notAppliedError("INVALID_ARGUMENT", problem);
    if (stageOf(core().host.state).kind === "blank") {
      await this.#reserveMembers(initial);
      await this.#form(initial);
    } else {
      this.#checkSameBootstrap(initial);
    }
    await this.#commitInitialMembers(initial);
    return core().currentConfiguration.context().cluster;
  }

  /** Resumes a bootstrap that the previous process did not finish. */
  resume(): void {
    const { host, narrate } = this.#options.core();
    const { forming } = host.state.identity;
    if (forming === undefined) return;
    this.#commitInitialMembers(parseMemberList(forming)).catch((error: unknown) => {
      narrate(`failed to commit the initial cluster configuration: ${String(error)}`);
    });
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

  /**
   * Durably reserves every other initial member, so that none forms a cluster itself. Retries until all accept, one
   * rejects or this node stops.
   */
  async #reserveMembers({ token, members }: InitialCluster): Promise<void> {
    const { clock, core, isStopped } = this.#options;
    const { exchange, self } = core();
    const body: ControlBody = { kind: "reserve", token, list: canonicalMemberList(members), former: self };
    const reserve = ({ address }: Target) =>
      waitForCallback<ResponseBody>(clock, retryMs, (resolve) =>
        exchange.sendToAddress(address, body, (_, response) => resolve(response)),
      );
    let missing = members.filter(({ node }) => node !== this.#options.node);
    while (missing.length > 0 && !isStopped()) {
      const responses = await Promise.all(missing.map(reserve));
      for (const [index, response] of responses.entries()) {
        if (response?.kind !== "refused") continue;
        const { node = "", address = "" } = missing[index] ?? {};
        const detail = "detail" in response ? response.detail : response.why;
        throw notAppliedError("STORE_MISMATCH", `${node} at ${address} cannot join: ${detail}`);
      }
      missing = missing.filter((_, index) => responses[index]?.kind !== "reserved");
    }
    if (missing.length === 0) return;
    throw notReadyError(
      "the cluster was not created: this node was stopped while waiting for the other initial members",
    );
  }

  #rejectWitnesses(members: readonly Target[]): void {
    if (![this.#options, ...members].some(({ role }) => role === "witness")) return;
    throw notAppliedError("INVALID_ARGUMENT", noWitnessAtBootstrap);
  }

  /** Allows only the resumption of the same bootstrap. An existing cluster must not be reset to its initial members. */
  #checkSameBootstrap(initial: InitialCluster): void {
    const { forming } = this.#options.core().host.state.identity;
    if (forming === undefined) {
      throw notAppliedError("STORE_MISMATCH", "cannot bootstrap a cluster: the store is already in use");
    }
    if (forming.token === initial.token && forming.list.join() === canonicalMemberList(initial.members).join()) return;
    const detail = `this node is already bootstrapping a different cluster: ${forming.list.join(", ")} with token ${forming.token}`;
    throw notAppliedError("STORE_MISMATCH", detail);
  }

  #commitInitialMembers(initial: InitialCluster): Promise<void> {
    this.#committing ??= this.#addInitialMembers(initial);
    return this.#committing;
  }

  /**
   * Adds all other initial members in one membership change, and retries until it is committed. They can change the
   * membership again before this node learns of that commit, and a retry must not undo their change.
   */
  async #addInitialMembers(initial: InitialCluster): Promise<void> {
    const { clock, core, change, isStopped } = this.#options;
    const request = { target: initial.members, replace: [], dryRun: false };
    while (!isStopped()) {
      const { configuration } = core().currentConfiguration;
      const present = configuration?.kind === "stable" ? configuration.members : [];
      if (initial.members.length === 1 || present.some(({ store }) => store !== core().self)) {
        return core().host.updateIdentity((identity) => ({ ...identity, forming: undefined }));
      }
      await change({ ...request, expectedEpoch: configuration?.epoch }).catch((error: unknown) => {
        core().narrate(`failed to add the initial members, retrying: ${String(error)}`);
      });
      await sleep(clock, retryMs);
    }
    const detail = "this node stopped before the cluster bootstrap finished; the bootstrap resumes at the next start";
    throw new OperationError("NOT_READY", "unknown", detail);
  }
}

/** Validates an initial member list: no duplicates, and it includes this node. Returns an error message, if any. */
function validateMemberList(members: readonly Target[], self: Target): string | undefined {
  for (const field of ["node", "address"] as const) {
    const names = members.map((member) => member[field]);
    const duplicate = names.find((name, index) => names.indexOf(name) < index);
    if (duplicate !== undefined) return `the initial member list contains the ${field} ${duplicate} twice`;
  }
  const isListed = members.some(({ node, address }) => node === self.node && address === self.address);
  return isListed ? undefined : `the initial member list must include this node, ${self.node} at ${self.address}`;
}

/** Returns the canonical form of an initial member list, which all nodes compare. */
function canonicalMemberList(members: readonly Target[]): readonly string[] {
  return members.map(({ node, address }) => `${node}=${address}`).toSorted((a, b) => (a < b ? -1 : 1));
}

/** Parses the canonical form of an initial member list. */
function parseMemberList({ token, list }: NonNullable<Identity["forming"]>): InitialCluster {
  const members = list.map((entry) => {
    const split = entry.indexOf("=");
    return { node: entry.slice(0, split) as NodeId, address: entry.slice(split + 1) };
  });
  return { members, token };
}
