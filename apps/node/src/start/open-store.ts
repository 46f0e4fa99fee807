import { setTimeout as sleep } from "node:timers/promises";
import { type Failpoint, type Replica, type ReplicaEvent, openReplica } from "@quorate/replica";
import { StoreError, openLevelStore } from "@quorate/store-level";
import { systemRandom } from "@quorate/transport-grpc/system";
import { ExitCode } from "../base/exit-code.ts";
import { keepAgesIn } from "./lease-age-file.ts";
import { namesIn } from "../telemetry/slow-log.ts";
import { combinedHooks } from "../telemetry/tracing.ts";
import { logEvent, logDiskSpace } from "../telemetry/event-log.ts";
import { initialAddress, addressOfMember } from "./joining/address.ts";
import { restoreIfAsked } from "./joining/restoring.ts";
import { encryptWith } from "../net/tls/dial.ts";
import type { Parts } from "./compose.ts";
import { budget, replicaLimits } from "./settings/limits.ts";
import type { StartOptions } from "./settings/options.ts";
import { StartRefusal } from "../base/start-refusal.ts";
import { type Damage, standbyNote } from "./member-note.ts";
import { Irreplaceable, isDamage, noteDamage, rememberMember, resumeRecovery } from "./recovery/recovery.ts";
import { refuseCopy } from "./joining/copied.ts";

/** How often a node with a full disk retries. */
const fullDiskRetryMs = 1_000;

export interface OpenStoreOptions {
  /** The options, with the ports that were actually bound. */
  readonly options: StartOptions;
  readonly failpoint: Failpoint;
}

export interface OpenedStore {
  readonly replica: Replica;
  /** The given options, with the bootstrap mode `replacement` if the store was damaged. */
  readonly options: StartOptions;
}

/**
 * Opens the replica on its store. A damaged store is moved aside, and a new one is opened to replace it in the cluster
 * (R29). Throws a {@link StartRefusal} if neither is possible.
 */
export async function openStore(parts: Parts, wanted: OpenStoreOptions): Promise<OpenedStore> {
  const options = await withStandbyNote(wanted.options, parts.node.log);
  const given = { ...wanted, options };
  const { dataDirectory } = options;
  const { log } = parts.node;
  try {
    const damage = await resumeRecovery(dataDirectory);
    if (damage !== undefined) return await openReplacement(parts, given, damage);
    try {
      await restoreIfAsked({ ...given, log });
      return { replica: await openWhenSpaceIsFree(parts, given), options };
    } catch (error) {
      if (!isDamage(error)) throw error;
      log.error({ reason: reasonOf(error), err: error }, "the store is damaged");
      await noteDamage(dataDirectory, causeOf(error)).catch((why: unknown) => refuse(error, why));
    }
    const found = await resumeRecovery(dataDirectory);
    if (found === undefined)
      throw new Error(
        "cannot replace the damaged store: the recovery's progress file, quorate-damage.json, disappeared from the data directory",
      );
    return await openReplacement(parts, given, found);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    throw new StartRefusal(ExitCode.error, error.code, error.message, { cause: error });
  }
}

/** The data directory of a standby ignores the bootstrap flags, like that of a member. */
async function withStandbyNote(options: StartOptions, log: Parts["node"]["log"]): Promise<StartOptions> {
  const note = await standbyNote.read(options.dataDirectory);
  if (note === undefined) return options;
  const { bootstrapMode: given, role, dataDirectory } = options;
  if (role !== "standby") {
    log.warn(
      `${dataDirectory} belongs to a standby, so the node starts as one; \`quorate member add\` makes it a voter`,
    );
  }
  const urls = [...new Set([...note.seeds, ...(given.kind === "join" ? given.urls : [])])];
  const bootstrapMode = { kind: "registered", cluster: note.cluster, urls } as const;
  return { ...options, bootstrapMode, advertiseUrl: addressOfMember(options, note.url) };
}

async function openReplacement(parts: Parts, given: OpenStoreOptions, damage: Damage): Promise<OpenedStore> {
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
async function openWhenSpaceIsFree(parts: Parts, given: OpenStoreOptions): Promise<Replica> {
  const { exits, node } = parts;
  for (let isSaid = false; ; isSaid = true) {
    try {
      return await openOn(parts, given);
    } catch (error) {
      if (!isFull(error)) throw error;
      if (!isSaid)
        node.log.error(`the disk of ${given.options.dataDirectory} is full; the node will start when space is freed`);
    }
    await sleep(fullDiskRetryMs);
    exits.stopping.throwIfAborted();
  }
}

async function openOn(parts: Parts, given: OpenStoreOptions): Promise<Replica> {
  const { metrics, slow, exits, transport, certificates, node } = parts;
  const { options, failpoint } = given;
  const { clock, log, leaseExpiry } = node;
  const { dataDirectory, name } = options;
  let remembered: Promise<void> = Promise.resolve();
  const remember = (): void => {
    remembered = remembered
      .then(async () => rememberMember(name, dataDirectory, (await opening).status()))
      .catch((error: unknown) => log.warn({ err: error }, "failed to write quorate-member.json to the data directory"));
  };
  const observe = (event: ReplicaEvent): void => {
    metrics.observe(event);
    if (event.kind === "batch-synced") slow.synced(event.durationMs);
    logEvent(event, log);
    if (event.kind === "adopted" || event.kind === "retired") {
      remember();
      // The replica reports these events before its status shows them.
      queueMicrotask(() => node.role.refresh());
    }
    if (event.kind === "adopted") parts.peerSecurity.refresh();
    if (event.kind === "fatal" && isFull(event.error)) {
      log.error({ err: event.error }, "the disk is full; restarting to reopen the store");
      return exits.startAgain(store, event.error);
    }
    if (event.kind !== "fatal" || !isDamage(event.error)) return exits.observe(event);
    const reason = reasonOf(event.error);
    log.error({ reason, err: event.error }, "the store is damaged; the node has stopped serving from it");
    const noted = blankIdentity(opening).then((blank) => noteDamage(dataDirectory, causeOf(event.error), blank));
    noted.then(
      () => exits.startAgain(store, event.error),
      (why: unknown) => {
        log.error(`cannot replace the damaged store: ${messageOf(why)}`);
        exits.observe(event);
      },
    );
  };
  await keepAgesIn(dataDirectory, leaseExpiry.ages, log);
  const store = openLevelStore({
    directory: dataDirectory,
    writeBufferBytesMax: budget(options).writeBuffer,
    onFailure: (error) => observe({ kind: "fatal", error }),
    onRoom: (room) => logDiskSpace(room, log),
  });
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
    observe,
    failpoint,
    ...node.replicaOptions,
    delays: combinedHooks(
      slow.delays,
      node.tracing?.delays((store) => namesIn(node.replica().status(), name)(store)),
    ),
    beforeVoting: () => refuseCopy(options, encryptWith(certificates)),
  });
  const replica = await opening;
  remember();
  // A removed node exits immediately, so wait for the file.
  if (replica.status().stage.kind === "retired") await remembered;
  return replica;
}

/** Reports the store's error, and why the store cannot be replaced automatically. */
function refuse(damage: unknown, why: unknown): never {
  if (!(damage instanceof StoreError) || !(why instanceof Irreplaceable)) throw why;
  const message = `${damage.message.replace(/\nNext: .*$/s, "")}\nNext: ${why.message}.`;
  throw new StartRefusal(ExitCode.error, damage.code, message, { cause: damage });
}

/** The identity of a store that has never held data, if it is one. */
async function blankIdentity(opening: Promise<Replica>): Promise<{ node: string; store: string } | undefined> {
  const status = (await opening.catch(() => undefined))?.status();
  return status?.stage.kind === "blank" ? status : undefined;
}

function isFull(error: unknown): boolean {
  return error instanceof StoreError && error.code === "NOSPACE";
}

function reasonOf(error: unknown): string {
  return error instanceof StoreError ? error.code : "LOST_DATA";
}

/** The first line of the error, without the advice to replace the store manually. */
function causeOf(error: unknown): string {
  return messageOf(error).split("\n", 1)[0] ?? "";
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
