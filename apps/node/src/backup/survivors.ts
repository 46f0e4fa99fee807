import { mkdtemp, readdir, rm, stat } from "node:fs/promises";
import { join, basename } from "node:path";
import { hasWitness } from "@quorate/membership";
import { type Survey, findUndecidedTransactions, surveyStores } from "@quorate/replica/internal";
import { type StoreCopy, StoreError, openStoreCopy } from "@quorate/store-level";
import { describeHealedRecords } from "../base/healed-records.ts";
import { listDamagedStores } from "../base/damaged-stores.ts";
import { readLeaseAgeLog } from "../base/lease-age-log.ts";
import { BackupError } from "./format/backup-error.ts";

/** A surviving store and the time of its last write. */
export interface SurvivingStore extends StoreCopy {
  readonly directory: string;
  readonly writtenAt: Date;
  readonly ageLog: Awaited<ReturnType<typeof readLeaseAgeLog>>;
}

/** The open stores that survived a disaster. */
export interface Survivors {
  readonly survey: Survey<SurvivingStore>;
  /** The members that hold data. */
  readonly voters: Survey<SurvivingStore>["members"];
  /** The time of the last write to any of their stores. */
  readonly takenAtMs: number;
  /** Describes the data that may be missing; empty if the stores have every acknowledged write. */
  readonly mayMiss: readonly string[];
  /** Describes the records that were healed in the copies of the stores. */
  readonly healed: readonly string[];
  /** A temporary directory. */
  readonly scratch: string;
}

/** Opens the directories for the duration of `use`, without modifying them. Rejects with a StoreError or a BackupError. */
export async function withSurvivors<Result>(
  directories: readonly string[],
  scratchPrefix: string,
  use: (survivors: Survivors) => Promise<Result>,
): Promise<Result> {
  // `mkdtemp` makes the directory private, and unique even where containers share a PID.
  const scratch = await mkdtemp(scratchPrefix);
  const stores: SurvivingStore[] = [];
  let copies = 0;
  const open = async (directory: string): Promise<SurvivingStore> => {
    const [writtenAt, ageLog] = [await lastWriteTime(directory), await readLeaseAgeLog(directory)];
    return { directory, writtenAt, ageLog, ...(await openStoreCopy(directory, join(scratch, String(copies++)))) };
  };
  try {
    for (const directory of directories) {
      try {
        stores.push(await open(directory));
      } catch (error) {
        // A node can stop after it has moved its store aside, and before it has created the next one.
        const hasNoStore = error instanceof StoreError && error.code === "FOREIGN";
        if (!hasNoStore || listDamagedStores(directory).length === 0) throw error;
      }
    }
    await addAsideStores(stores, directories, open);
    const survey = surveyStores(stores);
    if (typeof survey === "string") {
      throw new BackupError("BACKUPS_APART", survey, "pass data directories of members of the same cluster");
    }
    return await use({
      survey,
      voters: membersWithData(survey),
      takenAtMs: Math.max(...membersWithData(survey).map(({ store }) => store.writtenAt.getTime())),
      mayMiss: await describePossibleLosses(survey),
      healed: stores.flatMap(({ directory, healed = [] }) =>
        healed.length === 0 ? [] : [`${directory}: ${describeHealedRecords(healed)}`],
      ),
      scratch,
    });
  } finally {
    for (const store of stores) await store.close();
    await rm(scratch, { recursive: true, force: true });
  }
}

/** A witness's store only helps to identify the newest configuration. */
function membersWithData({ members }: Survey<SurvivingStore>): Survey<SurvivingStore>["members"] {
  return members.filter(({ member }) => member.role !== "witness");
}

/** Describes the data that may be missing; empty if the backup is complete. */
async function describePossibleLosses(survey: Survey<SurvivingStore>): Promise<readonly string[]> {
  const { missing, isMajority, configuration } = survey;
  const members = membersWithData(survey);
  const damaged = members.filter(({ store }) => store.damage !== undefined);
  if (isMajority && damaged.length === 0) return [];
  const rolledBack = members.filter(({ lostBatches }) => lostBatches > 0);
  const undecided = (await findUndecidedTransactions(members.map(({ store }) => store))).length;
  const transactions = undecided === 1 ? "1 undecided transaction" : `${undecided} undecided transactions`;
  const missingNames = missing.map(({ node }) => node).join(", ");
  const why = hasWitness(configuration)
    ? "a witness holds no copy of them"
    : "fewer than a majority of the members survive";
  const last = members.map(({ member, store }) => `${member.node} at ${store.writtenAt.toISOString()}`).join(", ");
  return [
    ...damaged.map(({ member, store }) => {
      return `unreadable data of ${member.node}: ${store.damage?.message.split(".\n", 1)[0]}`;
    }),
    ...rolledBack.map(({ member, store, lostBatches }) => {
      return `the last ${lostBatches} write batches of ${member.node}: ${store.directory} is older than the state that its peers saw`;
    }),
    ...(missing.length === 0 ? [] : [`writes stored only on ${missingNames}, because ${why}`]),
    ...(undecided === 0 ? [] : [`the writes of ${transactions}, which may have committed on other members`]),
    `writes made after the last write to these stores: ${last}`,
    "as a result, keys may have stale values, deleted keys may reappear, and transactions may be partially applied",
  ];
}

async function lastWriteTime(directory: string): Promise<Date> {
  const names = await readdir(directory).catch(() => []);
  const logs = names.filter((name) => /\.(log|ldb)$/.test(name));
  const times = await Promise.all(logs.map(async (name) => (await stat(join(directory, name))).mtimeMs));
  return new Date(Math.max(0, ...times));
}

/** The codes of a folder that has nothing to read, or that the caller has opened already. */
const unusableCodes: ReadonlySet<string> = new Set(["CORRUPT", "INCOMPLETE", "FOREIGN", "LOCKED"]);

/**
 * Adds to `stores` the stores that nodes have moved aside in these directories, if they still belong to members. That is
 * so until a replacement is complete.
 */
async function addAsideStores(
  stores: SurvivingStore[],
  directories: readonly string[],
  open: (directory: string) => Promise<SurvivingStore>,
): Promise<void> {
  const folders = directories.flatMap((directory) => listDamagedStores(directory).map((name) => join(directory, name)));
  // The newest comes first, because an old one may even belong to an earlier cluster.
  for (const folder of folders.toSorted((a, b) => (basename(a) < basename(b) ? 1 : -1))) {
    const before = surveyStores(stores);
    if (typeof before !== "string" && before.missing.length === 0) return;
    const store = await open(folder).catch((error: unknown) => {
      if (error instanceof StoreError && unusableCodes.has(error.code)) return undefined;
      throw error;
    });
    if (store === undefined) continue;
    const after = surveyStores([...stores, store]);
    if (typeof after !== "string" && !after.strangers.includes(store)) stores.push(store);
    else await store.close();
  }
}
