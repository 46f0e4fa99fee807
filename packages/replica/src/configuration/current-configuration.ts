import { waitForCallback } from "@quorate/primitives";
import {
  type Configuration,
  type ConfigurationEntry,
  type Member,
  type Role,
  dataQuorum,
  decidersOf,
  roleIn,
  votersOf,
  registerQuorum,
} from "@quorate/membership";
import {
  findMember,
  sameMembers,
  suspendedIn,
  snapshotStoresOf,
  firstTrustedEpoch,
  membersUnchangedSince,
} from "@quorate/membership/internal";
import { type StoreId, assert, unanimityOf } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { Context, Exchange } from "../peers/exchange.ts";
import { stageOf } from "../encoding/durable-state.ts";
import { missingEntries } from "../acceptor/fence.ts";
import type { Frame, Rejection } from "../api/frame.ts";
import type { QuorumContext } from "../peers/phase.ts";
import type { Clock } from "../api/ports.ts";
import { SnapshotGate } from "../peers/snapshot-gate.ts";

/** The minimum interval between two sends of the configuration history to a lagging member. */
const historyResendMs = 100;

/** The history that is sent to a new member takes at most this fraction of a frame. */
const historyShare = 1 / 2;

export interface CurrentConfigurationOptions {
  readonly host: AcceptorHost;
  readonly exchange: Exchange;
  readonly clock: Clock;
  readonly frameBytesMax: number;
}

/**
 * Tracks the current configuration for this node's rounds: the last one that its store adopted durably. It adopts newer
 * history entries from peers, and sends its own to lagging ones (R2, R3).
 */
export class CurrentConfiguration {
  readonly #options: CurrentConfigurationOptions;
  readonly #historySentAtMs = new Map<string, number>();
  readonly #listeners = new Set<(entry: ConfigurationEntry) => void>();
  #adopted: ConfigurationEntry | undefined;
  /** The epoch that is adopted, or being adopted. */
  #adopting: number;
  /** Cached for the current configuration, because every round needs it. */
  #quorumContext: QuorumContext | undefined;
  #gate: SnapshotGate | undefined;
  #role: Role | undefined;
  #confirmedEpoch = 0;
  /** The stores that were seen in a later epoch than the current one. */
  readonly #ahead = new Map<StoreId, number>();

  constructor(options: CurrentConfigurationOptions) {
    this.#options = options;
    this.#adopted = options.host.state.history.at(-1);
    this.#adopting = this.#adopted?.configuration.epoch ?? 0;
    this.#role = this.#findRole();
    this.#resetSnapshotGate();
  }

  /** This node's role in the current configuration. Undefined if its store is blank or retired. */
  get role(): Role | undefined {
    return this.#role;
  }

  #findRole(): Role | undefined {
    const { state } = this.#options.host;
    if (this.#adopted === undefined || stageOf(state).kind === "retired") return undefined;
    return roleIn(this.#adopted.configuration, state.identity.store);
  }

  /**
   * The barrier that delays data rounds until all snapshotting stores have adopted this configuration. Undefined unless
   * it marks a backup snapshot (R25).
   */
  get gate(): SnapshotGate | undefined {
    return this.#gate;
  }

  /** The configuration this node's store adopted durably. */
  get adopted(): ConfigurationEntry | undefined {
    return this.#adopted;
  }

  get configuration(): Configuration | undefined {
    return this.#adopted?.configuration;
  }

  /** The latest epoch that a majority of its members is known to have adopted (R11). */
  get confirmedEpoch(): number {
    return this.#confirmedEpoch;
  }

  /** Records that a majority of an epoch's members has adopted it. */
  confirm(epoch: number): void {
    this.#confirmedEpoch = Math.max(this.#confirmedEpoch, epoch);
  }

  /** The adopted configuration of an epoch, if this node retains it. */
  entryAt(epoch: number): ConfigurationEntry | undefined {
    if (epoch > (this.configuration?.epoch ?? 0)) return undefined;
    return this.#options.host.state.history.find(({ configuration }) => configuration.epoch === epoch);
  }

  /**
   * Called by the acceptor when it has durably adopted a configuration. Rounds of older epochs then end, also after a
   * failover (W4).
   */
  advance(entry: ConfigurationEntry): void {
    this.#adopted = entry;
    this.#role = this.#findRole();
    this.#quorumContext = undefined;
    this.#historySentAtMs.clear();
    this.#resetSnapshotGate();
    for (const listener of this.#listeners) listener(entry);
  }

  /** Records a peer's epoch. Only a frame with a request proves which epoch its sender has adopted. */
  onFrame({ from: { store }, epoch, messages }: Frame): void {
    const ownEpoch = this.#adopted?.configuration.epoch ?? 0;
    const isAhead = epoch > ownEpoch;
    if (!isAhead && (epoch < ownEpoch || this.#gate?.isOpen !== false)) return;
    if (!messages.some(({ kind }) => kind === "question")) return;
    if (isAhead) this.#ahead.set(store, epoch);
    else this.#gate?.recordAdoption(store);
  }

  /**
   * Installs a new, closed `SnapshotGate` if the configuration marks a backup snapshot, and otherwise removes the
   * current one.
   */
  #resetSnapshotGate(): void {
    this.#gate?.end();
    const { configuration } = this;
    const self = this.#options.host.state.identity.store;
    const isSnapshot = configuration !== undefined && snapshotStoresOf(configuration).length > 0;
    this.#gate = isSnapshot ? new SnapshotGate(configuration, self, this.#options.clock) : undefined;
    for (const [store, epoch] of this.#ahead)
      if (epoch >= (configuration?.epoch ?? 0)) this.#gate?.recordAdoption(store);
    this.#ahead.clear();
  }

  /** Registers a listener that is called when this node adopts a configuration. Returns a function that removes it. */
  onAdopted(listener: (entry: ConfigurationEntry) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves when this node's store has adopted the configuration of an epoch, or a later one. */
  async waitForEpoch(epoch: number): Promise<void> {
    if (this.context().epoch >= epoch) return;
    await waitForCallback<void>(this.#options.clock, Infinity, (wake) =>
      this.onAdopted(({ configuration }) => void (configuration.epoch >= epoch && wake())),
    );
  }

  /** Returns the voters and quorum for data rounds in the current configuration. */
  dataQuorumContext(): QuorumContext {
    const configuration = this.#requireConfiguration();
    this.#quorumContext ??= {
      context: this.context(),
      members: votersOf(configuration),
      quorum: dataQuorum(configuration),
      since: membersUnchangedSince(this.#options.host.state.history),
      trustedSince: firstTrustedEpoch(this.#options.host.state.history),
      overlapsSince: this.#overlapsSince(configuration),
      ...(this.#gate === undefined ? {} : { gate: this.#gate }),
    };
    return this.#quorumContext;
  }

  /** The quorums of consecutive epochs overlap, and an aborted change restores those of the epoch before it. */
  #overlapsSince(current: Configuration): number {
    const earlier = this.entryAt(current.epoch - 2)?.configuration;
    const isSame =
      current.kind === "stable" && earlier?.kind === "stable" && sameMembers(earlier.members, current.members);
    return current.epoch - (isSame ? 2 : 1);
  }

  /**
   * Returns the quorum context for garbage collection, in which all voters must agree (R14). Undefined unless the
   * configuration is stable, has no suspended voter (W6), and names this store as a voter.
   */
  unanimousQuorumContext(): QuorumContext | undefined {
    const { configuration } = this;
    if (configuration?.kind !== "stable") return undefined;
    if (suspendedIn(configuration) !== undefined) return undefined;
    const members = votersOf(configuration);
    if (!members.some(({ store }) => store === this.#options.host.state.identity.store)) return undefined;
    return { ...this.dataQuorumContext(), quorum: unanimityOf(members.map(({ store }) => store)) };
  }

  /**
   * Returns the quorum context for the configuration register. In a joint configuration it has the old members only
   * (R10).
   */
  registerQuorumContext(): QuorumContext {
    const configuration = this.#requireConfiguration();
    const deciding = decidersOf(configuration);
    // A member whose address is changing is already at its new address.
    const members = deciding.map((member) => findMember(configuration, member.store) ?? member);
    // A configuration is chosen in the previous epoch, so only a ballot of this epoch proves that it is still current
    // (R3).
    const since = configuration.epoch;
    return { context: this.context(), members, quorum: registerQuorum(configuration), since };
  }

  /** Returns the cluster and configuration to name in requests. The epoch is 0 before the first configuration. */
  context(): Context {
    const { cluster } = this.#options.host.state.identity;
    const configuration = this.#adopted?.configuration;
    return { cluster: cluster ?? "", epoch: configuration?.epoch ?? 0, configuration: configuration?.id ?? "" };
  }

  /**
   * Handles a rejection: adopts the history entries that this node is missing, or sends those that the peer is missing
   * (R2). Late rejections count too, because a quorum may have replied long before.
   */
  onRejected(store: StoreId, rejection: Rejection): void {
    if (rejection.why === "stale") {
      void this.adopt(rejection.links);
    } else if (rejection.why === "behind") {
      const member = this.memberOf(store);
      if (member !== undefined) this.#sendHistory(member, rejection.epoch);
    }
  }

  /** Durably adopts chosen configurations. An acceptor that stops meanwhile reports the reason itself. */
  async adopt(entries: readonly ConfigurationEntry[]): Promise<void> {
    const epoch = entries.at(-1)?.configuration.epoch ?? 0;
    // All rejections in one tick carry the same entries, so adopt them only once.
    if (epoch <= this.#adopting) return;
    this.#adopting = epoch;
    const { cluster } = this.context();
    await this.#options.host.adopt(cluster, entries).catch(() => undefined);
    this.#adopting = this.#adopted?.configuration.epoch ?? 0;
  }

  /**
   * Returns the history entries that a store at `epoch` is missing. A store without a configuration gets the recent
   * history (R3).
   */
  missingEntriesFor(epoch: number): readonly ConfigurationEntry[] {
    if (epoch > 0) return missingEntries(this.#options.host.state, epoch);
    return this.#adopted === undefined ? [] : this.historyUpTo(this.#adopted);
  }

  /**
   * Returns a history entry, preceded by as many predecessors as fit in one message. Below format level 4, members
   * cannot skip epochs, so a new member needs this history to update a member that was down when it joined (R3).
   */
  historyUpTo(entry: ConfigurationEntry): readonly ConfigurationEntry[] {
    const { epoch } = entry.configuration;
    const before = this.#options.host.state.history.filter(({ configuration }) => configuration.epoch < epoch);
    const bytesMax = this.#options.frameBytesMax * historyShare;
    let bytes = 0;
    // The JSON length is an upper bound of an entry's size on the wire.
    const lastOmitted = before.findLastIndex((each) => (bytes += JSON.stringify(each).length) > bytesMax);
    return [...before.slice(lastOmitted + 1), entry];
  }

  /** Sends a lagging member the configuration history from its epoch on, with a rate limit. */
  #sendHistory(member: Member, epoch: number): void {
    const now = this.#options.clock.now();
    const key = `${member.store}@${epoch}`;
    if (now - (this.#historySentAtMs.get(key) ?? Number.NEGATIVE_INFINITY) < historyResendMs) return;
    this.#historySentAtMs.set(key, now);
    this.#options.exchange.notify(member, this.context(), { kind: "adopt", links: this.missingEntriesFor(epoch) });
  }

  /** The member with this store, from the last retained configuration that names it. */
  memberOf(store: StoreId): Member | undefined {
    const entry = this.#options.host.state.history.findLast(({ configuration }) => findMember(configuration, store));
    return entry && findMember(entry.configuration, store);
  }

  #requireConfiguration(): Configuration {
    const configuration = this.configuration;
    assert(configuration !== undefined, "a round requires a current configuration");
    return configuration;
  }
}
