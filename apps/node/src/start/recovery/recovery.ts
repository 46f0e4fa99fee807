import { isDeepStrictEqual } from "node:util";
import { isReplaceable, membersOf } from "@quorate/membership";
import { findMember } from "@quorate/membership/internal";
import type { ReplicaStatus } from "@quorate/replica";
import { LostDataError } from "@quorate/replica/internal";
import { StoreError } from "@quorate/store-level";
import { asidePrefix, setAsideStore } from "@quorate/store-level/internal";
import type { Damage, Membership, NodeStore } from "../metadata-files.ts";
import { damageFile, memberFile, removedFile, standbyFile } from "../metadata-files.ts";
import { listDamagedStores } from "../../base/damaged-stores.ts";

/** The maximum number of damaged stores that are kept, so that a failing disk does not fill up with them. */
const keptMax = 3;

/** Whether an error means that the store has permanently lost or altered a promise or an accepted value (R19, R29). */
export function isCorruptionError(error: unknown): boolean {
  if (error instanceof LostDataError) return true;
  return error instanceof StoreError && (error.code === "CORRUPT" || error.code === "INCOMPLETE");
}

/** Explains why a damaged store cannot be replaced automatically, and what the operator can do. */
export class Irreplaceable extends Error {
  override readonly name = "Irreplaceable";
}

/**
 * Records that the store is damaged, so that the next start replaces it. Throws {@link Irreplaceable} if it cannot be
 * replaced. `blank` identifies the store if it is open and belongs to no cluster.
 */
export async function recordDamage(directory: string, reason: string, blank?: NodeStore): Promise<Damage> {
  const lost =
    membershipToRecover(await damageFile.read(directory)) ??
    (await memberFile.read(directory)) ??
    (await membershipOfCopiedStandby(directory, blank));
  if (lost === undefined) {
    throw new Irreplaceable(
      "quorate-member.json is missing or unreadable, so the store cannot be replaced automatically. If the cluster has " +
        "other members, start this node with --wait-to-join and an empty --data-dir, then run `quorate member replace`",
    );
  }
  if (!lost.isDispensable) {
    const others = lost.others.length === 0 ? "no other member" : `no majority without ${lost.node}`;
    throw new Irreplaceable(
      `the cluster has ${others}, so the store cannot be replaced and was left in place. If ` +
        "another program changed its files, such as a copy or sync tool, undo the change and restart. " +
        "Otherwise create a new cluster with --form in an empty --data-dir, and restore a backup with --restore; " +
        "`quorate rescue` creates one from the data directories of all members, even damaged ones. " +
        "A cluster of three members replaces a damaged store automatically, unless it is that of the only voter",
    );
  }
  const kept = listDamagedStores(directory);
  if (kept.length >= keptMax) {
    throw new Irreplaceable(
      `${kept.length} damaged stores were already replaced in this data directory (${kept.toSorted().join(", ")}). If that ` +
        "was recent, replace the disk. To replace this store too, delete one of those directories and restart",
    );
  }
  const folder = `${asidePrefix}${new Date().toISOString().replaceAll(":", "-")}`;
  const damage: Damage = { lost, reason, folder, isAside: false, successor: null };
  await damageFile.write(directory, damage);
  return damage;
}

/** Returns the recorded damage whose replacement is incomplete, after moving the damaged store aside. */
export async function resumeRecovery(directory: string): Promise<Damage | undefined> {
  const damage = await damageFile.read(directory);
  if (damage === undefined || damage.isAside) return damage;
  await setAsideStore(directory, damage.folder);
  const after = { ...damage, isAside: true };
  await damageFile.write(directory, after);
  return after;
}

/** Records the id of the new store before its replacement is requested. */
export async function recordReplacementId(directory: string, store: string): Promise<void> {
  const damage = await damageFile.read(directory);
  if (damage === undefined || damage.successor === store) return;
  // An earlier replacement store never became a member: only an aborted membership change gives the node another store
  // (R12).
  await damageFile.write(directory, { ...damage, successor: store });
}

/**
 * Records the node's membership, or its removal, next to the store, for use if the store is damaged later. Becoming a
 * member completes a replacement.
 */
export async function recordMembership(node: string, directory: string, status: ReplicaStatus): Promise<void> {
  const { cluster, configuration, stage, store } = status;
  if (stage.kind === "retired" && stage.removed) return await removedFile.write(directory, { node, store });
  if (stage.kind !== "member" || cluster === undefined || configuration === undefined) return;
  const self = findMember(configuration, store);
  if (self === undefined) return;
  const others = membersOf(configuration).filter(({ node }) => node !== self.node);
  const record = {
    node: self.node,
    cluster,
    stores: [store],
    address: self.address,
    others: others.map(({ address }) => address),
    isDispensable: isReplaceable(configuration, store),
  };
  if (!isDeepStrictEqual(await memberFile.read(directory), record)) await memberFile.write(directory, record);
  if ((await damageFile.read(directory)) !== undefined) await damageFile.remove(directory);
}

/**
 * Returns the membership to recover if a standby's directory was copied before its promotion. The copy has no data, so
 * moving it aside loses nothing. The members replace it only if they have a quorum without it.
 */
async function membershipOfCopiedStandby(
  directory: string,
  blank: NodeStore | undefined,
): Promise<Membership | undefined> {
  const record = await standbyFile.read(directory);
  if (record === undefined || blank === undefined) return undefined;
  const { cluster, url: address, seeds: others } = record;
  return { node: blank.node, cluster, stores: [blank.store], address, others, isDispensable: true };
}

/**
 * Returns the membership to recover when a replacement store is itself damaged. The cluster may list either store ID.
 */
function membershipToRecover(earlier: Damage | undefined): Membership | undefined {
  if (earlier === undefined || earlier.successor === null) return earlier?.lost;
  return { ...earlier.lost, stores: [...earlier.lost.stores, earlier.successor] };
}
