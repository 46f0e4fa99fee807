import type { Current, IndexItem } from "@quorate/replica";
import type { ClusterServices } from "../cluster/create-cluster.ts";
import { system } from "../store/auth/caller.ts";
import { type AuthContext, withCaller } from "../store/auth/context.ts";
import { clusterTime } from "../store/base/cluster-time.ts";
import { type CommandHandlers, peerProtocol } from "../store/base/commands.ts";
import { type Logger, localIndex, phaseLatencyMs } from "../store/base/context.ts";
import { machinePrefix } from "../store/base/instance-register.ts";
import { type Layer, type LayerIndexer, type LocalNode, startupEntry } from "../store/base/layer.ts";
import type { StoreServices } from "../store/create-store.ts";
import { isTrackedInMemory } from "../store/leases/content.ts";
import { rankOf } from "../store/leases/lease.ts";
import { ttlEntries } from "../store/leases/ttl-expiry.ts";
import { AlarmScheduler, alarmEntries } from "./alarms/alarm-scheduler.ts";
import { fireAlarm } from "./alarms/fire.ts";
import { DeploymentFollower, type DeploymentOptions } from "./deployment/follower.ts";
import { deploymentsRegister } from "./deployment/store.ts";
import { announceEffects, serveAnnouncement } from "./effects/announcements.ts";
import type { EffectContext } from "./effects/context.ts";
import { effectEntries, effectQueues } from "./effects/effect-entries.ts";
import { EffectIndex, type EffectTasks } from "./effects/effect-index.ts";
import { limiterCommands } from "./effects/limiter.ts";
import { logReplacements } from "./effects/samples.ts";
import { expireAttempts } from "./effects/results.ts";
import { failurePrefix } from "./failures/content.ts";
import { FailureIndex, failureEntries } from "./failures/failure-index.ts";
import { OrphanCollector } from "./failures/orphans.ts";
import { deleteStateCommands } from "./instances/delete-state.ts";
import { MessageDispatcher } from "./messages/dispatcher.ts";
import { messageEntries } from "./messages/route-loader.ts";
import { ClockRecovery } from "./repair/clock-recovery.ts";
import { conditionEntries } from "./repair/condition-index.ts";
import { transitionCommands } from "./transitions/commands.ts";
import type { MachineContext } from "./transitions/context.ts";
import { CrashLog } from "./transitions/crash-log.ts";
import { FailureLog } from "./transitions/failure-log.ts";
import { finalResultCountdown } from "./transitions/final-result.ts";
import type { Machines, TransitionHost } from "./transitions/hosted-machine.ts";
import { remainingRolloutMs } from "./transitions/internal-call.ts";
import type { MachineCode, MachineSource } from "./transitions/machine-code.ts";
import { parseTag, unlessStateless, withHistory } from "./transitions/tag.ts";
import { WorkCounters } from "./transitions/work-counters.ts";

/** The settings of the actors. */
export interface ActorOptions {
  /** The state machines that this node runs. Default: none. */
  readonly machines?: Machines;
  /** Supplies the code that replaces `machines` in a reload. If it is omitted, the code is fixed. */
  readonly machineSource?: MachineSource | undefined;
  /** Lets the node run code that is stored in the cluster. Default: it refuses to. */
  readonly deployment?: DeploymentOptions;
  /** Set if no other node can have different machine code, so that nothing waits for a rollout. */
  readonly isSoleCode?: boolean | undefined;
  /** Whether machines without the option `history` keep one. Default: false. */
  readonly recordsHistory?: boolean | undefined;
  /** The log of failed transitions. Pass it if the machine runner reports to the same log. */
  readonly failureLog?: FailureLog;
}

type SharedServices =
  "machines" | "code" | "isSoleCode" | "recordsHistory" | "failureLog" | "crashLog" | "workCounters";

/** The services that run state machines and their pending work. */
export interface ActorServices extends Pick<MachineContext, SharedServices> {
  readonly deployment: DeploymentFollower;
  readonly alarms: AlarmScheduler;
  readonly messages: MessageDispatcher;
  readonly effects: EffectIndex;
  readonly failureIndex: FailureIndex;

  readonly clockRecovery: ClockRecovery;
  readonly orphans: OrphanCollector;
}

type ActorContext = StoreServices & ClusterServices & ActorServices;

/** The highest layer of a node. */
export type ActorLayer = Layer<ActorServices, ActorContext>;

/** Assembles the actors: instances of state machines, their alarms, messages and effects, and deployments. */
export function createActors(
  { base, attached }: LocalNode,
  below: StoreServices & ClusterServices,
  options: ActorOptions,
  code: MachineCode,
): ActorLayer {
  const { clock, random, log } = base;
  const { access, leaseExpiry, valueBytesMax, role, relay } = below;
  const { isSoleCode, recordsHistory } = options;
  const { machines } = code;
  const workCounters = new WorkCounters();
  const deployment = new DeploymentFollower({ ...base, code, role, relay, access }, options.deployment);
  const core = {
    machines,
    code,
    isSoleCode,
    recordsHistory,
    deployment,
    alarms: new AlarmScheduler(clock),
    messages: new MessageDispatcher(clock),
    effects: new EffectIndex({ clock, random, machines, workCounters, leaseExpiry }),
    failureIndex: new FailureIndex(() => attached()?.index),
    failureLog: options.failureLog ?? new FailureLog(clock, log),
    crashLog: new CrashLog(),
    workCounters,
  };
  const context = withCaller({ ...below, ...core }, system);
  const clockRecovery = new ClockRecovery(context, () => rankOf(context, "") !== undefined);
  const orphans = new OrphanCollector(context, (register) => rankOf(context, register));
  const services: ActorServices = { ...core, clockRecovery, orphans };
  const { alarms, messages, effects } = services;
  return {
    services,
    commands: actorCommands(machines, { ...base, machines, recordsHistory, valueBytesMax }),
    peerHandlers: {
      [peerProtocol.announcement]: (node, request) => serveAnnouncement(withCaller(node, system), request),
      [peerProtocol.handover]: (_, request) => messages.serve(request),
      [peerProtocol.inquiry]: (_, request) => messages.serve(request),
    },
    indexer: actorIndexer,
    tracks: (key) => key === deploymentsRegister,
    stored(key, current, isOwn) {
      if (key === deploymentsRegister) deployment.stored();
      else if (key.startsWith(machinePrefix)) notifyOfInstance(services, log, key, current, isOwn);
      else if (isTrackedInMemory(key)) effects.storedLease(key, current);
    },
    start: (node) => startSchedulers(withCaller(node, system)),
    stop() {
      for (const service of [deployment, code, alarms, messages, effects, clockRecovery, orphans]) service.stop();
    },
  };
}

/** The commands on instances and limiters that other nodes forward. */
export function actorCommands(machines: Machines, host?: TransitionHost): CommandHandlers {
  return { ...limiterCommands, ...deleteStateCommands, ...transitionCommands(machines, host) };
}

function notifyOfInstance(
  { messages, effects, clockRecovery, orphans }: ActorServices,
  log: Logger,
  key: string,
  current: Current | undefined,
  isOwn: boolean,
): void {
  try {
    messages.stored(key, current, isOwn);
    effects.stored(key, current, isOwn);
    clockRecovery.stored(key, current);
    if (unlessStateless(current) === undefined) orphans.onDeleted(key);
  } catch (error) {
    // Stored metadata may be malformed. Throwing would stop every voter, at every start.
    log.error({ err: error, register: key }, "ignored the pending work of an instance with malformed metadata");
  }
}

/** Starts the schedulers that fire alarms, deliver messages and time out effects while this node is a member. */
function startSchedulers(node: ActorContext & AuthContext): void {
  node.code.onActivated = () => resumeAfterReload(node);
  node.messages.begin(node, () => rankOf(node, "messages"));
  node.effects.begin(createEffectTasks(node));
  node.clockRecovery.start();
  node.orphans.start();
  node.alarms.begin({
    index: localIndex(node),
    // Without code, as just after a start, the node could only postpone the overdue alarms, which loses their order.
    rankOf: (register) => (node.machines.size === 0 ? undefined : rankOf(node, register)),
    time: () => node.replica().time(),
    phaseMs: () => phaseLatencyMs(node),
    hasSeveralMachines: () => node.machines.size > 1,
    load: (register) => node.gate.sizes.load(register),
    fire: (register, alarm, bytes) => {
      // A wrong time must be noticed however briefly it lasts.
      node.clockRecovery.sample();
      const firing = node.gate.runMeasured("machines", bytes, undefined, () => fireAlarm(node, register, alarm));
      return node.taskErrors.observe("fire an alarm", firing, { register });
    },
  });
}

/** Announces the new machines, and retries the work that was waiting for them instead of leaving it to its timers. */
function resumeAfterReload(node: ActorContext): () => void {
  const { alarms, messages, effects, clock, requestTimeoutMs } = node;
  node.failureLog.reset();
  if (node.role.current === "standby") node.relay.registration.update();
  const retry = (): void => {
    if (!node.health.stopped) for (const work of [alarms, messages, effects]) work.retryNow();
  };
  retry();
  // An attempt that is still running with the previous code may yet be postponed.
  const timers = [requestTimeoutMs / 10, requestTimeoutMs].map((delayMs) => clock.after(delayMs, retry));
  return () => {
    for (const cancel of timers) cancel();
  };
}

/** The background work that a node does for its pending effects. */
function createEffectTasks(node: EffectContext): EffectTasks {
  const { taskErrors: errors } = node;
  return {
    index: localIndex(node),
    rankOf: (register) => rankOf(node, register),
    phaseMs: () => phaseLatencyMs(node),
    time: () => clusterTime(node),
    rolloutLeftMs: (at) => remainingRolloutMs(node, at),
    expire: (register) =>
      node.gate.run("machines", [register], undefined, () =>
        errors.observe("time out an effect", expireAttempts(node, register), { register }),
      ),
    onError: (error) => errors.report("check the backlog of effects", error),
    announce: (effects) => announceEffects(node, effects),
    onWritten: (register, effects) => logReplacements(node, register, effects),
  };
}

/** Indexes the pending work of instances, the failures, and the list of deployments. Pure. */
export const actorIndexer: LayerIndexer = {
  selects: (key, isTagged) =>
    (isTagged && key.startsWith(machinePrefix)) || key.startsWith(failurePrefix) || key === deploymentsRegister,
  itemsOf(key, current) {
    if (key.startsWith(machinePrefix)) return instanceEntries(key, current);
    if (key.startsWith(failurePrefix)) return failureEntries(key, current);
    return key === deploymentsRegister ? [startupEntry] : undefined;
  },
  startupQueues: [effectQueues.running],
};

function instanceEntries(register: string, current: Current): readonly IndexItem[] {
  const tag = parseTag(withHistory(current.tag, undefined));
  return [
    ...alarmEntries(tag),
    ...conditionEntries(tag),
    ...ttlEntries(finalResultCountdown(current, tag)),
    ...messageEntries(tag),
    ...effectEntries(register, tag),
  ];
}
