import { readdirSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { type Configuration, memberWith, membersOf, registerQuorum, storesIn } from "@quorate/membership";
import { LostDataError, type ReplicaStatus } from "@quorate/replica";
import { StoreError, asidePrefix, setAsideStore } from "@quorate/store-level";
import { type StoreId, isQuorum } from "@quorate/synod";
import { type Damage, type Membership, damageNote, memberNote, removedNote } from "../member-note.ts";

/** So many stores are kept aside. A disk that damages one after the other fills itself no further, and gets no fourth. */
const keptMax = 3;

/** Whether an error says that a store lost or changed what it had promised or accepted, for good (R19, R29). */
export function isDamage(error: unknown): boolean {
  if (error instanceof LostDataError) return true;
  return error instanceof StoreError && (error.code === "CORRUPT" || error.code === "INCOMPLETE");
}

/** The folders of damaged stores that a directory keeps. */
export function damagedIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory).filter((name) => name.startsWith(asidePrefix));
  } catch {
    return [];
  }
}

/** Why a damaged store is not replaced by itself, and what its operator can do. */
export class Irreplaceable extends Error {
  override readonly name = "Irreplaceable";
}

/**
 * Notes that the store of a directory is damaged, so that whichever process starts there next has it replaced. Throws
 * {@link Irreplaceable} where that cannot be.
 */
export async function noteDamage(directory: string, reason: string): Promise<Damage> {
  const lost = lostIn(await damageNote.read(directory)) ?? (await memberNote.read(directory));
  if (lost === undefined) {
    throw new Irreplaceable(
      "nothing beside the store says whose member it is, so this node cannot replace it by itself. If its cluster has " +
        "other members, start it with --standby and an empty --data-dir, and let them take that with `quorate member replace`",
    );
  }
  if (!lost.isDispensable) {
    const others = lost.others.length === 0 ? "no other member" : `no majority without ${lost.node}`;
    throw new Irreplaceable(
      `its cluster has ${others}, so nothing could take the place of this store, and it stays where it is. If ` +
        "something else than the disk changed its files, such as a copy or a synchronization, undo that and start again. " +
        "Otherwise begin a new cluster in an empty --data-dir with --form, and write the data again from where they " +
        "came; with three members one damaged store costs nothing",
    );
  }
  const kept = damagedIn(directory);
  if (kept.length >= keptMax) {
    throw new Irreplaceable(
      `${kept.length} damaged stores were replaced here already and are kept (${kept.toSorted().join(", ")}). If that ` +
        "was lately, replace the disk. To have this store replaced, too, remove one of these folders and start again",
    );
  }
  const folder = `${asidePrefix}${new Date().toISOString().replaceAll(":", "-")}`;
  const damage: Damage = { lost, reason, folder, isAside: false, successor: null };
  await damageNote.write(directory, damage);
  return damage;
}

/** The damage that was noted and whose replacement is not complete; the damaged store is out of the way afterwards. */
export async function resumeRecovery(directory: string): Promise<Damage | undefined> {
  const damage = await damageNote.read(directory);
  if (damage === undefined || damage.isAside) return damage;
  await setAsideStore(directory, damage.folder);
  const after = { ...damage, isAside: true };
  await damageNote.write(directory, after);
  return after;
}

/** Notes which new store the others are asked to take, before they are. */
export async function noteSuccessor(directory: string, store: string): Promise<void> {
  const damage = await damageNote.read(directory);
  if (damage === undefined || damage.successor === store) return;
  // An earlier one was never a member: only an aborted change gives the node another (R12).
  await damageNote.write(directory, { ...damage, successor: store });
}

/**
 * Keeps beside the store whose member it is, for the day on which the store cannot say it; a replacement is complete then.
 * And that it is nobody's any more.
 */
export async function rememberMember(node: string, directory: string, status: ReplicaStatus): Promise<void> {
  const { cluster, configuration, stage, store } = status;
  if (stage.kind === "retired" && stage.removed) return await removedNote.write(directory, { node, store });
  if (stage.kind !== "member" || cluster === undefined || configuration === undefined) return;
  const self = memberWith(configuration, store);
  if (self === undefined) return;
  const others = membersOf(configuration).filter(({ node }) => node !== self.node);
  const note = {
    node: self.node,
    cluster,
    stores: [store],
    address: self.address,
    others: others.map(({ address }) => address),
    isDispensable: isDispensable(configuration, store),
  };
  if (!isDeepStrictEqual(await memberNote.read(directory), note)) await memberNote.write(directory, note);
  if ((await damageNote.read(directory)) !== undefined) await damageNote.remove(directory);
}

/** Whether the members can be changed without this one (R10). */
function isDispensable(configuration: Configuration, store: StoreId): boolean {
  const others = storesIn(membersOf(configuration)).filter((other) => other !== store);
  return isQuorum(registerQuorum(configuration), others);
}

/** Whose store is damaged now, if it was to take the place of another: the cluster knows one or the other. */
function lostIn(earlier: Damage | undefined): Membership | undefined {
  if (earlier === undefined || earlier.successor === null) return earlier?.lost;
  return { ...earlier.lost, stores: [...earlier.lost.stores, earlier.successor] };
}
