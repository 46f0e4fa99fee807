import { setTimeout as sleep } from "node:timers/promises";
import { type AcceptorStore, type Failpoint, type Replica, type ReplicaEvent, openReplica } from "@quorate/replica";
import { StoreError, openLevelStore } from "@quorate/store-level";
import { systemRandom } from "@quorate/transport-grpc/system";
import { messageOf } from "@quorate/primitives";
import { ExitCode } from "../base/exit-code.ts";
import { persistLeaseAges } from "./lease-age-file.ts";
import { createNameResolver } from "../telemetry/slow-log.ts";
import { combineHooks } from "../telemetry/tracing.ts";
import { logDiskSpace, logEvent } from "../telemetry/event-log.ts";
import { initialAddress, addressOfMember } from "./joining/address.ts";
import { requireRestored, restoreIfRequested } from "./joining/restore.ts";
import { type Founding, explainClaim, findOtherCluster } from "./joining/second-cluster.ts";
import type { NodeComponents } from "./compose.ts";
import { prepareCustomDirectory, requireRecordedStore } from "./custom-store.ts";
import { levelStoreOptions, replicaLimits } from "./settings/limits.ts";
import type { StartOptions } from "./settings/options.ts";
import { StartRefusal } from "../base/start-refusal.ts";
import { firstLineOf } from "../base/text.ts";
import { damageFile, type Damage, standbyFile } from "./metadata-files.ts";
import {
  Irreplaceable,
  isCorruptionError,
  recordDamage,
  recordMembership,
  resumeRecovery,
} from "./recovery/recovery.ts";
import { awaitQuorumOfOthers } from "./joining/await-quorum.ts";
import { rejectCopiedDirectory } from "./joining/wrong-directory.ts";
import { describeHealedRecords } from "../base/healed-records.ts";
import type { Logger } from "../base/log.ts";

/** How often a node with a full disk retries. */
const fullDiskRetryMs = 1_000;

export interface OpenStoreOptions {
  /** The options, with the ports that were actually bound. */
  readonly options: StartOptions;
  readonly failpoint: Failpoint;
  /** How a node with a blank store checks for an existing cluster before it creates one (R56). */
  readonly founding: Founding;
}

export interface OpenedStore {
  readonly replica: Replica;
  /** The given options, with the bootstrap mode `replacement` if the store was damaged. */
  readonly options: StartOptions;
  /** Whether this process has restored a backup into the store. */
  readonly isRestored?: boolean;
}

/**
 * Opens the replica on its store. A damaged store is moved aside, and a new one is opened to replace it in the cluster
 * (R29). Throws a {@link StartRefusal} if neither is possible.
 */
export async function openStore(parts: NodeComponents, requested: OpenStoreOptions): Promise<OpenedStore> {
  const options = await applyStandbyRegistration(requested.options, parts.node.log);
  const given = { ...requested, options };
  const { dataDirectory } = options;
  const { log } = parts.node;
  try {
    if (options.createStore !== undefined) return await openCustomStore(parts, given);
    const damage = await resumeRecoveryWithQuorum(parts, options);
    if (damage !== undefined) return await openReplacement(parts, given, damage);
    try {
      const isRestored = await restore(parts, given);
      return { replica: await openWhenSpaceIsFree(parts, given), options, isRestored };
    } catch (error) {
      if (!isCorruptionError(error)) throw error;
      log.error({ reason: reasonOf(error), err: error }, "the store is damaged");
      await recordDamage(dataDirectory, firstLineOf(error)).catch((why: unknown) => throwIrreplaceable(error, why));
    }
    const found = await resumeRecoveryWithQuorum(parts, options);
    if (found === undefined)
      throw new Error(
        "cannot replace the damaged store: the recovery's progress file, quorate-damage.json, disappeared from the data directory",
      );
    return await openReplacement(parts, given, found);
  } catch (error) {
    if (!(error instanceof StoreError)) throw explainClaim(error, options);
    throw new StartRefusal(ExitCode.error, error.code, error.message, { cause: error });
  }
}

/** The node cannot move a custom store aside, so it does not replace a damaged one. */
async function openCustomStore(parts: NodeComponents, given: OpenStoreOptions): Promise<OpenedStore> {
  await prepareCustomDirectory(given.options.dataDirectory);
  const isRestored = await restore(parts, given);
  return { replica: await openReplicaOnStore(parts, given), options: given.options, isRestored };
}

function restore({ node, transport }: NodeComponents, given: OpenStoreOptions): Promise<boolean> {
  const { options, founding } = given;
  const listener = { node: options.name, address: initialAddress(options), clock: node.clock, random: systemRandom };
  return restoreIfRequested({
    ...given,
    log: node.log,
    findOtherCluster: () => findOtherCluster({ ...listener, ...founding, transport }),
  });
}

/** The data directory of a standby ignores the bootstrap flags, like that of a member. */
async function applyStandbyRegistration(options: StartOptions, log: Logger): Promise<StartOptions> {
  const registration = await standbyFile.read(options.dataDirectory);
  if (registration === undefined) return options;
  const { bootstrapMode: given, role, dataDirectory } = options;
  if (role !== "standby") {
    log.warn(
      `${dataDirectory} belongs to a standby, so the node starts as one; \`quorate member add\` makes it a voter`,
    );
  }
  const urls = [...new Set([...registration.seeds, ...(given.kind === "join" ? given.urls : [])])];
  const bootstrapMode = { kind: "registered", cluster: registration.cluster, urls } as const;
  return { ...options, bootstrapMode, advertiseUrl: addressOfMember(options, registration.url) };
}

async function resumeRecoveryWithQuorum(parts: NodeComponents, options: StartOptions): Promise<Damage | undefined> {
  // A replacement is never the result of a restore, and the quorum that it waits for may be what the restore is for.
  if ((await damageFile.read(options.dataDirectory)) !== undefined) await requireRestored(options, undefined);
  await awaitQuorumOfOthers(options, parts.node, parts.caller);
  return await resumeRecovery(options.dataDirectory);
}

async function openReplacement(parts: NodeComponents, given: OpenStoreOptions, damage: Damage): Promise<OpenedStore> {
  const { lost, folder, reason } = damage;
  const { dataDirectory } = given.options;
  const bootstrapMode = { kind: "replacement", lost } as const;
  const options = { ...given.options, bootstrapMode, advertiseUrl: addressOfMember(given.options, lost.address) };
  parts.node.log.warn(
    { lostStoreId: lost.stores[0], reason },
    `moved the damaged store to ${dataDirectory}/${folder}; a new store will copy the data from the other members`,
  );
  return { replica: await openWhenSpaceIsFree(parts, { ...given, options }), options };
}

/** Opening a store writes to it, so on a full disk the node retries until there is space. */
async function openWhenSpaceIsFree(parts: NodeComponents, given: OpenStoreOptions): Promise<Replica> {
  const { exits, node } = parts;
  for (let isLogged = false; ; isLogged = true) {
    try {
      return await openReplicaOnStore(parts, given);
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      if (!isLogged)
        node.log.error(`the disk of ${given.options.dataDirectory} is full; the node will start when space is freed`);
    }
    await sleep(fullDiskRetryMs);
    exits.stopping.throwIfAborted();
  }
}

async function openReplicaOnStore(parts: NodeComponents, given: OpenStoreOptions): Promise<Replica> {
  const { metrics, slow, exits, transport, node } = parts;
  const { options, failpoint } = given;
  const { clock, log, leaseExpiry } = node;
  const { dataDirectory, name } = options;
  const saveMemberFile = createMemberFileWriter(options, () => opening, log);
  const onReplicaEvent = (event: ReplicaEvent): void => {
    metrics.observe(event);
    if (event.kind === "batch-synced") slow.recordSync(event.durationMs);
    logEvent(event, log);
    if (event.kind === "adopted" || event.kind === "retired") {
      void saveMemberFile();
      // The replica reports these events before its status shows them.
      queueMicrotask(() => node.role.refresh());
    }
    if (event.kind === "adopted") parts.peerSecurity.refresh();
    if (event.kind !== "fatal") return;
    const { error } = event;
    if (isDiskFull(error)) {
      log.error({ err: error }, "the disk is full; restarting to reopen the store");
      return exits.restart(store, error);
    }
    if (!isCorruptionError(error) || options.createStore !== undefined) return exits.fail(explainClaim(error, options));
    log.error({ reason: reasonOf(error), err: error }, "the store is damaged; the node has stopped serving from it");
    const recorded = blankStoreIdentity(opening).then((blank) =>
      recordDamage(dataDirectory, firstLineOf(error), blank),
    );
    recorded.then(
      () => exits.restart(store, error),
      (why: unknown) => {
        log.error(`cannot replace the damaged store: ${messageOf(why)}`);
        exits.fail(error);
      },
    );
  };
  await persistLeaseAges(dataDirectory, leaseExpiry.ages, log);
  const store = createStore(options, log, (error) => onReplicaEvent({ kind: "fatal", error }));
  const opening = openReplica({
    node: name,
    address: initialAddress(options),
    role: options.role === "witness" ? options.role : undefined,
    // A member whose store is being replaced must be able to join again.
    neverJoins: options.neverPromote === true && options.bootstrapMode.kind !== "replacement",
    store,
    transport,
    clock,
    random: systemRandom,
    limits: replicaLimits(options),
    observe: onReplicaEvent,
    failpoint,
    ...given.founding,
    ...node.replicaOptions,
    delays: combineHooks(
      slow.delays,
      node.tracing?.delays((store) => createNameResolver(node.replica().status(), name)(store)),
    ),
    async beforeVoting(member) {
      if (options.createStore !== undefined) await requireRecordedStore(dataDirectory, member?.store);
      await rejectCopiedDirectory(options, parts.caller.encryptionFor);
    },
  });
  const replica = await opening;
  const memberFileSaved = saveMemberFile();
  // A removed node exits immediately, so wait until the file that records the removal is written.
  if (replica.status().stage.kind === "retired") await memberFileSaved;
  return replica;
}

function createStore(options: StartOptions, log: Logger, onFailure: (error: Error) => void): AcceptorStore {
  if (options.createStore !== undefined) return options.createStore();
  return openLevelStore({
    ...levelStoreOptions(options),
    onFailure,
    onRoom: (room) => logDiskSpace(room, log),
    onHealed: (records) => log.warn({ records }, describeHealedRecords(records)),
  });
}

/** Returns a function that records the replica's membership next to its store, one write at a time. It never rejects. */
function createMemberFileWriter(
  { name, dataDirectory }: StartOptions,
  opening: () => Promise<Replica>,
  log: Logger,
): () => Promise<void> {
  let saved: Promise<void> = Promise.resolve();
  return () =>
    (saved = saved
      .then(async () => recordMembership(name, dataDirectory, (await opening()).status()))
      .catch((error: unknown) =>
        log.warn({ err: error }, "failed to write quorate-member.json to the data directory"),
      ));
}

/** Reports the store's error, and why the store cannot be replaced automatically. */
function throwIrreplaceable(damage: unknown, why: unknown): never {
  if (!(damage instanceof StoreError) || !(why instanceof Irreplaceable)) throw why;
  const message = `${damage.message.replace(/\nNext: .*$/s, "")}\nNext: ${why.message}.`;
  throw new StartRefusal(ExitCode.error, damage.code, message, { cause: damage });
}

/** Returns the identity of the store if it opens and is blank, otherwise undefined. */
async function blankStoreIdentity(opening: Promise<Replica>): Promise<{ node: string; store: string } | undefined> {
  const status = (await opening.catch(() => undefined))?.status();
  return status?.stage.kind === "blank" ? status : undefined;
}

function isDiskFull(error: unknown): boolean {
  return error instanceof StoreError && error.code === "NOSPACE";
}

function reasonOf(error: unknown): string {
  return error instanceof StoreError ? error.code : "LOST_DATA";
}
