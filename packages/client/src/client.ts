import type { AnyMachine, Json, StateOf } from "@quorate/machine";
import { type Backup, type BackupEntry, backup, putState } from "./backup/backup.ts";
import { type Auth, authOf } from "./users/auth.ts";
import { Cluster } from "./cluster.ts";
import type { ChangeOptions, Members, Progress, ReconfigurationStatus } from "./cluster.ts";
import type { Health } from "./connection/health.ts";
import { http2Transport } from "./connection/http2-transport.ts";
import { type Inspectable, type InspectOptions, type Inspected, inspect } from "./inspection/register.ts";
import { type Examined, examine } from "./inspection/surroundings.ts";
import { KeyValue } from "./kv.ts";
import type { DeleteOptions, Entry, ExpectedEntry, Written } from "./kv.ts";
import { type Election, electionOf } from "./leases/election.ts";
import { type Lease, type LeaseOptions, beginLease } from "./leases/lease.ts";
import { type Leases, type Life, leasesOf, putFor } from "./leases/leases.ts";
import { type Lock, type LockOptions, Locks } from "./leases/lock.ts";
import { timeoutMsDefault } from "./limits.ts";
import {
  type ListOptions,
  type ListedEntry,
  type ListedState,
  listEntries,
  listKeys,
  listStates,
  readTogether,
} from "./lists.ts";
import { alarmsOf, untypedMachine } from "./machines.ts";
import type { PendingAlarm, TypedMachine, UntypedMachine } from "./machines.ts";
import { Nodes } from "./nodes.ts";
import type { NodeStatus } from "./nodes.ts";
import type { OnceOptions } from "./transactions/once.ts";
import type { Transaction } from "./transactions/run.ts";
import { transaction } from "./transactions/transaction.ts";
import { type TxnRequest, type TxnResponse, transact } from "./transactions/txn.ts";
import { type JsonObject, update } from "./transactions/update.ts";
import { Runner } from "./operations/runner.ts";
import type { CallOptions, Operator } from "./operations/runner.ts";
import { type Follow, followBy } from "./watching/followed.ts";
import { NetworkSource } from "./watching/network.ts";
import type { Source } from "./watching/told.ts";
import { type Watch, watchOf } from "./watching/watches.ts";
import { requireEndpoint } from "./input/url.ts";
import type { TlsOptions } from "./tls/credentials.ts";
import { Renewal } from "./tls/renewal.ts";
import { invalid, isTimeout, optionsProblem, requireOnly, timeoutForm } from "./input/validate.ts";

/** What {@link connect} takes. */
export interface ConnectOptions {
  /** URLs of nodes, `http://host:port`, `https://host:port` or `host:port`. The other members are learnt from them. */
  readonly endpoints: readonly string[];
  /**
   * Whether the client also uses the URLs that the members advertise; true by default. Set it to false behind a proxy or
   * a load balancer. A client with an `https://` endpoint never uses an advertised `http://` URL.
   */
  readonly discovery?: boolean | undefined;
  /** For nodes at `https://` URLs: whom to trust, and how to show who this client is. */
  readonly tls?: TlsOptions | undefined;
  /** How long an operation may take unless it says otherwise; 10 s unless given. */
  readonly timeoutMs?: number | undefined;
  /** The only cluster to talk to. Unless given, the first one that answers. */
  readonly clusterId?: string | undefined;
  /** Says who this is, where the cluster asks its users. */
  readonly token?: string | undefined;
}

/** A client of one cluster. Every operation rejects with a QuorateError, which says what became of it. */
export interface Client {
  /** The URLs it uses now: the members' once it knows them, before that those it was given. */
  readonly endpoints: readonly string[];
  /** Reads a key; undefined if there is none. */
  get(key: string, options?: CallOptions): Promise<Entry | undefined>;
  /** Writes a key, whatever it holds; for a time if a lease or a time to live is given. */
  put(
    key: string,
    value: string | Uint8Array,
    options?: CallOptions & Life & OnceOptions,
  ): Promise<Written & { readonly created: boolean }>;
  /** Deletes a key; resolves with 0 if there was none. */
  delete(key: string, options?: DeleteOptions): Promise<{ readonly deleted: number }>;
  /** Writes a key if it holds what is expected, else rejects with REVISION_MISMATCH or KEY_EXISTS. */
  compareAndSet(
    key: string,
    expected: ExpectedEntry,
    value: string | Uint8Array,
    options?: CallOptions & OnceOptions,
  ): Promise<Written>;
  /**
   * Lists keys with what they hold, in their order, for `for await`. Each entry is what its key held at some moment since
   * the list began, and a key that was there all the time is in it.
   */
  list(options?: ListOptions): AsyncIterableIterator<ListedEntry>;
  /** Lists the instances of a machine that hold a state, typed by its definition, or untyped by its name. */
  list<Machine extends AnyMachine>(
    machine: Machine,
    options?: ListOptions,
  ): AsyncIterableIterator<ListedState<StateOf<Machine>>>;
  list(machine: string, options?: ListOptions): AsyncIterableIterator<ListedState<Json>>;
  /** The same for keys alone, without what they hold. */
  listKeys(options?: ListOptions): AsyncIterableIterator<string>;
  /**
   * Reads up to 128 keys as they were at one instant, in the order they are given; undefined for each that is missing.
   * Together they may hold 1 MiB. Rejects with RANGE_CHANGED if they are written without a pause.
   */
  snapshot(keys: readonly string[], options?: CallOptions): Promise<readonly (Entry | undefined)[]>;
  /** Tells what there is of keys or of a machine, and then every change, for `for await`. */
  readonly watch: Watch;
  /** The same as a map that is kept current. */
  readonly follow: Follow;
  /** The instance `id` of a machine, typed by its definition, or untyped by its name. */
  machine<Machine extends AnyMachine>(definition: Machine, id: string): TypedMachine<Machine>;
  machine(name: string, id: string): UntypedMachine;
  /** What an instance of a machine has set alarms for, in the order of their time. */
  alarms(machine: AnyMachine | string, id: string, options?: CallOptions): Promise<readonly PendingAlarm[]>;
  /**
   * Runs a function whose reads and writes, of keys and machines alike, happen at one instant. It runs again when something
   * that it read has changed meanwhile; what it throws, or a transition refuses, ends it with nothing changed.
   */
  transaction<Result>(
    act: (transaction: Transaction) => Result | Promise<Result>,
    options?: CallOptions,
  ): Promise<Result>;
  /**
   * Changes the JSON that a key holds by a function of it, which gets undefined if there is no such key, and runs again when
   * somebody else was faster.
   */
  update<Value = JsonObject>(
    key: string,
    act: (old: Value | undefined) => Value | Promise<Value>,
    options?: CallOptions,
  ): Promise<Written & { readonly value: Value }>;
  /** A transaction that is known beforehand: comparisons, then one of two lists of operations. */
  txn(request: TxnRequest, options?: CallOptions & OnceOptions): Promise<TxnResponse>;
  /**
   * Waits until this process has the lock: first come, first served. `await using` gives it back. Whatever it protects is to
   * check `lock.fence`, since a process that was frozen goes on after it has lost the lock.
   */
  lock(name: string, options?: LockOptions): Promise<Lock>;
  /** Who leads, as long as it lives. */
  election(name: string): Election;
  /** Begins a lease, and renews it until it is ended: keys that are written with it live as long. */
  lease(options?: LeaseOptions): Promise<Lease>;
  /** Leases that nobody renews unasked. */
  readonly leases: Leases;
  /** The users of the cluster, and what they may do. */
  readonly auth: Auth;
  /** The members in force. */
  members(options?: CallOptions): Promise<Members>;
  /** Changes the members; resolves when the new set is in force everywhere. */
  addMember(name: string, peerUrl: string, options?: ChangeOptions): Promise<Progress>;
  removeMember(name: string, options?: ChangeOptions): Promise<Progress>;
  replaceMember(oldName: string, newName: string, peerUrl: string, options?: ChangeOptions): Promise<Progress>;
  reconfigure(
    members: readonly { readonly name: string; readonly peerUrl: string }[],
    options?: ChangeOptions,
  ): Promise<Progress>;
  /**
   * Lets the cluster use the newest formats; resolves at once if it does. From then on no older release can be started on
   * any member's data (docs/operations/upgrading.md).
   */
  upgrade(options?: ChangeOptions): Promise<Progress>;
  /** The change of the members that runs, if one does. */
  reconfigurationStatus(options?: CallOptions): Promise<ReconfigurationStatus>;
  /** Abandons it; the old set stays in force. */
  abortReconfiguration(options?: CallOptions): Promise<Omit<Members, "joint" | "joining">>;
  /** What one node knows of itself; asked of that node only, once. */
  status(endpoint: string, options?: CallOptions): Promise<NodeStatus>;
  /** What one node's `grpc.health.v1` says; asked of that node only, once. */
  health(endpoint: string, options?: CallOptions): Promise<Health>;
  /** What one node's own store holds of a key or of an instance of a machine; asked of that node only, once. */
  inspect(endpoint: string, subject: Inspectable, options?: InspectOptions): Promise<Inspected>;
  /** What one node finds of its disk, its limits and its peers; asked of that node only, once. Takes up to a second. */
  examine(endpoint: string, options?: CallOptions): Promise<Examined>;
  /** All that the cluster holds, as of one instant: what `quorate backup save` writes. */
  backup(options?: CallOptions): Promise<Backup>;
  /** Gives an instance of a machine the state of such an entry, with its alarms, whatever its transitions allow. */
  putState(
    entry: Pick<BackupEntry, "key" | "value" | "tag">,
    options?: CallOptions & { readonly expected?: ExpectedEntry | undefined },
  ): Promise<Written>;
  /** Ends what is running, with its outcome, and closes the connections. */
  close(): void;
}

/** A client; it connects when it is first used. Misuse is a TypeError. */
export function connect(options: ConnectOptions): Client {
  const { endpoints, timeoutMs, clusterId, encryption } = checkOptions(options);
  const runner = new Runner(
    endpoints,
    clusterId,
    timeoutMs,
    http2Transport(encryption),
    checkDiscovery(options.discovery),
  );
  return clientOf(runner, runner, new NetworkSource(runner));
}

/** A client whose operations on keys and machines are run by the operator, and everything else but watches by the runner. */
export function clientOf(runner: Runner, operator: Operator, source: Source): Client {
  const [kv, cluster, nodes] = [new KeyValue(runner, operator), new Cluster(runner), new Nodes(runner)];
  const watch = watchOf(runner, source);
  const locks = new Locks(runner);
  function machine<Machine extends AnyMachine>(definition: Machine, id: string): TypedMachine<Machine>;
  function machine(name: string, id: string): UntypedMachine;
  function machine(
    machine: AnyMachine | string,
    id: string,
    options: unknown = {},
  ): UntypedMachine | TypedMachine<AnyMachine> {
    requireOnly(options, []);
    return untypedMachine(
      operator,
      typeof machine === "string" ? machine : machine.name,
      id,
      runner,
    ) as UntypedMachine & TypedMachine<AnyMachine>;
  }
  return {
    get endpoints() {
      return runner.urls();
    },
    get: (key, options) => kv.get(key, options),
    put: (key, value, options) => {
      const isFor = options?.lease !== undefined || options?.ttlMs !== undefined;
      return isFor ? putFor(runner, key, value, options) : kv.put(key, value, options);
    },
    delete: (key, options) => kv.delete(key, options),
    compareAndSet: (key, expected, value, options) => kv.compareAndSet(key, expected, value, options),
    list: listOf(operator),
    listKeys: (options) => listKeys(operator, options),
    snapshot: (keys, options) => readTogether(operator, keys, options),
    watch,
    follow: followBy(watch),
    machine,
    alarms: (definition, id, options) =>
      alarmsOf(runner, typeof definition === "string" ? definition : definition.name, id, options),
    transaction: (act, options) => transaction(runner, operator, act, options),
    update: (key, act, options) => update(runner, operator, key, act, options),
    txn: (request, options) => transact(runner, operator, request, options),
    lock: (name, options) => locks.acquire(name, options),
    election: (name) => electionOf(runner, locks, name),
    lease: (options) => beginLease(runner, options),
    leases: leasesOf(runner),
    auth: authOf(runner),
    members: (options) => cluster.members(options),
    addMember: (name, peerUrl, options) => cluster.addMember(name, peerUrl, options),
    removeMember: (name, options) => cluster.removeMember(name, options),
    replaceMember: (oldName, newName, peerUrl, options) => cluster.replaceMember(oldName, newName, peerUrl, options),
    reconfigure: (members, options) => cluster.reconfigure(members, options),
    upgrade: (options) => cluster.upgrade(options),
    reconfigurationStatus: (options) => cluster.reconfigurationStatus(options),
    abortReconfiguration: (options) => cluster.abortReconfiguration(options),
    status: (endpoint, options) => nodes.status(endpoint, options),
    health: (endpoint, options) => nodes.health(endpoint, options),
    inspect: (endpoint, subject, options) => inspect(nodes, endpoint, subject, options),
    examine: (endpoint, options) => examine(nodes, endpoint, options),
    backup: (options) => backup(runner, options),
    putState: (entry, options) => putState(runner, entry, options),
    close: () => runner.close(),
  };
}

function listOf(operator: Operator): Client["list"] {
  function list(options?: ListOptions): AsyncIterableIterator<ListedEntry>;
  function list<Machine extends AnyMachine>(
    machine: Machine,
    options?: ListOptions,
  ): AsyncIterableIterator<ListedState<StateOf<Machine>>>;
  function list(machine: string, options?: ListOptions): AsyncIterableIterator<ListedState<Json>>;
  function list(what?: AnyMachine | string | ListOptions, options?: ListOptions): AsyncIterableIterator<unknown> {
    const isMachine = typeof what === "string" || (what !== undefined && "transitions" in what);
    if (!isMachine && options !== undefined)
      throw invalid("list takes its options as one object, after the machine if any");
    return isMachine ? listStates(operator, what, options) : listEntries(operator, what);
  }
  return list;
}

// As records, so that an option that is missing here does not compile.
const connectOptions = Object.keys({
  endpoints: 0,
  discovery: 0,
  tls: 0,
  timeoutMs: 0,
  clusterId: 0,
  token: 0,
} satisfies Record<keyof ConnectOptions, 0>);
const tlsOptions = Object.keys({ ca: 0, cert: 0, key: 0, insecureSkipVerify: 0, serverName: 0 } satisfies Record<
  keyof TlsOptions,
  0
>);

function checkOptions(options: ConnectOptions): {
  readonly endpoints: readonly string[];
  readonly timeoutMs: number;
  readonly clusterId: string | undefined;
  readonly encryption: Renewal;
} {
  const { endpoints, timeoutMs, clusterId, tls, token } = options ?? {};
  if (!Array.isArray(endpoints) || endpoints.length === 0) {
    throw new TypeError('connect takes at least one endpoint: connect({ endpoints: ["http://127.0.0.1:4270"] })');
  }
  if (clusterId !== undefined && (typeof clusterId !== "string" || clusterId === "")) {
    throw new TypeError("clusterId is a text that is not empty");
  }
  const problem = optionsProblem(options, connectOptions);
  if (problem !== undefined) throw new TypeError(problem);
  const urls = endpoints.map(requireEndpoint);
  return { endpoints: urls, timeoutMs: checkTimeout(timeoutMs), clusterId, encryption: checkTls(tls, token) };
}

function checkDiscovery(discovery: unknown = true): boolean {
  if (typeof discovery === "boolean") return discovery;
  throw new TypeError(`discovery must be true or false, got ${discovery === null ? "null" : typeof discovery}`);
}

function checkTls(tls: TlsOptions | undefined, token: string | undefined): Renewal {
  if (tls !== undefined && (typeof tls !== "object" || tls === null || Array.isArray(tls))) {
    throw new TypeError('tls is an object such as { ca: "ca.pem" }; the authorities that Node.js knows need none');
  }
  const problem = optionsProblem(tls ?? {}, tlsOptions);
  if (problem !== undefined) throw new TypeError(`tls: ${problem}`);
  const checked = checkToken(token);
  try {
    return new Renewal(tls, checked);
  } catch (error) {
    throw new TypeError(`tls: ${error instanceof Error ? error.message : String(error)}`, { cause: error });
  }
}

/** A token as it was given, which is none if nothing was. Throws a TypeError for what cannot be one. */
export function checkToken(token: unknown): string | undefined {
  // It travels in a header, and must not show in the error that says so.
  if (token === undefined || (typeof token === "string" && /^[\x21-\x7e]+$/.test(token))) return token;
  throw new TypeError("token is a text of printable ASCII characters without spaces");
}

/** How long the operations of a client may take, given its option. Throws a TypeError for what is no time limit. */
export function checkTimeout(timeoutMs: unknown = timeoutMsDefault): number {
  if (isTimeout(timeoutMs)) return timeoutMs;
  throw new TypeError(`${timeoutForm}, not ${String(timeoutMs)}`);
}
