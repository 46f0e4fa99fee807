import { type Ballot, type ProposerId, type StoreId, isQuorum } from "@quorate/synod";
import type {
  ChangeEvent,
  ChangeLimits,
  ChangeRequest,
  ConfigurationIds,
  Effect,
  EventOf,
  ProbeResponse,
} from "../change.ts";
import {
  type ConfigurationId,
  type ConfigurationEntry,
  type Member,
  type NodeId,
  type Stable,
  dataQuorum,
  registerQuorum,
} from "../configuration.ts";
import { compareByCodePoint } from "../keys.ts";
import { newestLevel } from "../level.ts";

// A fake cluster for the coordinator's tests: stores that respond as real ones do, and one configuration register.

export const limits: ChangeLimits = {
  probeMs: 5_000,
  reachMs: 10_000,
  graceMs: 2_000,
  retryMs: 500,
  catchUp: "identity",
  copyKeysPerSecond: 1_000,
  copyBytesPerSecond: 100_000,
};

export const cluster = "c1";

/**
 * Parses a member: `1` is node n1 with store s1 at http://n1; `2b` is node n2 with store s2b; `3@url` is n3 with s3 at
 * url.
 */
export function member(name: string): Member {
  const [short = "", address] = name.split("@");
  const node = `n${short.replace(/[a-z]$/, "")}` as NodeId;
  return { node, store: `s${short}` as StoreId, address: address ?? `http://${node}` };
}

export function members(names: string): readonly Member[] {
  return names.split(" ").map(member);
}

/** Returns the history entry of a stable configuration at epoch 7. */
export function createStableEntry(names: string): ConfigurationEntry {
  const configuration: Stable = {
    kind: "stable",
    epoch: 7,
    id: "c7" as ConfigurationId,
    parent: "c6" as ConfigurationId,
    members: members(names),
  };
  return { configuration, ballot: ballot(6, 1) };
}

export function ballot(epoch: number, counter: number): Ballot {
  return { epoch, counter, proposer: "p" as ProposerId };
}

/** Returns the configuration ids for one coordinator. */
export function configurationIds(name: string): ConfigurationIds {
  const toConfigurationId = (kind: string): ConfigurationId => `${kind}-${name}` as ConfigurationId;
  return {
    joint: toConfigurationId("joint"),
    stable: toConfigurationId("stable"),
    aborted: toConfigurationId("aborted"),
  };
}

export function createChangeRequest(names: string, overrides: Partial<ChangeRequest> = {}): ChangeRequest {
  const target = members(names).map(({ node, address }) => ({ node, address }));
  return { target, replace: [], dryRun: false, expectedEpoch: undefined, ...overrides };
}

export interface FakeStore {
  readonly member: Member;
  stage: ProbeResponse["stage"];
  cluster: string | undefined;
  version: number;
  /** The newest format level that the store's release supports. The next field is the level that it has recorded. */
  level: number;
  noted: number;
  epoch: number;
  isUp: boolean;
  keys: readonly string[];
}

const newest = { level: newestLevel, noted: 1 };

export class FakeCluster {
  readonly stores = new Map<StoreId, FakeStore>();
  readonly #pageKeysMax: number;
  /** The register's chosen value. */
  register: ConfigurationEntry;
  /** Whether rounds on the register receive their responses. A proposal may be chosen even if they do not. */
  registerResponds = true;
  /** Whether the register's rounds reach a quorum. */
  registerHasQuorum = true;
  /** The keys that clients are writing, whose copies the stores therefore reject (R7). */
  busyKeys: readonly string[] = [];

  constructor(current: ConfigurationEntry, newcomers: readonly Member[], keys: readonly string[], pageKeysMax: number) {
    this.register = current;
    this.#pageKeysMax = pageKeysMax;
    const present = current.configuration.kind === "stable" ? current.configuration.members : [];
    for (const each of present) {
      this.#add({ member: each, stage: "member", cluster, version: 1, ...newest, epoch: 7, isUp: true, keys });
    }
    for (const each of newcomers) {
      this.#add({
        member: each,
        stage: "blank",
        cluster: undefined,
        version: 1,
        ...newest,
        epoch: 0,
        isUp: true,
        keys: [],
      });
    }
  }

  store(name: string): FakeStore {
    const found = this.stores.get(member(name).store);
    if (found === undefined) throw new Error(`no store ${name}`);
    return found;
  }

  /** Performs an effect and returns the events that the host receives as a result. */
  perform(effect: Effect): readonly ChangeEvent[] {
    switch (effect.kind) {
      case "probe":
        return this.#probe(effect.target.address);
      case "announce":
        return this.#handleHeartbeat(effect);
      case "consult":
        return this.#registerResponse();
      case "decide":
        if (this.#canDecide() && this.register.configuration.id === effect.from) {
          const { epoch, counter } = this.register.ballot;
          this.register = {
            configuration: effect.to,
            ballot: ballot(Math.max(epoch, effect.to.epoch - 1), counter + 1),
          };
        }
        return this.#registerResponse();
      case "install":
        return this.#isUp(effect.member) ? [{ kind: "installed", store: effect.member.store }] : [];
      case "adopt":
        return this.#adopt(effect);
      case "list":
        return this.#list(effect);
      case "scan":
        return this.#scan(effect);
      case "fill":
        return this.#fill(effect);
      case "copy": {
        const { configuration } = this.register;
        if (configuration.epoch !== effect.epoch || !isQuorum(dataQuorum(configuration), this.#liveStores())) return [];
        if (!effect.holders.every((holder) => this.#isUp(holder))) return [];
        return effect.keys.map((key) => ({ kind: "copied", key }));
      }
      case "note": {
        const store = this.stores.get(effect.member.store);
        if (store?.isUp !== true) return [];
        store.noted = effect.level;
        return [{ kind: "noted", store: effect.member.store, level: effect.level }];
      }
      case "wake":
      case "progress":
      case "finish":
        return [];
    }
  }

  #add(store: FakeStore): void {
    this.stores.set(store.member.store, store);
  }

  #liveStores(): readonly StoreId[] {
    return [...this.stores.values()].filter(({ isUp }) => isUp).map((store) => store.member.store);
  }

  #isUp({ store }: Member): boolean {
    return this.stores.get(store)?.isUp === true;
  }

  #canDecide(): boolean {
    return this.registerHasQuorum && isQuorum(registerQuorum(this.register.configuration), this.#liveStores());
  }

  #registerResponse(): readonly ChangeEvent[] {
    return this.#canDecide() && this.registerResponds
      ? [{ kind: "decided", link: this.register }]
      : [{ kind: "undecided", detail: "no quorum" }];
  }

  #probe(address: string): readonly ChangeEvent[] {
    // The last store added at an address is the one that responds, because it may have replaced a dead member.
    const found = [...this.stores.values()].findLast((store) => store.member.address === address);
    if (found?.isUp !== true) return [{ kind: "unreachable", address, detail: "connection refused" }];
    const { node, store } = found.member;
    const { stage, cluster: own, version, level } = found;
    return [{ kind: "probed", address, answer: { node, store, stage, cluster: own, version, level } }];
  }

  /** During probing, a store that has not adopted the current configuration does not respond. */
  #handleHeartbeat({
    member: { store: id },
    progress,
  }: Effect & { readonly kind: "announce" }): readonly ChangeEvent[] {
    const store = this.stores.get(id);
    const isBehind = progress.phase === "PROBING" && (store?.epoch ?? 0) < progress.epoch;
    return store?.isUp === true && !isBehind ? [{ kind: "reached", store: id, phase: progress.phase }] : [];
  }

  #adopt({ link, member: { store: id } }: Effect & { readonly kind: "adopt" }): readonly ChangeEvent[] {
    const store = this.stores.get(id);
    if (store?.isUp !== true) return [];
    store.epoch = Math.max(store.epoch, link.configuration.epoch);
    store.stage = "member";
    store.cluster = cluster;
    return [{ kind: "adopted", store: id, epoch: store.epoch }];
  }

  #scan(effect: Effect & { readonly kind: "scan" }): readonly ChangeEvent[] {
    return this.#list({ ...effect, kind: "list" }).map(({ store, after, page: { keys, last, total } }) => {
      const values = effect.values ? keys.map(() => Uint8Array.of(1)) : undefined;
      const page = { keys, ballots: keys.map(() => ballot(7, 1)), values, end: last ? undefined : keys.at(-1), total };
      return { kind: "scanned", store, after, page };
    });
  }

  #fill({ member: { store: id }, epoch, batch, copies }: Effect & { readonly kind: "fill" }): readonly ChangeEvent[] {
    const store = this.stores.get(id);
    if (store?.isUp !== true || store.epoch > epoch) return [];
    return [{ kind: "filled", store: id, batch, refused: copies.keys.filter((key) => this.busyKeys.includes(key)) }];
  }

  #list({ member: { store: id }, after, epoch }: Effect & { readonly kind: "list" }): readonly EventOf<"paged">[] {
    const store = this.stores.get(id);
    if (store?.isUp !== true || store.epoch > epoch) return [];
    store.epoch = epoch;
    const rest = store.keys
      .toSorted(compareByCodePoint)
      .filter((key) => after === undefined || compareByCodePoint(key, after) > 0);
    const keys = rest.slice(0, this.#pageKeysMax);
    const page = { keys, last: keys.length === rest.length, total: store.keys.length };
    return [{ kind: "paged", store: id, after, page }];
  }
}
