import type { NodeId } from "@quorate/membership";
import {
  type Applied,
  type WriteSubscription,
  type Change,
  type Clock,
  type Command,
  type Current,
  type LocalIndex,
  type PeerChannel,
  type Replica,
  type ReplicaStatus,
  type Watch,
  type WatchQuery,
  defaultReplicaLimits,
  openReplica,
} from "@quorate/replica";
import { tuning } from "@quorate/replica/internal";
import { type MemoryDisk, createMemoryDisk, createMemoryNetwork, createMemoryStore } from "@quorate/replica/memory";
import { onTestFinished } from "vitest";
import { actorIndexer } from "../actors/create-actors.ts";
import { joinIndexers } from "../assembly/join-layers.ts";
import { clusterIndexer } from "../cluster/create-cluster.ts";
import { storeIndexer } from "../store/create-store.ts";
import type { TtlExpiry } from "../store/leases/ttl-expiry.ts";
import { realClock, realRandom as random, throwIfFatal } from "./platform.test-support.ts";

type DueOf = TtlExpiry["countdowns"]["dueOf"];

const indexer = joinIndexers(storeIndexer, clusterIndexer, actorIndexer);

const address = "http://127.0.0.1:4049";

/**
 * Deferred work runs before the event loop continues. A transaction unlocks its keys after it has responded, and this
 * keeps that cleanup from racing with the response on a socket.
 */
const clock: Clock = { ...realClock, defer: (task) => queueMicrotask(() => process.nextTick(task)) };

function openReplicaOnDisk(disk: MemoryDisk, stored: WriteSubscription["stored"], dueOf: DueOf): Promise<Replica> {
  const countdowns = { dueOf, stamp: () => "", resume: () => {} };
  return openReplica({
    node: "n1" as NodeId,
    address,
    clock,
    random,
    store: createMemoryStore(disk),
    transport: createMemoryNetwork({ clock }).transport(address),
    limits: defaultReplicaLimits,
    attention: { prefix: "", stored, indexer: { ...indexer, countdowns } },
    observe: throwIfFatal,
    failpoint: async () => {},
  });
}

// The cluster is bootstrapped once. Each test opens a copy of its disk, so the status is known before the copy is open.
const bootstrappedDisk = createMemoryDisk();
const bootstrapped = await openReplicaOnDisk(
  bootstrappedDisk,
  () => {},
  () => 0,
);
await bootstrapped.form();
/** The status of every new {@link MemoryReplica}. */
export const initialStatus: ReplicaStatus = bootstrapped.status();
await bootstrapped.close();

/** The peer channel of a node without peers. Unlike the real one, it does not depend on measured latencies. */
function createLoneChannel(): PeerChannel {
  return {
    placement: {
      windowMs: tuning.windowMsMin,
      transactionMs: 0,
      preferred: () => initialStatus.store,
      isContended: () => false,
      ownerOf: () => undefined,
      rankOf: () => 0,
      isSilent: () => false,
      recordUse: () => "alone",
      recordReport: () => {},
    },
    phaseMs: 0,
    isNear: () => true,
    coordinator: () => undefined,
    send: async () => undefined,
    ask: async () => undefined,
    askNode: async () => "declined",
    avoid: () => {},
  };
}

/**
 * A real replica on an in-memory store: n1, the only member of its cluster. This wrapper records calls and injects
 * failures, and a test can replace any method. Create it inside a test, which closes it when it finishes.
 */
export class MemoryReplica implements Replica {
  /** Fields that replace those of the real status. */
  readonly overrides: { -readonly [Field in keyof ReplicaStatus]?: ReplicaStatus[Field] } = {};
  /** While it is set, every read and write throws it. */
  failure: Error | undefined;
  /** The deadline of each read and write so far. */
  readonly deadlines: number[] = [];
  attention: WriteSubscription | undefined;
  /** Assigns the due times of TTLs. */
  dueOf: DueOf = () => 0;
  readonly #registers = new Map<string, Current>();
  readonly #opening: Promise<Replica>;
  #opened: Replica | undefined;

  constructor() {
    const stored: WriteSubscription["stored"] = (key, current, isOwn) => {
      if (current === undefined) this.#registers.delete(key);
      else this.#registers.set(key, current);
      if (this.attention !== undefined && key.startsWith(this.attention.prefix)) {
        this.attention.stored(key, current, isOwn);
      }
    };
    const opening = openReplicaOnDisk(bootstrappedDisk.clone(), stored, (...args) => this.dueOf(...args));
    this.#opening = opening.then(async (opened) => {
      await opened.index.whenReady(Number.POSITIVE_INFINITY);
      return (this.#opened = opened);
    });
    onTestFinished(() => this.close());
  }

  /** Like the rest of the real replica, it exists once any asynchronous call has resolved. */
  get index(): LocalIndex {
    return this.#opened?.index as LocalIndex;
  }

  /** The values in the store, by register key. */
  get registers(): ReadonlyMap<string, Current> {
    return this.#registers;
  }

  /** Writes a register directly, or deletes it if `payload` is undefined. The call is not recorded. */
  async write(key: string, payload: Uint8Array | undefined, tag?: string): Promise<void> {
    const change: Change<undefined> = () =>
      payload === undefined
        ? { kind: "delete", output: undefined }
        : { kind: "write", payload, tag, output: undefined };
    await (await this.#opening).change(key, change, clock.now() + 50_000);
  }

  status(): ReplicaStatus {
    return { ...(this.#opened?.status() ?? initialStatus), ...this.overrides };
  }

  async change<Output>(
    key: string,
    change: Change<Output>,
    deadline: number,
    command?: Command<Output>,
  ): Promise<Applied<Output>> {
    return (await this.#admit(deadline)).change(key, change, deadline, command);
  }

  async read(key: string, deadline: number): Promise<Current | undefined> {
    return (await this.#admit(deadline)).read(key, deadline);
  }

  list: Replica["list"] = async (query, deadline) => (await this.#admit(deadline)).list(query, deadline);

  snapshot: Replica["snapshot"] = async (query, deadline) => (await this.#admit(deadline)).snapshot(query, deadline);

  readTogether: Replica["readTogether"] = async (keys, bytesMax, deadline) =>
    (await this.#admit(deadline)).readTogether(keys, bytesMax, deadline);

  transact: Replica["transact"] = async (keys, transform, deadline, options) =>
    (await this.#admit(deadline)).transact(keys, transform, deadline, options);

  watch(query: WatchQuery): Watch {
    const admitted = this.#admit(Number.POSITIVE_INFINITY);
    const opened = this.#opened?.watch(query);
    const watching = admitted.then((replica) => opened ?? replica.watch(query));
    // A plain object, so that a test can spread it and replace one method.
    return {
      next: async () => (await watching).next(),
      progress: () => void watching.then((watch) => watch.progress()),
      close: () => void watching.then((watch) => watch.close()),
    };
  }

  /** No hint or shortcut applies, so every read and write reaches the methods above. */
  readonly internal: Replica["internal"] = {
    membership: () => this.status(),
    refreshConfiguration: async () => {},
    changeInProgress: (key, change, deadline) => this.change(key, change, deadline),
    readWithoutLocks: async () => undefined,
    intents: {
      isEmpty: true,
      create: () => ({ declare: () => {}, withdraw: () => {} }),
      waitFor: () => undefined,
    },
    probeDisk: async () => [0, 0],
    sizeAtHand: () => undefined,
    sizeAtMost: () => Number.POSITIVE_INFINITY,
    usesConditionalAccept: () => false,
    hasLostQuorum: () => false,
    dominantOwner: () => undefined,
  };

  readonly relay: PeerChannel = createLoneChannel();
  role: Replica["role"] = () => this.status().role;
  onRoleChange: Replica["onRoleChange"] = () => () => {};
  probe: Replica["probe"] = async () => undefined;
  tryBootstrap: Replica["tryBootstrap"] = async (initial) => (await this.#opening).tryBootstrap(initial);
  time = (): number | undefined => this.#opened?.time();
  /** Known before the replica is open: operations that wait for the time resume in no particular order. */
  timeAtMost = (): number | undefined => (this.#opened === undefined ? Date.now() : this.#opened.timeAtMost());
  inspect: Replica["inspect"] = async (query) => (await this.#opening).inspect(query);
  cut: Replica["cut"] = async (...rest) => (await this.#opening).cut(...rest);
  form: Replica["form"] = async () => (await this.#opening).form();
  formWith: Replica["formWith"] = async (initial) => (await this.#opening).formWith(initial);
  reconfigure: Replica["reconfigure"] = async (...rest) => (await this.#opening).reconfigure(...rest);
  abort: Replica["abort"] = async (deadline) => (await this.#opening).abort(deadline);
  reformat: Replica["reformat"] = async () => (await this.#opening).reformat();
  drain: Replica["drain"] = async (deadline) => (await this.#opening).drain(deadline);
  close: Replica["close"] = async () => (await this.#opening).close();

  #admit(deadline: number): Promise<Replica> {
    this.deadlines.push(deadline);
    if (this.failure !== undefined) throw this.failure;
    return this.#opening;
  }
}
