import {
  type Configuration,
  type Link,
  type Member,
  dataQuorum,
  memberWith,
  membersOf,
  registerQuorum,
  cutOf,
  unchangedSince,
} from "@quorate/membership";
import { type StoreId, assert, unanimityOf } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { Context, Exchange } from "../rounds/exchange.ts";
import { missingLinks } from "../acceptor/fence.ts";
import type { Frame, Refusal } from "../api/frame.ts";
import type { Electorate } from "../rounds/phase.ts";
import type { Clock } from "../api/ports.ts";
import { CutGate } from "../rounds/cut-gate.ts";

/** The least time between two answers to refusals of a member that is behind. */
const helpEveryMs = 100;

/** The history that is sent to a newcomer takes at most this share of a frame. */
const historyShare = 1 / 2;

export interface ConfigurationInForceOptions {
  readonly host: AcceptorHost;
  readonly exchange: Exchange;
  readonly clock: Clock;
  readonly frameBytesMax: number;
}

/**
 * Knows the configuration in force for this node's own rounds: the last one its store adopted durably. Brings
 * this node forward with the links others send, and others with its own (R2, R3).
 */
export class ConfigurationInForce {
  readonly #host: AcceptorHost;
  readonly #exchange: Exchange;
  readonly #clock: Clock;
  readonly #historyBytesMax: number;
  readonly #helpedAt = new Map<string, number>();
  readonly #listeners = new Set<(link: Link) => void>();
  #adopted: Link | undefined;
  /** The epoch that is adopted, or being adopted. */
  #adopting: number;
  /** Cached for the configuration in force: every round asks for it. */
  #electorate: Electorate | undefined;
  #gate: CutGate | undefined;
  /** Stores that were heard of in a later epoch than the one in force here. */
  readonly #ahead = new Map<StoreId, number>();

  constructor(options: ConfigurationInForceOptions) {
    this.#host = options.host;
    this.#exchange = options.exchange;
    this.#clock = options.clock;
    this.#historyBytesMax = options.frameBytesMax * historyShare;
    this.#adopted = options.host.state.chain.at(-1);
    this.#adopting = this.#adopted?.configuration.epoch ?? 0;
    this.#close();
  }

  /** What keeps rounds on data back; undefined where the configuration in force is no cut (R25). */
  get gate(): CutGate | undefined {
    return this.#gate;
  }

  /** The configuration this node's store adopted durably. */
  get adopted(): Link | undefined {
    return this.#adopted;
  }

  get configuration(): Configuration | undefined {
    return this.#adopted?.configuration;
  }

  /** The adopted configuration of an epoch, if this node retains it. */
  linkAt(epoch: number): Link | undefined {
    const { epoch: last } = this.#adopted?.configuration ?? { epoch: 0 };
    if (epoch > last) return undefined;
    return this.#host.state.chain.find(({ configuration }) => configuration.epoch === epoch);
  }

  /** Called by the host when an adoption became durable. */
  advance(link: Link): void {
    this.#adopted = link;
    this.#electorate = undefined;
    this.#helpedAt.clear();
    this.#close();
    for (const listener of this.#listeners) listener(link);
  }

  /** A frame with a question shows which epoch its store has adopted. */
  hears({ from: { store }, epoch, messages }: Frame): void {
    const own = this.#adopted?.configuration.epoch ?? 0;
    const isAhead = epoch > own;
    if (!isAhead && (epoch < own || this.#gate?.isOpen !== false)) return;
    if (!messages.some(({ kind }) => kind === "question")) return;
    if (isAhead) this.#ahead.set(store, epoch);
    else this.#gate?.heard(store);
  }

  /** Rounds wait for those that a cut names. */
  #close(): void {
    this.#gate?.end();
    const { configuration } = this;
    const self = this.#host.state.identity.store;
    const isCut = configuration !== undefined && cutOf(configuration).length > 0;
    this.#gate = isCut ? new CutGate(configuration, self, this.#clock) : undefined;
    for (const [store, epoch] of this.#ahead) if (epoch >= (configuration?.epoch ?? 0)) this.#gate?.heard(store);
    this.#ahead.clear();
  }

  /** Calls back at each adoption; the returned function ends it. */
  onAdopted(listener: (link: Link) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves when this node's store has adopted the configuration of an epoch, or a later one. */
  async reached(epoch: number): Promise<void> {
    if (this.context().epoch >= epoch) return;
    await new Promise<void>((resolve) => {
      const end = this.onAdopted(({ configuration }) => {
        if (configuration.epoch < epoch) return;
        end();
        resolve();
      });
    });
  }

  /** Whom a round on data asks, in the configuration in force. */
  dataElectorate(): Electorate {
    const configuration = this.#inForce();
    this.#electorate ??= {
      context: this.context(),
      members: membersOf(configuration),
      quorum: dataQuorum(configuration),
      since: unchangedSince(this.#host.state.chain),
      ...(this.#gate === undefined ? {} : { gate: this.#gate }),
    };
    return this.#electorate;
  }

  /** Whom a collection asks: every member of a stable configuration that names this store, all of whom must agree (R14). */
  unanimousElectorate(): Electorate | undefined {
    const { configuration } = this;
    if (configuration?.kind !== "stable") return undefined;
    const { members } = configuration;
    if (!members.some(({ store }) => store === this.#host.state.identity.store)) return undefined;
    return { ...this.dataElectorate(), quorum: unanimityOf(members.map(({ store }) => store)) };
  }

  /** Whom a round on the configuration register asks: while joint, the old set alone (R10). */
  registerElectorate(): Electorate {
    const configuration = this.#inForce();
    const deciding = configuration.kind === "stable" ? configuration.members : configuration.old;
    // A member that moves is reached at its new address already.
    const members = deciding.map((member) => memberWith(configuration, member.store) ?? member);
    // Its value is of the epoch before that in which it is in force, and current only at this one (R3).
    const since = configuration.epoch;
    return { context: this.context(), members, quorum: registerQuorum(configuration), since };
  }

  /** The cluster and configuration that this node's questions name. Epoch 0 before the first configuration. */
  context(): Context {
    const { cluster } = this.#host.state.identity;
    const configuration = this.#adopted?.configuration;
    return { cluster: cluster ?? "", epoch: configuration?.epoch ?? 0, configuration: configuration?.id ?? "" };
  }

  /**
   * Acts on a store's refusal: adopts the links this node lacks, or sends the ones the other lacks (R2). Refusals of
   * questions that are over count too: a quorum may have answered long ago.
   */
  refused(store: StoreId, refusal: Refusal): void {
    if (refusal.why === "stale") {
      void this.adopt(refusal.links);
    } else if (refusal.why === "behind") {
      const member = this.memberOf(store);
      if (member !== undefined) this.#help(member, refusal.epoch);
    }
  }

  /** Adopts chosen links durably. If the host stops meanwhile, it reports the reason itself. */
  async adopt(links: readonly Link[]): Promise<void> {
    const epoch = links.at(-1)?.configuration.epoch ?? 0;
    // Every refusal of a tick brings the same links.
    if (epoch <= this.#adopting) return;
    this.#adopting = epoch;
    const { cluster } = this.context();
    await this.#host.adopt(cluster, links).catch(() => undefined);
    this.#adopting = this.#adopted?.configuration.epoch ?? 0;
  }

  /** The links a store at `epoch` lacks; one without any configuration takes the history of the last (R3). */
  linksFor(epoch: number): readonly Link[] {
    if (epoch > 0) return missingLinks(this.#host.state, epoch);
    return this.#adopted === undefined ? [] : this.linksTo(this.#adopted);
  }

  /**
   * A link, after as many of the links that lead to it as fit into one message. Below `truncationLevel` no member can
   * jump, so a newcomer needs this history to bring forward a member that was down when it joined (R3).
   */
  linksTo(link: Link): readonly Link[] {
    const { epoch } = link.configuration;
    const before = this.#host.state.chain.filter(({ configuration }) => configuration.epoch < epoch);
    let bytes = 0;
    // A link is smaller on the wire than as JSON.
    const lastOmitted = before.findLastIndex((each) => (bytes += JSON.stringify(each).length) > this.#historyBytesMax);
    return [...before.slice(lastOmitted + 1), link];
  }

  /** Sends a member the chain from its epoch on, not more often than it can use it. */
  #help(member: Member, epoch: number): void {
    const now = this.#clock.now();
    const key = `${member.store}@${epoch}`;
    if (now - (this.#helpedAt.get(key) ?? Number.NEGATIVE_INFINITY) < helpEveryMs) return;
    this.#helpedAt.set(key, now);
    this.#exchange.tell(member, this.context(), { kind: "adopt", links: this.linksFor(epoch) });
  }

  /** The member with this store, from the last retained configuration that names it. */
  memberOf(store: StoreId): Member | undefined {
    const named = this.#host.state.chain.findLast(({ configuration }) => memberWith(configuration, store));
    return named && memberWith(named.configuration, store);
  }

  #inForce(): Configuration {
    const configuration = this.configuration;
    assert(configuration !== undefined, "a round requires a current configuration");
    return configuration;
  }
}
