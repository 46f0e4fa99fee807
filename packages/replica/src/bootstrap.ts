import {
  type ConfigurationId,
  type ConfigurationEntry,
  type NodeId,
  type Stable,
  type Target,
  initialConfiguration,
} from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { AcceptorHost } from "./acceptor/acceptor-host.ts";
import { noWitnessAtBootstrap } from "./acceptor/fence.ts";
import type { Ballots } from "./acceptor/ballots.ts";
import type { Core } from "./core.ts";
import { stageOf } from "./encoding/durable-state.ts";
import { newId } from "./encoding/ids.ts";
import { OperationError } from "./api/error.ts";
import type { Exchange } from "./peers/exchange.ts";
import type { ResponseBody, ControlBody } from "./api/frame.ts";
import type { Clock } from "./api/ports.ts";
import type { InitialCluster, ReconfigureRequest, ReplicaOptions } from "./api/replica.ts";

/** The retry interval for reserving the initial members and for adding them. */
const retryMs = 500;

export interface BootstrapOptions
  extends Pick<ReplicaOptions, "node" | "address" | "clock" | "random" | "observe" | "firstLevel" | "role"> {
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

  /** See `Replica.form`. */
  async form(): Promise<string> {
    this.#checkRoles([]);
    return await this.#form(undefined);
  }

  /** See `Replica.formWith`. */
  async formWith(initial: InitialCluster): Promise<string> {
    const { node, address, clock, core, isStopped } = this.#options;
    this.#checkRoles(initial.members);
    const problem = validateMemberList(initial.members, { node, address });
    if (problem !== undefined) throw new OperationError("INVALID_ARGUMENT", "not-applied", problem);
    const { exchange, self, host } = core();
    if (stageOf(host.state).kind === "blank") {
      await reserveAll({ exchange, clock, self: { node, store: self }, initial, isStopped });
      await this.#form(initial);
    } else {
      this.#checkForming(initial);
    }
    await this.#commit(initial);
    return core().currentConfiguration.context().cluster;
  }

  /** Resumes a bootstrap that the previous process did not finish. */
  resume(): void {
    const { core, observe } = this.#options;
    const { forming } = core().host.state.identity;
    if (forming === undefined) return;
    this.#commit(parseMemberList(forming)).catch((error: unknown) => {
      observe({ kind: "change", detail: `failed to commit the initial cluster configuration: ${String(error)}` });
    });
  }

  async #form(initial: InitialCluster | undefined): Promise<string> {
    const { node, address, random, core, firstLevel } = this.#options;
    const { host, ballots, self } = core();
    const cluster = newId(random);
    const id = newId(random) as ConfigurationId;
    const configuration = initialConfiguration({ node, store: self, address }, id, firstLevel);
    await writeFirstConfiguration({ host, ballots, configuration, cluster, initial });
    return cluster;
  }

  #checkRoles(members: readonly Target[]): void {
    if (![this.#options, ...members].some(({ role }) => role === "witness")) return;
    throw new OperationError("INVALID_ARGUMENT", "not-applied", noWitnessAtBootstrap);
  }

  /** Allows only the resumption of the same bootstrap. An existing cluster must not be reset to its initial members. */
  #checkForming(initial: InitialCluster): void {
    const { forming } = this.#options.core().host.state.identity;
    if (forming === undefined) {
      throw new OperationError(
        "STORE_MISMATCH",
        "not-applied",
        "cannot bootstrap a cluster: the store is already in use",
      );
    }
    if (forming.token === initial.token && forming.list.join() === canonicalMemberList(initial).join()) return;
    const detail = `this node is already bootstrapping a different cluster: ${forming.list.join(", ")} with token ${forming.token}`;
    throw new OperationError("STORE_MISMATCH", "not-applied", detail);
  }

  #commit(initial: InitialCluster): Promise<void> {
    this.#committing ??= this.#addInitialMembers(initial);
    return this.#committing;
  }

  /** Adds all other initial members in one membership change, and retries until it is committed. */
  async #addInitialMembers(initial: InitialCluster): Promise<void> {
    const { clock, observe, core, change, isStopped } = this.#options;
    const wanted = canonicalMemberList(initial).join();
    while (!isStopped()) {
      const { configuration } = core().currentConfiguration;
      const present = configuration?.kind === "stable" ? configuration.members : [];
      if (canonicalMemberList({ members: present, token: "" }).join() === wanted) {
        return core().host.updateIdentity((identity) => ({ ...identity, forming: undefined }));
      }
      await change({ target: initial.members, replace: [], expectedEpoch: undefined, dryRun: false }).catch(
        (error: unknown) => {
          observe({ kind: "change", detail: `failed to add the initial members, retrying: ${String(error)}` });
        },
      );
      await new Promise<void>((resolve) => {
        clock.after(retryMs, resolve);
      });
    }
    const detail = "this node stopped before the cluster bootstrap finished; the bootstrap resumes at the next start";
    throw new OperationError("NOT_READY", "unknown", detail);
  }
}

/** Validates an initial member list: no duplicates, and it includes this node. Returns an error message, if any. */
function validateMemberList(members: readonly Target[], self: Target): string | undefined {
  for (const part of ["node", "address"] as const) {
    const names = members.map((member) => member[part]);
    const twice = names.find((name, index) => names.indexOf(name) < index);
    if (twice !== undefined) return `the initial member list contains the ${part} ${twice} twice`;
  }
  const isListed = members.some(({ node, address }) => node === self.node && address === self.address);
  return isListed ? undefined : `the initial member list must include this node, ${self.node} at ${self.address}`;
}

/** Writes the first configuration of a new single-member cluster. */
async function writeFirstConfiguration(options: {
  readonly host: AcceptorHost;
  readonly ballots: Ballots;
  readonly configuration: Stable;
  readonly cluster: string;
  readonly initial: InitialCluster | undefined;
}): Promise<void> {
  const { host, ballots, configuration, cluster, initial } = options;
  // The first configuration is not voted on. Its ballot has epoch 0, so every later ballot is higher.
  const link: ConfigurationEntry = { configuration, ballot: ballots.draw(0) };
  const forming = initial && { token: initial.token, list: canonicalMemberList(initial) };
  const response = await host.formCluster(cluster, link, forming);
  if (response.kind === "adopted") return;
  const detail = response.kind === "refused" && "detail" in response ? response.detail : response.kind;
  throw new OperationError("STORE_MISMATCH", "not-applied", `cannot bootstrap a cluster: ${detail}`);
}

/** Returns the canonical form of an initial member list, which all nodes compare. */
function canonicalMemberList({ members }: InitialCluster): readonly string[] {
  return members.map(({ node, address }) => `${node}=${address}`).toSorted((a, b) => (a < b ? -1 : 1));
}

/** Parses the canonical form of an initial member list. */
function parseMemberList({
  token,
  list,
}: {
  readonly token: string;
  readonly list: readonly string[];
}): InitialCluster {
  const members = list.map((entry) => {
    const split = entry.indexOf("=");
    return { node: entry.slice(0, split) as NodeId, address: entry.slice(split + 1) };
  });
  return { members, token };
}

/**
 * Durably reserves every other initial member, so that none forms a cluster itself. Retries until all accept, one
 * rejects or `isStopped` returns true.
 */
async function reserveAll(options: {
  readonly exchange: Exchange;
  readonly clock: Clock;
  readonly self: { readonly node: NodeId; readonly store: StoreId };
  readonly initial: InitialCluster;
  readonly isStopped: () => boolean;
}): Promise<void> {
  const { exchange, clock, self, initial, isStopped } = options;
  const body: ControlBody = {
    kind: "reserve",
    token: initial.token,
    list: canonicalMemberList(initial),
    former: self.store,
  };
  let missing = initial.members.filter(({ node }) => node !== self.node);
  while (missing.length > 0 && !isStopped()) {
    const responses = await Promise.all(missing.map(({ address }) => requestOnce(exchange, clock, address, body)));
    for (const [index, response] of responses.entries()) {
      if (response?.kind !== "refused") continue;
      const { node = "", address = "" } = missing[index] ?? {};
      const detail = "detail" in response ? response.detail : response.why;
      throw new OperationError("STORE_MISMATCH", "not-applied", `${node} at ${address} cannot join: ${detail}`);
    }
    missing = missing.filter((_, index) => responses[index]?.kind !== "reserved");
  }
  if (missing.length > 0) {
    throw new OperationError(
      "NOT_READY",
      "not-applied",
      "the cluster was not created: this node was stopped while waiting for the other initial members",
    );
  }
}

function requestOnce(
  exchange: Exchange,
  clock: Clock,
  address: string,
  body: ControlBody,
): Promise<ResponseBody | undefined> {
  return new Promise((resolve) => {
    const finish = (response: ResponseBody | undefined) => {
      unregister();
      // A reply ends the wait immediately. Without one, it lasts until the next attempt.
      if (response !== undefined) cancel();
      resolve(response);
    };
    const cancel = clock.after(retryMs, () => finish(undefined));
    const context = { cluster: "", epoch: 0, configuration: "" };
    const unregister = exchange.requestAddress(address, context, body, (_, response) => finish(response));
  });
}
