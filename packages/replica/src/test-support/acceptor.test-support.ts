import {
  type ConfigurationId,
  type Joint,
  type ConfigurationEntry,
  type Member,
  type NodeId,
  type Stable,
  enterJoint,
  initialConfiguration,
  leaveJoint,
} from "@quorate/membership";
import type { Ballot, ProposerId, StoreId } from "@quorate/synod";
import { AcceptorHost, type AcceptorHostOptions } from "../acceptor/acceptor-host.ts";
import { Ballots } from "../acceptor/ballots.ts";
import { loadStoreState } from "../core.ts";
import type { ResponseBody, ControlBody, FencedBody } from "../api/frame.ts";
import { AcceptPublisher } from "../watch/accept-publisher.ts";
import { ManualClock } from "./manual-clock.test-support.ts";
import { type MemoryDisk, createMemoryDisk, createMemoryStore } from "../memory/index.ts";
import type { AcceptorStore, ReplicaEvent, StoreBatch } from "../api/ports.ts";

export const cluster = "cluster-1";

export function memberOf(name: string): Member {
  return { node: name as NodeId, store: `store-${name}` as StoreId, address: `memory://${name}` };
}

export function ballotOf(counter: number, epoch = 1, proposer = "p"): Ballot {
  return { epoch, counter, proposer: proposer as ProposerId };
}

/** Returns the joint and the stable configuration entry of a change from `from` to these members. */
export function buildChangeEntries(
  from: ConfigurationEntry,
  members: readonly Member[],
): {
  readonly joint: ConfigurationEntry & { readonly configuration: Joint };
  readonly last: ConfigurationEntry & { readonly configuration: Stable };
} {
  const { epoch } = from.configuration;
  const joint = enterJoint(from.configuration, members, `c${epoch + 1}` as ConfigurationId);
  const last = leaveJoint(joint, `c${epoch + 2}` as ConfigurationId);
  return {
    joint: { configuration: joint, ballot: ballotOf(epoch + 1, epoch) },
    last: { configuration: last, ballot: ballotOf(epoch + 2, epoch + 1) },
  };
}

/**
 * Returns the history of a cluster that grows from its first member (epoch 1) to all members (joint at epoch 2, stable
 * at epoch 3).
 */
export function buildGrowthHistory(
  members: readonly [Member, ...Member[]],
  id: ConfigurationId = "c1" as ConfigurationId,
): {
  readonly first: ConfigurationEntry & { readonly configuration: Stable };
  readonly joint: ConfigurationEntry & { readonly configuration: Joint };
  readonly last: ConfigurationEntry & { readonly configuration: Stable };
} {
  const first = initialConfiguration(members[0], id);
  const link = { configuration: first, ballot: ballotOf(1, 0) };
  return { first: link, ...buildChangeEntries(link, members) };
}

type StoreMethod = "write" | "get" | "list" | "erase";

/** A store whose calls a test can block, fail and inspect. */
export interface ControlledStore extends AcceptorStore {
  readonly batches: StoreBatch[];
  /** Blocks calls of this method until the returned function is called. */
  block(method: StoreMethod): () => void;
  /** Makes all further calls of this method reject. */
  fail(method: StoreMethod): void;
}

export function createControlledStore(disk: MemoryDisk = createMemoryDisk()): ControlledStore {
  const store = createMemoryStore(disk);
  const batches: StoreBatch[] = [];
  const blocked = new Map<string, Promise<void>>();
  const failing = new Set<string>();
  const intercept = async (method: string) => {
    await blocked.get(method);
    if (failing.has(method)) throw new Error(`the disk fails at ${method}`);
  };
  return {
    batches,
    block: (method) => {
      const { promise, resolve } = Promise.withResolvers<void>();
      blocked.set(method, promise);
      return () => {
        if (blocked.get(method) === promise) blocked.delete(method);
        resolve();
      };
    },
    fail: (method) => failing.add(method),
    open: () => store.open(),
    get: (keys) => intercept("get").then(() => store.get(keys)),
    list: (after, entriesMax, bytesMax) => intercept("list").then(() => store.list(after, entriesMax, bytesMax)),
    write: (batch) => {
      batches.push(batch);
      return intercept("write").then(() => store.write(batch));
    },
    erase: () => intercept("erase").then(() => store.erase()),
    close: () => store.close(),
  };
}

type HostLimits = Partial<
  Pick<
    AcceptorHostOptions,
    | "pageEntriesMax"
    | "pageBytesMax"
    | "frameBytesMax"
    | "volatilePromisesBytesMax"
    | "roundMs"
    | "waitingBytesMax"
    | "cachedRegistersBytesMax"
    | "onTombstonePrepared"
  >
>;

export interface TestHost {
  readonly host: AcceptorHost;
  readonly store: ControlledStore;
  readonly clock: ManualClock;
  readonly self: Member;
  readonly events: ReplicaEvent[];
  readonly fatal: Error[];
  /** The epochs of the configurations that the acceptor has adopted. */
  readonly adopted: number[];
  /** Sends a request in a configuration, and returns the array that will receive its response. */
  request(body: FencedBody | ControlBody, link?: ConfigurationEntry): ResponseBody[];
}

/** Starts an acceptor, and formats its store if the disk is blank. By default, it writes every promise to the store. */
export async function startAcceptorHost(limits: HostLimits, disk?: MemoryDisk): Promise<TestHost> {
  const clock = new ManualClock();
  const store = createControlledStore(disk);
  let drawn = 0;
  const opened = await loadStoreState({ store, random: { uint32: () => ++drawn } }, await store.open());
  store.batches.length = 0;
  const events: ReplicaEvent[] = [];
  const fatal: Error[] = [];
  const adopted: number[] = [];
  const publisher = new AcceptPublisher({ clock, durable: () => host.durable });
  const host: AcceptorHost = new AcceptorHost({
    ...opened,
    node: "self",
    store,
    ballots: new Ballots("self" as ProposerId, 0, (event) => events.push(event)),
    clock,
    observe: (event) => events.push(event),
    cachedRegistersBytesMax: 16 * 1024 * 1024,
    pageEntriesMax: 100,
    pageBytesMax: 1024,
    payloadBytesMax: 1024 * 1024,
    frameBytesMax: 4 * 1024 * 1024,
    volatilePromisesBytesMax: 0,
    ...limits,
    onAdopted: ({ configuration }) => adopted.push(configuration.epoch),
    onFatal: (error) => fatal.push(error),
    mayVote: () => true,
    mayBegin: () => true,
    onWritten: (key, register, previous) => publisher.onWritten(key, register, previous),
    replicationLag: () => ({ isBehind: false, missing: 0, comparedMs: undefined }),
    onAnnounce: () => {},
    onFollow: (body, from, respond) => publisher.subscribe(body, from, respond),
  });
  const self: Member = { ...memberOf("self"), store: opened.state.identity.store };
  const request: TestHost["request"] = (body, link) => {
    const responses: ResponseBody[] = [];
    const { epoch, id } = link?.configuration ?? { epoch: 0, id: "" };
    host.submit({ cluster, to: self.store, epoch, configuration: id }, body, "asker", (reply) => responses.push(reply));
    return responses;
  };
  return { host, store, clock, self, events, fatal, adopted, request };
}

/** Starts an acceptor whose store is the only member of a cluster. */
export async function startMember(
  limits: HostLimits = {},
  disk?: MemoryDisk,
): Promise<TestHost & ReturnType<typeof buildGrowthHistory>> {
  const test = await startAcceptorHost(limits, disk);
  const growth = buildGrowthHistory([test.self, memberOf("b"), memberOf("c")]);
  const formed = test.host.formCluster(cluster, growth.first, undefined);
  await test.clock.settle();
  await formed;
  test.store.batches.length = 0;
  test.adopted.length = 0;
  return { ...test, ...growth };
}
