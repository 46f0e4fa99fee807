import type { AnyMachine, EffectHandlers, Json, StateOf } from "@quorate/machine";
import { type OptionNames, checkOptions, messageOf } from "@quorate/primitives";
import { type Autopilot, createAutopilotApi } from "./autopilot.ts";
import { type Backup, type BackupEntry, type PutStateOptions, startBackup, putState } from "./backup/backup.ts";
import {
  type BackupFile,
  type SaveBackupOptions,
  type SavedBackup,
  saveBackup,
  streamBackupFile,
} from "./backup/file.ts";
import { healthCheck, type Health } from "./connection/health.ts";
import { type Auth, createAuthApi } from "./users/auth.ts";
import {
  Cluster,
  type ChangeOptions,
  type Members,
  type MembershipState,
  type NewMemberOptions,
  type TargetMember,
  type Progress,
  type ReconfigurationStatus,
} from "./cluster.ts";
import { http2Transport } from "./connection/http2-transport.ts";
import { type BundleDeployment, createBundleDeploymentApi } from "./deploy.ts";
import { type Failures, createFailuresApi } from "./failures.ts";
import { type WorkOptions, parseWorkSettings } from "./effects/options.ts";
import { PollingWorker, type Worker } from "./effects/worker.ts";
import { type Inspectable, type InspectOptions, type Inspected, inspectRegister } from "./inspection/register.ts";
import { type Examined, fetchDiagnostics } from "./inspection/examine.ts";
import { type Instances, createInstancesApi } from "./instances.ts";
import { KeyValue, type DeleteOptions, type Entry, type ExpectedEntry, type PutOptions, type Written } from "./kv.ts";
import { type Election, createElection } from "./leases/election.ts";
import { type Lease, type LeaseOptions, grantRenewedLease } from "./leases/lease.ts";
import { type Leases, type Life, createLeasesApi } from "./leases/leases.ts";
import { type Lock, type LockOptions, Locks } from "./leases/lock.ts";
import { timeoutMsDefault } from "./limits.ts";
import {
  type ListOptions,
  type ListedEntry,
  type ListedState,
  listEntries,
  listKeys,
  listStates,
  readKeysAtomically,
} from "./lists.ts";
import {
  fetchAlarms,
  createMachineHandle,
  type PendingAlarm,
  type TypedMachine,
  type UntypedMachine,
} from "./machines.ts";
import { type NodeStatus, type StatusOptions, callNode, fetchStatus } from "./nodes.ts";
import type { OnceOptions } from "./operations/idempotency.ts";
import { type PendingWork, fetchPendingWork } from "./pending.ts";
import type { Transaction } from "./transactions/run.ts";
import { runTransaction } from "./transactions/transaction.ts";
import { type TxnRequest, type TxnResponse, runTxn } from "./transactions/txn.ts";
import { type JsonObject, update } from "./transactions/update.ts";
import { Runner, type CallOptions } from "./operations/runner.ts";
import { type Follow, createFollow } from "./watching/followed.ts";
import { NetworkSource } from "./watching/network.ts";
import { createWaitFor } from "./watching/wait-for.ts";
import { type Watch, createWatch } from "./watching/watches.ts";
import { type DeletePrefixOptions, deletePrefix } from "./delete-prefix.ts";
import { type ImportEntry, type ImportPageOptions, type ImportedPage, importPage } from "./import-page.ts";
import { watchMembership } from "./membership-watch.ts";
import { requireEndpoint } from "./input/url.ts";
import type { TlsOptions } from "./tls/credentials.ts";
import { ReloadingCredentials } from "./tls/renewal.ts";
import { describeValue, invalidArgument, isTimeout, requireOnly, timeoutForm, typeName } from "./input/validate.ts";

/** Options for {@link connect}. */
export interface ConnectOptions {
  /**
   * The URLs of one or more nodes: `http://host:port`, `https://host:port` or `host:port`. The client discovers the
   * other members through them.
   */
  readonly endpoints: readonly string[];
  /**
   * Whether the client also uses the URLs that the members advertise; true by default. Set it to false behind a proxy or
   * a load balancer. A client with an `https://` endpoint never uses an advertised `http://` URL.
   */
  readonly discovery?: boolean | undefined;
  /**
   * Whether puts, deletes and compare-and-sets go directly to the member that a busy endpoint would forward them to;
   * false by default. It raises the throughput on keys that several nodes write. In return, if that member fails,
   * the writes in flight time out or end with an unknown outcome, which forwarding would have hidden.
   */
  readonly directWrites?: boolean | undefined;
  /** The CA certificates and client certificate for `https://` endpoints. */
  readonly tls?: TlsOptions | undefined;
  /** The default timeout of each operation, in milliseconds. Default: 10 seconds. */
  readonly timeoutMs?: number | undefined;
  /**
   * The ID of the only cluster that may serve the client. A call that finds only other clusters fails with
   * `CLUSTER_ID_MISMATCH`. Default: the cluster of most endpoints, when the client is first used.
   */
  readonly clusterId?: string | undefined;
  /** The bearer token to authenticate with, if the cluster has authentication enabled. */
  readonly token?: string | undefined;
  /** Whether the client may read and change the keys under `etcd/`, where quorate-etcd keeps its data. Default: false. */
  readonly allowEtcdKeys?: boolean | undefined;
}

const connectOptionNames: OptionNames<ConnectOptions> = {
  endpoints: true,
  discovery: true,
  directWrites: true,
  tls: true,
  timeoutMs: true,
  clusterId: true,
  token: true,
  allowEtcdKeys: true,
};

/**
 * A client for one cluster. A failed operation rejects with a {@link QuorateError}, whose `outcome` tells whether the
 * operation was applied.
 */
export interface Client {
  /** The URLs currently in use: the configured endpoints at first, and the members' URLs after discovery. */
  readonly endpoints: readonly string[];
  /** Reads a key. Resolves with undefined if the key does not exist. */
  get(key: string, options?: CallOptions): Promise<Entry | undefined>;
  /** Writes a key. The options add a condition, a TTL or lease, and an idempotency key, in any combination. */
  put(key: string, value: string | Uint8Array, options?: PutOptions): Promise<Written & { readonly created: boolean }>;
  /** Deletes a key. `deleted` is 1 if the key existed, otherwise 0. */
  delete(key: string, options?: DeleteOptions): Promise<{ readonly deleted: number }>;
  /**
   * Deletes all keys with a prefix, each on its own. A key that is written meanwhile may remain. If it fails after some
   * were deleted, the outcome is unknown, and the error's metadata `deleted` counts those that are known, if any. Call it
   * again to finish.
   */
  deletePrefix(prefix: string, options?: DeletePrefixOptions): Promise<{ readonly deleted: number }>;
  /**
   * Writes up to 1,024 keys, each on its own, while a lease exists. `quorate import` uses it. After an unknown outcome,
   * revoke the lease and send the entries again with a new one: no earlier copy can then overwrite a later write.
   */
  importPage(entries: readonly ImportEntry[], options?: ImportPageOptions): Promise<ImportedPage>;
  /**
   * Writes a key if it has the expected revision, or is absent as expected. Otherwise rejects with `REVISION_MISMATCH`
   * or `KEY_EXISTS`.
   */
  compareAndSet(
    key: string,
    expected: ExpectedEntry,
    value: string | Uint8Array,
    options?: CallOptions & Life & OnceOptions,
  ): Promise<Written>;
  /**
   * Iterates over keys and their values in key order. The entries show a state that existed at some moment during the
   * listing, unless the option `snapshot` is false.
   */
  list(options?: ListOptions): AsyncIterableIterator<ListedEntry>;
  /**
   * Iterates over the instances of a state machine that have a stored state, in ID order. The definition determines the
   * type of the states.
   */
  list<Machine extends AnyMachine>(
    machine: Machine,
    options?: ListOptions,
  ): AsyncIterableIterator<ListedState<StateOf<Machine>>>;
  /** Iterates over the instances of the named state machine that have a stored state, as untyped JSON. */
  list(machine: string, options?: ListOptions): AsyncIterableIterator<ListedState<Json>>;
  /** Iterates over keys in key order, without their values. */
  listKeys(options?: ListOptions): AsyncIterableIterator<string>;
  /**
   * Reads up to 128 keys atomically. The results are in the order of `keys`, with undefined for a key that does not
   * exist. The values must total at most 1 MiB. Keys that keep changing are locked briefly; if that times out, the call
   * rejects with `OVERLOADED`.
   */
  snapshot(keys: readonly string[], options?: CallOptions): Promise<readonly (Entry | undefined)[]>;
  /** Watches a key, a prefix or state machine instances. Yields the current values, then changes. */
  readonly watch: Watch;
  /** Maintains a local map of a key, a prefix or state machine instances, kept up to date by a watch. */
  readonly follow: Follow;
  /** Returns a handle for the instance `id` of a state machine, typed by the machine's definition. */
  machine<Machine extends AnyMachine>(definition: Machine, id: string): TypedMachine<Machine>;
  /** Returns an untyped handle for the instance `id` of the named state machine. */
  machine(name: string, id: string): UntypedMachine;
  /** Lists the pending alarms (scheduled transitions) of a state machine instance, ordered by due time. */
  alarms(machine: AnyMachine | string, id: string, options?: CallOptions): Promise<readonly PendingAlarm[]>;
  /** Atomically reads the pending alarms, undelivered messages and unfinished effects of a state machine instance. */
  pending(machine: AnyMachine | string, id: string, options?: CallOptions): Promise<PendingWork>;
  /** Lists, retries and discards failed alarms, messages and effects. */
  readonly failures: Failures;
  /** Reports, deploys and reloads the state machine code of the nodes. */
  readonly machines: BundleDeployment;
  /** Inspects and repairs the instances of state machines. */
  readonly instances: Instances;
  /**
   * Starts a worker that runs the effects of a state machine, each at least once. `handlers` add to or replace those of
   * the definition. The worker claims only the effect types that it has a handler for. If the state machine is given by
   * name, the handlers are untyped.
   */
  work<Machine extends AnyMachine>(
    // With overloads, the compiler would report a mistake in a handler as a mismatch of this parameter.
    machine: Machine | string,
    handlers?: Partial<EffectHandlers<Machine>>,
    options?: WorkOptions,
  ): Worker;
  /**
   * Runs a function as an atomic transaction over keys and state machines. If data that the function read changes
   * before the commit, the function runs again. If it throws, or a transition is rejected, nothing is changed.
   */
  transaction<Result>(
    act: (transaction: Transaction) => Result | Promise<Result>,
    options?: CallOptions,
  ): Promise<Result>;
  /**
   * Atomically updates a JSON value. The function receives the current value, or undefined if the key does not exist,
   * and returns the new value. It runs again if a concurrent write changes the key.
   */
  update<Value = JsonObject>(
    key: string,
    act: (old: Value | undefined) => Value | Promise<Value>,
    options?: CallOptions & Life,
  ): Promise<Written & { readonly value: Value }>;
  /**
   * Runs an etcd-style transaction: atomically evaluates the comparisons, then runs either the `then` or the `else`
   * operations.
   */
  txn(request: TxnRequest, options?: CallOptions & OnceOptions): Promise<TxnResponse>;
  /**
   * Waits for a distributed lock, which is granted in request order. Release it with `release()` or `await using`. The
   * protected resource should check the fencing token `lock.fence`, because a paused process can resume after it has
   * lost the lock.
   */
  lock(name: string, options?: LockOptions): Promise<Lock>;
  /** Returns a handle for the leader election with this name. */
  election(name: string): Election;
  /**
   * Creates a lease and renews it automatically until it is ended. Keys written with the lease are deleted when it
   * ends.
   */
  lease(options?: LeaseOptions): Promise<Lease>;
  /** Low-level lease operations, without automatic renewal. */
  readonly leases: Leases;
  /** Manages users, roles and tokens. */
  readonly auth: Auth;
  /** Configures the automatic replacement of voters. */
  readonly autopilot: Autopilot;
  /** Returns the members that the responding node knows. It needs no quorum, so it can lag behind a change. */
  members(options?: CallOptions): Promise<Members>;
  /** Adds the running node at `peerUrl` as a member. Resolves when the membership change is complete. */
  addMember(name: string, peerUrl: string, options?: NewMemberOptions): Promise<Progress>;
  /** Removes a member, or unregisters a standby. Resolves when the membership change is complete. */
  removeMember(name: string, options?: ChangeOptions): Promise<Progress>;
  /** Replaces a member with the running node at `peerUrl`, in a single membership change. */
  replaceMember(oldName: string, newName: string, peerUrl: string, options?: NewMemberOptions): Promise<Progress>;
  /** Changes to an arbitrary member set, in a single membership change. It also fills a wiped member again. */
  reconfigure(members: readonly TargetMember[], options?: ChangeOptions): Promise<Progress>;
  /**
   * Raises the cluster to the newest storage format level. Resolves immediately if it is already there. It cannot be
   * undone; see docs/operations/upgrading.md.
   */
  upgrade(options?: ChangeOptions): Promise<Progress>;
  /** Reports the progress of the current membership change, if any, and the results of the last ones. */
  reconfigurationStatus(options?: CallOptions): Promise<ReconfigurationStatus>;
  /**
   * Yields the members, the running change and the last results, at once and whenever they change. A slow reader skips
   * states. It moves to another node when one fails, and throws if none answers within `timeoutMs`, or when `signal` is
   * aborted or the client is closed.
   */
  watchMembers(options?: CallOptions): AsyncIterable<MembershipState>;
  /** Aborts the membership change in progress. The old member set stays in effect. */
  abortReconfiguration(options?: CallOptions): Promise<Omit<Members, "joint" | "joining">>;
  /** Returns the status of the node at `endpoint`, without retries or failover. */
  status(endpoint: string, options?: StatusOptions): Promise<NodeStatus>;
  /** Runs a `grpc.health.v1` check on the node at `endpoint`, without retries or failover. */
  health(endpoint: string, options?: CallOptions): Promise<Health>;
  /** Returns one node's local copy of a key or state machine instance, without retries or failover. */
  inspect(endpoint: string, subject: Inspectable, options?: InspectOptions): Promise<Inspected>;
  /**
   * Returns diagnostics on one node's disk, resource limits and peers, without retries or failover. Takes up to one
   * second.
   */
  examine(endpoint: string, options?: CallOptions): Promise<Examined>;
  /**
   * Saves a consistent snapshot of all data to a file that a restore reads, as `quorate backup save` does. The file is
   * readable only by its owner, and appears only when it is complete. `timeoutMs` limits the start, and `signal` the whole
   * transfer. If the file cannot be written, it rejects with the system's error, such as `EEXIST`.
   */
  saveBackup(file: string, options?: SaveBackupOptions): Promise<SavedBackup>;
  /** Like {@link saveBackup}, but streams the bytes of the file, for example to an upload. */
  streamBackupFile(options?: CallOptions): Promise<BackupFile>;
  /** Streams the entries of a consistent snapshot of all data, for a program that processes them. */
  backup(options?: CallOptions): Promise<Backup>;
  /** Restores the state and alarms of a state machine instance from a backup entry, bypassing its transitions. */
  putState(entry: Pick<BackupEntry, "key" | "value" | "tag">, options?: PutStateOptions): Promise<Written>;
  /**
   * Closes all connections. Operations in flight reject with `CLIENT_CLOSED`, and their `outcome` tells whether they
   * may have been applied.
   */
  close(): void;
}

/** Creates a client, which connects on first use. Throws a TypeError if an option is invalid. */
export function connect(options: ConnectOptions): Client {
  checkConnectOptions(options);
  const runner = new Runner(
    options.endpoints.map(requireEndpoint),
    options.clusterId,
    checkTimeout(options.timeoutMs),
    {
      ...http2Transport(createCredentials(options.tls, options.token)),
      allowEtcdKeys: parseBooleanOption("allowEtcdKeys", options.allowEtcdKeys, false),
    },
    parseBooleanOption("discovery", options.discovery, true),
    parseBooleanOption("directWrites", options.directWrites, false),
  );
  return createClient(runner);
}

/** Assembles a client. */
export function createClient(runner: Runner, isEmbedded = false): Client {
  const source = new NetworkSource(runner);
  const [kv, cluster] = [new KeyValue(runner), new Cluster(runner)];
  const watch = createWatch(runner, source);
  const locks = new Locks(runner);
  const machine = (definition: AnyMachine | string, id: string, options?: object): UntypedMachine => {
    requireOnly(options, {});
    const name = nameOf(definition);
    return createMachineHandle(runner, name, id, createWaitFor(runner, source, name, id));
  };
  return {
    get endpoints() {
      return runner.pool.urls();
    },
    get: (key, options) => kv.get(key, options),
    put: (key, value, options) => kv.put(key, value, options),
    delete: (key, options) => kv.delete(key, options),
    deletePrefix: (prefix, options) => deletePrefix(runner, prefix, options),
    importPage: (entries, options) => importPage(runner, entries, options),
    compareAndSet: (key, expected, value, options) => kv.compareAndSet(key, expected, value, options),
    list: ((what?: ListOptions, options?: ListOptions) => list(runner, what, options)) as Client["list"],
    listKeys: (options) => listKeys(runner, options),
    snapshot: (keys, options) => readKeysAtomically(runner, keys, options),
    watch,
    follow: createFollow(watch),
    machine,
    alarms: (definition, id, options) => fetchAlarms(runner, nameOf(definition), id, options),
    pending: (definition, id, options) => fetchPendingWork(runner, nameOf(definition), id, options),
    machines: createBundleDeploymentApi(runner, isEmbedded),
    instances: createInstancesApi(runner),
    failures: createFailuresApi(runner),
    work: (definition: AnyMachine | string, handlers?: unknown, options?: WorkOptions) =>
      new PollingWorker(runner, parseWorkSettings(definition, handlers, options)),
    transaction: (act, options) => runTransaction(runner, act, options),
    update: (key, act, options) => update(runner, key, act, options),
    txn: (request, options) => runTxn(runner, request, options),
    lock: (name, options) => locks.acquire(name, options),
    election: (name) => createElection(runner, locks, name),
    lease: (options) => grantRenewedLease(runner, options),
    leases: createLeasesApi(runner),
    auth: createAuthApi(runner),
    autopilot: createAutopilotApi(runner),
    members: (options) => cluster.members(options),
    addMember: (name, peerUrl, options) => cluster.addMember(name, peerUrl, options),
    removeMember: (name, options) => cluster.removeMember(name, options),
    replaceMember: (oldName, newName, peerUrl, options) => cluster.replaceMember(oldName, newName, peerUrl, options),
    reconfigure: (members, options) => cluster.reconfigure(members, options),
    upgrade: (options) => cluster.upgrade(options),
    reconfigurationStatus: (options) => cluster.reconfigurationStatus(options),
    watchMembers: (options) => watchMembership(runner, options),
    abortReconfiguration: (options) => cluster.abortReconfiguration(options),
    status: (endpoint, options) => fetchStatus(runner, endpoint, options),
    health: (endpoint, options) => callNode(runner, "health", endpoint, healthCheck, null, options),
    inspect: (endpoint, subject, options) => inspectRegister(runner, endpoint, subject, options),
    examine: (endpoint, options) => fetchDiagnostics(runner, endpoint, options),
    saveBackup: (file, options) => saveBackup(runner, file, options),
    streamBackupFile: (options) => streamBackupFile(runner, options),
    backup: (options) => startBackup(runner, options),
    putState: (entry, options) => putState(runner, entry, options),
    close: () => runner.close(),
  };
}

function nameOf(machine: AnyMachine | string): string {
  return typeof machine === "string" ? machine : machine.name;
}

function list(runner: Runner, what?: AnyMachine | string | ListOptions, options?: ListOptions) {
  if (typeof what === "string" || (what !== undefined && "transitions" in what))
    return listStates(runner, what, options);
  if (options !== undefined)
    throw invalidArgument("list() takes a single options object: use list(options) or list(machine, options)");
  return listEntries(runner, what);
}

function checkConnectOptions(options: ConnectOptions): void {
  checkOptions(options, connectOptionNames);
  const { endpoints, clusterId } = options ?? {};
  if (!Array.isArray(endpoints) || endpoints.length === 0) {
    throw new TypeError(
      'endpoints must be a non-empty array, for example connect({ endpoints: ["http://127.0.0.1:4270"] })',
    );
  }
  if (clusterId !== undefined && (typeof clusterId !== "string" || !/^[\x21-\x7e]+$/.test(clusterId))) {
    throw new TypeError(
      `clusterId must be a non-empty string of printable ASCII characters without spaces, got ${describeValue(clusterId)}`,
    );
  }
}

function parseBooleanOption(name: string, flag: unknown, byDefault: boolean): boolean {
  if (flag === undefined) return byDefault;
  if (typeof flag === "boolean") return flag;
  throw new TypeError(`${name} must be true or false, got ${typeName(flag)}`);
}

function createCredentials(tls: TlsOptions | undefined, token: string | undefined): ReloadingCredentials {
  if (tls !== undefined && (typeof tls !== "object" || tls === null || Array.isArray(tls))) {
    throw new TypeError(
      `\`tls\` must be an object such as { ca: "ca.pem" }, got ${typeName(tls)}; omit it to use the default CAs of Node.js`,
    );
  }
  checkOptions(tls, { ca: true, cert: true, key: true, insecureSkipVerify: true, serverName: true }, "tls");
  const checked = checkToken(token);
  try {
    return new ReloadingCredentials(tls, checked);
  } catch (error) {
    throw new TypeError(`tls: ${messageOf(error)}`, { cause: error });
  }
}

/** Validates the optional `token` option. Throws a TypeError if it is invalid. */
export function checkToken(token: unknown): string | undefined {
  // The token is sent in a header. It is a secret, so the error must not include it.
  if (token === undefined || (typeof token === "string" && /^[\x21-\x7e]+$/.test(token))) return token;
  throw new TypeError("token must be a non-empty string of printable ASCII characters without spaces");
}

/** Validates the `timeoutMs` option of a client and applies its default. Throws a TypeError if it is invalid. */
export function checkTimeout(timeoutMs: unknown = timeoutMsDefault): number {
  if (isTimeout(timeoutMs)) return timeoutMs;
  throw new TypeError(`${timeoutForm}, got ${describeValue(timeoutMs)}`);
}
