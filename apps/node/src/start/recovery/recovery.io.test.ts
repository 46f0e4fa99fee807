import { mkdir, mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LostDataError } from "@quorate/replica/internal";
import { openLevelStore, StoreError } from "@quorate/store-level";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Membership, damageFile, memberFile } from "../metadata-files.ts";
import { isCorruptionError, recordDamage, recordReplacementId, resumeRecovery } from "./recovery.ts";

const member: Membership = {
  node: "n2",
  cluster: "c",
  stores: ["s2"],
  address: "http://a:2",
  others: ["http://a:1", "http://a:3"],
  isDispensable: true,
};

async function createTempDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "quorate-recovery-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

/** Creates the data directory of a member, with a closed store. */
async function createMemberDirectory(): Promise<string> {
  const directory = await createTempDirectory();
  const store = openLevelStore({ directory });
  await store.open();
  await store.write({ registers: [], meta: [], counter: 0, registersTotal: 0 });
  await store.close();
  await memberFile.write(directory, member);
  return directory;
}

describe("a damaged store", () => {
  it("is detected from lost or corrupt data, but not from I/O errors or a locked directory", () => {
    const storeErrorWith = (code: StoreError["code"]) => new StoreError("d", { code, what: "" });
    const codes = [
      "CORRUPT",
      "INCOMPLETE",
      "LOCKED",
      "FOREIGN",
      "UNSUPPORTED",
      "DISPLACED",
      "FAILED",
      "CLOSED",
    ] as const;
    expect(codes.filter((code) => isCorruptionError(storeErrorWith(code)))).toEqual(["CORRUPT", "INCOMPLETE"]);
    expect(isCorruptionError(new LostDataError("n1 saw batch 9"))).toBe(true);
    expect(isCorruptionError(new Error("CORRUPT"))).toBe(false);
  });

  it("is moved to a subdirectory completely, and only once, when an interrupted recovery resumes", async () => {
    const directory = await createMemberDirectory();
    const before = (await readdir(directory)).filter((name) => !name.endsWith(".json") && !name.startsWith("LOG"));
    const { folder } = await recordDamage(directory, "bits flipped");
    expect(await resumeRecovery(directory)).toMatchObject({ lost: member, reason: "bits flipped", isAside: true });
    expect(await readdir(join(directory, folder))).toEqual(expect.arrayContaining(before));
    const store = openLevelStore({ directory });
    onTestFinished(() => store.close());
    expect((await store.open()).sequence).toBe(0);
    // The new store stays in place, however often the node restarts before it is a member.
    await store.close();
    expect(await resumeRecovery(directory)).toEqual(await damageFile.read(directory));
    expect(await readdir(directory)).toContain("CURRENT");
  });

  it.each([
    [
      "quorate-member.json is missing",
      async (directory: string) => memberFile.remove(directory),
      "quorate-member.json",
    ],
    [
      "the cluster has no other member",
      async (directory: string) => memberFile.write(directory, { ...member, others: [], isDispensable: false }),
      "no other member",
    ],
    [
      "the other members have no majority",
      async (directory: string) => memberFile.write(directory, { ...member, isDispensable: false }),
      "no majority without n2",
    ],
    [
      "three stores were already replaced",
      async (directory: string) => {
        for (const number of [1, 2, 3]) await mkdir(join(directory, `damaged-${number}`));
      },
      "replace the disk",
    ],
  ])("is left in place if %s", async (_what, prepare, why) => {
    const directory = await createMemberDirectory();
    await prepare(directory);
    await expect(recordDamage(directory, "bits flipped")).rejects.toThrow(why);
    expect(await resumeRecovery(directory)).toBeUndefined();
  });

  it("that had replaced an earlier damaged store is recorded as lost under both store IDs", async () => {
    const directory = await createMemberDirectory();
    await recordDamage(directory, "bits flipped");
    await resumeRecovery(directory);
    await recordReplacementId(directory, "aborted");
    await recordReplacementId(directory, "s3");
    const store = openLevelStore({ directory });
    await store.open();
    await store.close();
    await recordDamage(directory, "bits flipped again");
    expect(await resumeRecovery(directory)).toMatchObject({
      lost: { ...member, stores: ["s2", "s3"] },
      successor: null,
    });
    expect((await readdir(directory)).filter((name) => name.startsWith("damaged-"))).toHaveLength(2);
  });
});
