import {
  type Configuration,
  type ConfigurationId,
  type Member,
  type Progress,
  failoverLimits,
  levelOf,
  transactionsLevel,
} from "@quorate/membership";
import type { Register, StoreId } from "@quorate/synod";
import { AcceptorHost } from "./acceptor/acceptor-host.ts";
import { Ballots } from "./acceptor/ballots.ts";
import type { Bounds } from "./operations/bounded-change.ts";
import { SnapshotCoordinator } from "./backup/snapshot-coordinator.ts";
import { WriteBarrier } from "./backup/write-barrier.ts";
import { Reconfigurations } from "./membership/reconfigurations.ts";
import { GarbageCollector } from "./gc/garbage-collector.ts";
import {
  type DurableState,
  adoptedConfiguration,
  blankState,
  identityMeta,
  readDurableState,
  stageOf,
} from "./encoding/durable-state.ts";
import { newId } from "./encoding/ids.ts";
import { Exchange } from "./peers/exchange.ts";
import { Forwarder } from "./forwarding/forwarder.ts";
import { PeerChannelReceiver } from "./forwarding/peer-channel-receiver.ts";
import { PeerChannelSender } from "./forwarding/peer-channel-sender.ts";
import type { Frame, FrameHeader } from "./api/frame.ts";
import { CurrentConfiguration } from "./membership/current-configuration.ts";
import { StartHistory } from "./acceptor/start-history.ts";
import { Outbox } from "./peers/outbox.ts";
import { Peers } from "./peers/peers.ts";
import type { PeerConnection, StoreHead } from "./api/ports.ts";
import { PromiseCache } from "./proposer/promise-cache.ts";
import { Proposer } from "./proposer/proposer.ts";
import { Learner } from "./watch/learner.ts";
import { AcceptPublisher } from "./watch/accept-publisher.ts";
import { Lister } from "./list/lister.ts";
import { createLockedReader } from "./list/locked-reader.ts";
import { SnapshotReads } from "./list/snapshot-reads.ts";
import { startOfLastKeys as lastPartOf } from "./cache/ranges/last-part.ts";
import type { KeyRange } from "./api/listing.ts";
import { Reader } from "./proposer/reader.ts";
import { dispatchFrame } from "./frame-dispatch.ts";
import { ForwardReceiver } from "./forward-receiver.ts";
import { ConfigurationRegister } from "./membership/register.ts";
import { Repair } from "./repair/repair.ts";
import { defaultRepairRate } from "./repair/throttle.ts";
import type { ReplicaOptions } from "./api/replica.ts";
import { subscribeToLocalWrites } from "./watch/local-write-subscription.ts";
import { hasQuorumWithFreeSpace } from "./acceptor/disk-space.ts";
import { Rounds } from "./peers/rounds.ts";
import { WallClocks } from "./peers/wall-clocks.ts";
import { FailoverMonitor } from "./membership/failover-monitor.ts";
import { MembershipMonitor } from "./membership/membership-monitor.ts";
import { RestartCheck } from "./membership/restart-check.ts";
import { checkServing, notReady } from "./serving.ts";
import { Transactions } from "./transactions/transactions.ts";

/** The acceptor, and the components that send requests to other stores. */
interface VotingParts {
  readonly self: StoreId;
  readonly ballots: Ballots;
  readonly startHistory: StartHistory;
  /** Notifies subscribers of a local write to a register. */
  readonly onLocalWrite: (key: string, register: Register | undefined) => void;
  readonly host: AcceptorHost;
  readonly exchange: Exchange;
  readonly peers: Peers;
  readonly wallClocks: WallClocks;
  readonly currentConfiguration: CurrentConfiguration;
  readonly restartCheck: RestartCheck;
}

/** The components that run rounds for clients. */
interface ServingParts {
  readonly bounds: Bounds;
  readonly promises: PromiseCache;
  readonly rounds: Rounds;
  readonly proposer: Proposer;
  readonly forwardReceiver: ForwardReceiver;
  readonly reader: Reader;
  readonly lister: Lister;
  readonly snapshots: SnapshotReads;
  readonly transactions: Transactions;
  readonly learner: Learner;
}

/** All components that run rounds. */
interface DrivingParts extends ServingParts {
  readonly writeBarrier: WriteBarrier;
  readonly snapshotCoordinator: SnapshotCoordinator;
  readonly register: ConfigurationRegister;
  readonly reconfigurations: Reconfigurations;
  readonly membershipMonitor: MembershipMonitor;
  readonly failover: FailoverMonitor;
  readonly collection: GarbageCollector;
  readonly repair: Repair;
  readonly relay: PeerChannelSender;
  readonly relayReceiver: PeerChannelReceiver;
}

/** The wired components of a replica for one store id. They are recreated when the store is reformatted. */
export interface Core extends VotingParts, DrivingParts {
  receive(frame: Frame, from: PeerConnection): void;
  stop(): void;
}

/** The state of a formatted store when it is opened. */
export interface OpenedStore {
  readonly state: DurableState;
  readonly head: StoreHead;
  readonly startHistory: StartHistory;
  /** Whether the store was blank and has just been formatted. */
  readonly isNew: boolean;
}

/**
 * Reads the state of a store, formatting a blank one (R12). The record of this start is durable before any batch number
 * is sent to a peer (R19).
 */
export async function readStore(
  { store, random }: Pick<ReplicaOptions, "store" | "random">,
  head: StoreHead,
): Promise<OpenedStore> {
  const found = readDurableState(head);
  const state = found ?? blankState(newId(random) as StoreId);
  const startHistory = new StartHistory(head, newId(random));
  const meta = found === undefined ? [identityMeta(state.identity), startHistory.meta] : [startHistory.meta];
  const batch = { registers: [], meta, counter: head.counter, registersTotal: head.registers };
  const sequence = await store.write(batch);
  return { state, head: { ...head, sequence }, startHistory, isNew: found === undefined };
}

/** The commands of one forwarded batch may use at most 1/`commandsShare` of a frame. */
const commandsShare = 4;

/** Builds the components. `onFatal` must stop the process, so that nothing is served afterwards (R18). */
export function createCore(options: ReplicaOptions, opened: OpenedStore, onFatal: (error: Error) => void): Core {
  let stopped = false;
  const fatal = (error: Error) => {
    // Errors are expected while the components are being stopped.
    if (!stopped) onFatal(error);
  };
  const voting = createVotingParts(options, opened, fatal, () => driving);
  const driving: DrivingParts = createDrivingParts(options, voting, { isNew: opened.isNew, onFatal: fatal });
  const { host, outbox, ...parts } = voting;
  // This object is built once, to avoid an allocation per frame.
  const receiving = { host, outbox, ...parts, ...driving, clock: options.clock, onFatal: fatal };
  return {
    host,
    ...parts,
    ...driving,
    receive: (frame, link) => dispatchFrame(receiving, frame, link),
    stop: () => {
      stopped = true;
      voting.restartCheck.stop();
      driving.learner.stop(notReady("this node is stopping"));
      driving.collection.stop();
      driving.repair.stop();
      driving.membershipMonitor.stop();
      driving.failover.stop();
      driving.writeBarrier.stop();
      driving.relay.stop();
      driving.transactions.stop();
      driving.reconfigurations.stop();
      // Reject the operations before ending their rounds, so that none of them is retried.
      driving.proposer.stop();
      driving.rounds.stop();
      host.stop();
    },
  };
}

/** Builds the acceptor, the exchange with other stores, and the active configuration. */
function createVotingParts(
  options: ReplicaOptions,
  { state, head, startHistory, isNew }: OpenedStore,
  onFatal: (error: Error) => void,
  driving: () => DrivingParts,
): VotingParts & { readonly outbox: Outbox } {
  const { clock, limits, observe, store } = options;
  const declared = { node: options.node, role: options.role, neverJoins: options.neverJoins };
  const self = state.identity.store;
  // Every start uses a new process id, so that no ballot of an earlier process can be generated again (R1).
  const ballots = new Ballots(startHistory.process, head.counter, observe);
  const onLocalWrite = subscribeToLocalWrites(options.attention, ballots.proposer);
  const publisher = new AcceptPublisher({ clock, durable: () => host.durable });
  const host: AcceptorHost = new AcceptorHost({
    ...limits,
    ...declared,
    store,
    head,
    state,
    ballots,
    startHistory,
    clock,
    observe,
    onAdopted: (link) => {
      observe({ kind: "adopted", epoch: link.configuration.epoch, joint: link.configuration.kind === "joint" });
      publisher.dropSubscriptions();
      currentConfiguration.advance(link);
      restartCheck.startChecking(link.configuration, currentConfiguration.context());
      const stage = stageOf(host.state);
      if (stage.kind === "retired") observe({ kind: "retired", reason: stage.removed ? "removed" : "aborted" });
    },
    onFatal,
    mayVote: (configuration) => restartCheck.mayVoteIn(configuration),
    onWritten: (key, register) => {
      onLocalWrite(key, register);
      const { promises, collection, transactions } = driving();
      if (register !== undefined) promises.onLocalPromise(key, register.promised);
      collection.onWritten(key, register);
      transactions.onWritten(key, register);
      publisher.written(key, register);
    },
    onProposed: (key, ballot, value) => driving().learner.onProposed(key, ballot, value),
    onFollow: (body, from, answer) => publisher.subscribe(body, from, answer),
    replicationLag: () => driving().repair.standing,
    mayBegin: () => currentConfiguration.gate?.isOpen ?? true,
    onAnnounce: ({ progress }) => driving().membershipMonitor.recordHeartbeat(progress),
  });
  const { outbox, peers, exchange, wallClocks } = createExchange(
    options,
    { self, ballots, host },
    () => currentConfiguration.configuration,
    () => driving().failover.isLeaving,
  );
  const currentConfiguration: CurrentConfiguration = new CurrentConfiguration({
    host,
    exchange,
    clock,
    frameBytesMax: limits.frameBytesMax,
  });
  const restartCheck: RestartCheck = new RestartCheck({
    self,
    isNew,
    currentConfiguration: () => adoptedConfiguration(host.state),
    exchange,
    clock,
    roundMs: limits.roundMs,
    onAllResponded: () => startHistory.markConfirmed(),
  });
  if (currentConfiguration.configuration !== undefined)
    restartCheck.startChecking(currentConfiguration.configuration, currentConfiguration.context());
  return {
    self,
    ballots,
    startHistory,
    onLocalWrite,
    host,
    outbox,
    exchange,
    peers,
    wallClocks,
    currentConfiguration,
    restartCheck,
  };
}

/** Builds the components that assemble and route outgoing frames. */
function createExchange(
  { clock, transport, limits, observe, node }: ReplicaOptions,
  { self, ballots, host }: Pick<VotingParts, "self" | "ballots" | "host">,
  configuration: () => Configuration | undefined,
  isLeaving: () => boolean,
): Pick<VotingParts, "exchange" | "peers" | "wallClocks"> & { readonly outbox: Outbox } {
  const from = { node, store: self, process: ballots.proposer };
  const completeHeader = (header: FrameHeader): Omit<Frame, "messages"> => {
    const seen = header.to === "" ? [] : host.sightingsOf(header.to);
    const base = { ...header, from, durable: host.durableBatchFor(header.to), seen };
    const leaving = isLeaving() ? { ...base, isLeaving: true as const } : base;
    const full = host.isFull ? { ...leaving, isFull: true as const } : leaving;
    const { wallMs, agreedMs } = wallClocks.timeFieldsFor(header.to);
    if (wallMs === undefined) return full;
    return agreedMs === undefined ? { ...full, wallMs } : { ...full, wallMs, agreedMs };
  };
  const outbox = new Outbox({ clock, bytesMax: limits.frameBytesMax, observe, completeHeader });
  const peers = new Peers(self);
  const wallClocks = new WallClocks(self, clock, configuration);
  const exchange = new Exchange({
    self,
    process: ballots.proposer,
    transport,
    outbox,
    clock,
    onAnyResponse: (store, attempt, askedAtMs) => peers.recordResponse(store, attempt, askedAtMs),
    sendToSelf: (header, body, answer) => host.submit(header, body, node, answer),
  });
  return { outbox, peers, exchange, wallClocks };
}

/** Builds the components that run rounds on data and on the configuration. */
function createDrivingParts(
  options: ReplicaOptions,
  voting: VotingParts,
  { isNew, onFatal }: { readonly isNew: boolean; readonly onFatal: (error: Error) => void },
): DrivingParts {
  const { clock, random, limits, observe, failpoint } = options;
  const { self, host, ballots, exchange, currentConfiguration, peers } = voting;
  const serving = createServingParts(options, voting);
  const { rounds, proposer } = serving;
  const register = new ConfigurationRegister({ currentConfiguration, rounds, ballots });
  const narrate = (detail: string) => observe({ kind: "change", detail });
  const newConfigurationId = () => newId(random) as ConfigurationId;
  const shared = { self, currentConfiguration, register, clock, narrate, onFatal };
  const reconfigurations = new Reconfigurations({
    ...shared,
    refreshConfiguration: () => membershipMonitor.refreshConfiguration(),
    isFull: (store) => (store === self ? host.isFull : peers.isFull(store)),
    exchange,
    proposer,
    limits: limits.change,
    newId: newConfigurationId,
    failpoint,
  });
  const { roundMs } = limits;
  const gating = { ...shared, exchange, random, roundMs, newId: newConfigurationId };
  const writeBarrier = new WriteBarrier({ ...gating, phaseMs: () => rounds.phaseMs });
  const snapshotCoordinator = new SnapshotCoordinator({ ...gating, failpoint, registers: () => host.registers });
  const membershipMonitor: MembershipMonitor = new MembershipMonitor({
    ...shared,
    reconfigurations,
    random,
    watchMs: limits.watchMs,
  });
  const failover = new FailoverMonitor({
    ...gating,
    reconfigurations,
    peers,
    isFull: () => host.isFull,
    limits: limits.failover ?? failoverLimits(roundMs),
  });
  const background = { self, host, currentConfiguration, proposer, clock, store: options.store, onFatal };
  const { onLocalWrite } = voting;
  const onFound = (key: string, register: Register) => {
    onLocalWrite(key, register);
    serving.transactions.onScanned(key, register);
  };
  const collection = new GarbageCollector({ ...background, rounds, ballots, limits, onFound });
  const { repair: rate = defaultRepairRate, pageBytesMax } = limits;
  const supportsDigests = ({ store }: Member) => peers.supports(store, "compare");
  const repair = new Repair({
    ...background,
    isNew,
    exchange,
    supportsDigests,
    rate,
    pageBytesMax,
    roundMs,
    failpoint,
  });
  const relaying = createPeerChannel(options, voting, serving);
  return {
    ...serving,
    ...relaying,
    register,
    reconfigurations,
    writeBarrier,
    snapshotCoordinator,
    membershipMonitor,
    failover,
    collection,
    repair,
  };
}

/** Builds both ends of the channel to the transaction coordinator. */
function createPeerChannel(
  { clock, onRelay }: ReplicaOptions,
  { self, host, ballots, exchange, currentConfiguration, peers }: VotingParts,
  { transactions, rounds }: ServingParts,
): Pick<DrivingParts, "relay" | "relayReceiver"> {
  const process = ballots.proposer;
  const isContended = (key: string, sinceMs: number) => transactions.isContended(key, sinceMs);
  const promisedOf = (key: string) => host.promisedOf(key);
  const phaseMs = () => rounds.latencyMs;
  return {
    relay: new PeerChannelSender({
      self,
      exchange,
      currentConfiguration,
      peers,
      clock,
      isContended,
      promisedOf,
      phaseMs,
    }),
    relayReceiver: new PeerChannelReceiver({ process, currentConfiguration, clock, handler: onRelay }),
  };
}

/** Builds the components that run rounds for the clients of this node and of other nodes. */
function createServingParts(options: ReplicaOptions, voting: VotingParts): ServingParts {
  const { clock, random, limits, observe, commands, failpoint, delays } = options;
  const { self, host, ballots, exchange, currentConfiguration, peers } = voting;
  const rounds = new Rounds({ exchange, ballots, clock, roundMs: limits.roundMs, delays });
  currentConfiguration.onAdopted(({ configuration }) => rounds.supersede(configuration.id));
  const promises = new PromiseCache(limits.cachedPromisesBytesMax, ballots);
  const forwarder = new Forwarder({
    self: { store: self, process: ballots.proposer },
    exchange,
    currentConfiguration,
    peers,
    isEnabled: commands !== undefined,
    promisedOf: (key) => host.promisedOf(key),
    clock,
    batchBytesMax: limits.frameBytesMax / commandsShare,
  });
  const isFull = (store: StoreId, sinceMs?: number) => (store === self ? host.isFull : peers.isFull(store, sinceMs));
  // A store that has sent nothing recently may have disk space again.
  const lacksSpace = () => {
    const sinceMs = clock.now() - 2 * limits.roundMs;
    return !hasQuorumWithFreeSpace(currentConfiguration.dataQuorumContext(), (store) => isFull(store, sinceMs));
  };
  const driven = { host, currentConfiguration, rounds, ballots, promises, forwarder, lacksSpace, delays };
  const onLostBallot = (key: string) => transactions.onLostBallot(key);
  const proposer = new Proposer({ ...driven, onLostBallot, clock, random, observe, limits });
  const { payloadBytesMax, payloadBytesMaxOf, keyBytesMax } = limits;
  const isSpaceLow = () => host.isFull || peers.isAnyFull;
  const hasSpace = () => !isSpaceLow() || hasQuorumWithFreeSpace(currentConfiguration.dataQuorumContext(), isFull);
  const mayTag = () =>
    currentConfiguration.configuration === undefined ||
    levelOf(currentConfiguration.configuration) >= transactionsLevel;
  const bounds = { payloadBytesMax, payloadBytesMaxOf, hasSpace, mayTag };
  const phaseMs = () => rounds.phaseMs;
  const receiving = {
    self,
    host,
    currentConfiguration,
    ballots,
    proposer,
    commands,
    keyBytesMax,
    bounds,
    clock,
    phaseMs,
  };
  const forwardReceiver = new ForwardReceiver({ ...receiving, decisionOn: (key) => transactions.decisionOn(key) });
  const pendingMax = limits.pendingOperationsMax;
  const transactions: Transactions = new Transactions({
    read: (key, deadline, behind) => reader.read(key, deadline, undefined, behind),
    proposer,
    currentConfiguration,
    clock,
    random,
    bounds,
    delays,
    failpoint,
    cachedRegisterOf: (key) => host.cachedRegisterOf(key),
    registerOf: (key) => host.registerOf(key),
    isMember: () => stageOf(host.state).kind === "member" && currentConfiguration.role === "voter",
    phaseMs,
    latencyMs: () => rounds.latencyMs,
    process: ballots.proposer,
    frameBytesMax: limits.frameBytesMax,
  });
  const waitForUnlock: Transactions["waitForUnlock"] = (key, hold, deadline) =>
    transactions.waitForUnlock(key, hold, deadline);
  const reader = new Reader({
    host,
    currentConfiguration,
    rounds,
    proposer,
    clock,
    observe,
    pendingMax,
    isSpaceLow,
    waitForUnlock,
  });
  const findTailStart = (range: KeyRange, entriesMax: number) =>
    lastPartOf(options.store, range, { entriesMax, bytesMax: limits.pageBytesMax });
  const lister = new Lister({
    self,
    exchange,
    currentConfiguration,
    reader,
    clock,
    roundMs: limits.roundMs,
    estimateTailStart: findTailStart,
  });
  const { deletions } = host;
  const readLocked = createLockedReader({ transactions, reader });
  const snapshots = new SnapshotReads({
    lister,
    deletions,
    currentConfiguration,
    readLocked,
    process: ballots.proposer,
    clock,
  });
  const asking = { exchange, peers, currentConfiguration, rounds, ballots, host, clock };
  const mayServe = () => checkServing({ host, currentConfiguration });
  const learner = new Learner({
    ...asking,
    process: ballots.proposer,
    waitForUnlock,
    proposer,
    lister,
    checkServing: mayServe,
  });
  return { bounds, promises, rounds, proposer, forwardReceiver, reader, lister, snapshots, transactions, learner };
}

/**
 * Returns the progress of the running membership change, whether this node coordinates it or another node announced it.
 */
export function currentProgress({
  reconfigurations,
  membershipMonitor,
  currentConfiguration,
}: Core): Progress | undefined {
  const { progress } = membershipMonitor;
  const { configuration } = currentConfiguration;
  // Progress that was announced for another epoch does not belong to this change.
  const announced = configuration?.kind === "joint" && progress?.epoch === configuration.epoch ? progress : undefined;
  return reconfigurations.progress ?? announced;
}
