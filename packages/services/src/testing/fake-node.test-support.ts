import type { AnyMachine } from "@quorate/machine";
import { type Configuration, type Link, type Member, type NodeId, formed } from "@quorate/membership";
import {
  type Attention,
  type Change,
  type Current,
  type Cut,
  type ListQuery,
  type ListedEntry,
  type Listing,
  OperationError,
  type RegisterPage,
  type RegistersQuery,
  type Replica,
  type ReplicaStatus,
  type SnapshotPart,
  type SnapshotQuery,
  type Watch,
  type WatchQuery,
  keyAfter,
} from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import { Access } from "../auth/access.ts";
import { accessRegister } from "../auth/content.ts";
import { travellingMachines } from "../transitions/inline.test-support.ts";
import { FakeWatches } from "./fake-watch.test-support.ts";
import type { HostReport } from "../cluster/host.ts";
import { type RequestContext, createServices } from "../assembly/services.ts";
import { realClock, realRandom, silentLog } from "./platform.test-support.ts";

/** A member for tests; everything about it follows from its name. */
export function memberNamed(name: string, store = `store-${name}`): Member {
  return {
    node: name as NodeId,
    store: store as StoreId,
    address: `http://127.0.0.1:${4000 + (name.codePointAt(1) ?? 0)}`,
  };
}

/** The stable configuration of these members. */
export function stableOf(names: readonly string[], epoch = 1): Configuration {
  const first = formed(memberNamed("n1"), "c1" as Configuration["id"]);
  const parent = epoch === 1 ? undefined : ("c0" as Configuration["id"]);
  return { ...first, epoch, parent, members: names.map((name) => memberNamed(name)), joined: names.map(() => 1) };
}

/** A replica in memory: one register map, applied at once. Any method may be replaced. */
export class FakeReplica implements Replica {
  readonly registers = new Map<string, Current>();
  configuration: Configuration | undefined = stableOf(["n1"]);
  progress: ReplicaStatus["progress"];
  stage: ReplicaStatus["stage"] = { kind: "member" };
  collection: ReplicaStatus["collection"] = { waiting: 0, blockedBy: [], collected: 0 };
  /** Thrown by every change and read while it is set. */
  failure: Error | undefined;
  /** The deadlines that operations were given. */
  readonly deadlines: number[] = [];
  readonly queries: RegistersQuery[] = [];
  /** What its store shows of registers. */
  page: RegisterPage = { registers: [], last: true };
  readonly requests: Parameters<Replica["reconfigure"]>[0][] = [];
  standings: ReplicaStatus["standings"] = [];
  attention: Attention | undefined;
  #transactions: Promise<void> = Promise.resolve();
  readonly #watches = new FakeWatches(this.registers);
  #revision = 0;

  status(): ReplicaStatus {
    return {
      node: "n1" as NodeId,
      store: "store-n1" as StoreId,
      cluster: this.configuration === undefined ? undefined : "cluster-1",
      stage: this.stage,
      configuration: this.configuration,
      progress: this.progress,
      durableSequence: this.#revision,
      registers: this.registers.size,
      pendingOperations: 0,
      collection: this.collection,
      standings: this.standings,
    };
  }

  async inspect(query: RegistersQuery): Promise<RegisterPage> {
    this.queries.push(query);
    return this.page;
  }

  async change<Output>(key: string, change: Change<Output>, deadline: number) {
    this.#take(deadline);
    const before = this.registers.get(key);
    const decision = change(before);
    if (decision.kind === "delete") this.#write(key, undefined);
    if (decision.kind === "write") this.#write(key, decision.payload, decision.tag);
    const after = this.registers.get(key);
    return { output: decision.output, revision: after?.revision, version: after?.version ?? 0 };
  }

  async read(key: string, deadline: number): Promise<Current | undefined> {
    this.#take(deadline);
    return this.registers.get(key);
  }

  async list({ from, end, entriesMax, reverse }: ListQuery, deadline: number): Promise<Listing> {
    this.#take(deadline);
    const keys = [...this.registers.keys()].filter((key) => key >= from && (end === undefined || key < end)).toSorted();
    if (reverse === true) keys.reverse();
    const entries = keys.slice(0, entriesMax).map((key) => ({ key, current: this.registers.get(key) as Current }));
    return { entries, next: keys.length > entriesMax ? entries.at(-1)?.key : undefined };
  }

  async snapshot({ before, ...query }: SnapshotQuery, deadline: number): Promise<SnapshotPart> {
    const from = before === undefined ? query.from : keyAfter(before.next);
    const { entries, next } = await this.list({ ...query, from }, deadline);
    return { entries, next, mark: next && "p 1 0 1 " };
  }

  async readTogether(keys: readonly string[], _bytesMax: number, deadline: number): Promise<readonly ListedEntry[]> {
    this.#take(deadline);
    return keys.flatMap((key) => {
      const current = this.registers.get(key);
      return current === undefined ? [] : [{ key, current }];
    });
  }

  transact: Replica["transact"] = async (keys, transform, deadline, onHome, onKey) => {
    this.#take(deadline);
    // One after the other: between what one finds and what it writes nothing changes.
    const before = this.#transactions;
    let end = (): void => {};
    this.#transactions = new Promise((resolve) => (end = resolve));
    await before;
    try {
      const { writes, tags, output } = await transform(new Map(keys.map((key) => [key, this.registers.get(key)])));
      for (const [key, payload] of writes) this.#write(key, payload, tags?.get(key));
      for (const [index, key] of keys.toSorted().entries()) {
        const { revision, version = 0 } = this.registers.get(key) ?? {};
        if (index === 0) onHome?.({ revision, version });
        onKey?.(key, { revision, version });
      }
      return output;
    } finally {
      end();
    }
  };

  watch(query: WatchQuery): Watch {
    this.#take(Number.POSITIVE_INFINITY);
    return this.#watches.watch(query);
  }

  async cut(): Promise<Cut> {
    throw new OperationError("NOT_READY", "not-applied", "this replica takes no cuts");
  }

  async form(): Promise<string> {
    return "cluster-1";
  }

  async formWith(): Promise<string> {
    return "cluster-1";
  }

  reconfigure: Replica["reconfigure"] = async (request, onProgress) => {
    this.requests.push(request);
    const names = request.target.map(({ node }) => node);
    onProgress({ phase: "PROBING", epoch: 1, keysDone: 0, keysTotal: 0, bytesDone: 0, target: names });
    onProgress({ phase: "CATCH_UP", epoch: 2, keysDone: 3, keysTotal: 5, bytesDone: 432, target: names });
    this.configuration = stableOf(names, 3);
    onProgress({ phase: "DONE", epoch: 3, keysDone: 5, keysTotal: 5, bytesDone: 432, target: names });
    return this.#link();
  };

  async abort(): Promise<Link> {
    return this.#link();
  }

  async reformat(): Promise<void> {
    this.stage = { kind: "blank" };
  }

  async drain(): Promise<void> {
    this.failure = new OperationError("DRAINING", "not-applied", "stopping");
  }

  async close(): Promise<void> {}

  #link(): Link {
    if (this.configuration === undefined) throw new Error("no configuration");
    return { configuration: this.configuration, ballot: { epoch: 1, counter: 1, proposer: "p" } as Link["ballot"] };
  }

  #write(key: string, payload: Uint8Array | undefined, tag?: string): void {
    const version = (this.registers.get(key)?.version ?? 0) + 1;
    if (payload === undefined) this.registers.delete(key);
    else this.registers.set(key, { payload, revision: `r${++this.#revision}`, version, tag });
    this.#watches.changed(key);
    if (key.startsWith(this.attention?.prefix ?? "\0")) this.attention?.stored(key, this.registers.get(key), true);
  }

  #take(deadline: number): void {
    this.deadlines.push(deadline);
    if (this.failure !== undefined) throw this.failure;
  }
}

/** A machine that is good enough. */
export const hostFacts: HostReport = {
  directory: "/data",
  syncUs: 800,
  syncUsMax: 2_000,
  problem: "",
  freeBytes: 50 * 1024 ** 3,
  filesOpen: 30,
  filesMax: 4_096,
  memoryBytes: 100 * 1024 ** 2,
  memoryBytesMax: 2 * 1024 ** 3,
  memoryBytesNeeded: 128 * 1024 ** 2,
};

/** The options and parts of a node that a test replaces. Its machines run in the test process. */
export type NodeChanges = Partial<Omit<RequestContext, "machines">> & {
  readonly machines?: ReadonlyMap<string, AnyMachine>;
};

/** The services around a replica, without background work, for a caller without credentials. */
export function fakeNode(replica: Replica, { machines, ...changes }: NodeChanges = {}): RequestContext {
  const services = createServices({
    name: "n1",
    clock: realClock,
    random: realRandom,
    log: silentLog,
    machines: travellingMachines([...(machines?.values() ?? [])]),
    requestTimeoutMs: 2_000,
    reconfigTimeoutMs: 2_000,
    valueBytesMax: 1024,
    host: { host: async () => hostFacts, unreached: () => [], certificates: () => [] },
  });
  const { leaseExpiry, log } = services;
  if (replica instanceof FakeReplica) {
    replica.attention = { prefix: "time/", stored: (key, current) => leaseExpiry.stored(key, current) };
  }
  const read = async (deadline: number): Promise<Current | undefined> => replica.read(accessRegister, deadline);
  const access = changes.access ?? new Access({ clock: realClock, log, read, isMember: () => true, askMs: 2_000 });
  if (changes.access === undefined) access.heardOf(undefined, realClock.now());
  return { ...services, replica: () => replica, access, caller: access.anonymous, ...changes };
}
