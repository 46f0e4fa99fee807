import { mkdir, mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LostDataError } from "@quorate/replica";
import { openLevelStore, StoreError } from "@quorate/store-level";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Membership, damageNote, memberNote } from "../member-note.ts";
import { isDamage, noteDamage, noteSuccessor, resumeRecovery } from "./recovery.ts";

const member: Membership = {
  node: "n2",
  cluster: "c",
  stores: ["s2"],
  address: "http://a:2",
  others: ["http://a:1", "http://a:3"],
  isDispensable: true,
};

async function scratch(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "quorate-recovery-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

/** Creates the data directory of a member, with a closed store. */
async function memberDirectory(): Promise<string> {
  const directory = await scratch();
  const store = openLevelStore({ directory });
  await store.open();
  await store.write({ registers: [], meta: [], counter: 0, registersTotal: 0 });
  await store.close();
  await memberNote.write(directory, member);
  return directory;
}

describe("a damaged store", () => {
  it("is detected from lost or corrupt data, but not from I/O errors or a locked directory", () => {
    const coded = (code: StoreError["code"]) => new StoreError("d", { code, what: "" });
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
    expect(codes.filter((code) => isDamage(coded(code)))).toEqual(["CORRUPT", "INCOMPLETE"]);
    expect(isDamage(new LostDataError("n1 saw batch 9"))).toBe(true);
    expect(isDamage(new Error("CORRUPT"))).toBe(false);
  });

  it("is moved aside completely when recovery resumes, and only once", async () => {
    const directory = await memberDirectory();
    const before = (await readdir(directory)).filter((name) => !name.endsWith(".json") && !name.startsWith("LOG"));
    const { folder } = await noteDamage(directory, "bits flipped");
    expect(await resumeRecovery(directory)).toMatchObject({ lost: member, reason: "bits flipped", isAside: true });
    expect(await readdir(join(directory, folder))).toEqual(expect.arrayContaining(before));
    const store = openLevelStore({ directory });
    onTestFinished(() => store.close());
    expect((await store.open()).sequence).toBe(0);
    // The new store stays in place, however often the node restarts before it is a member.
    await store.close();
    expect(await resumeRecovery(directory)).toEqual(await damageNote.read(directory));
    expect(await readdir(directory)).toContain("CURRENT");
  });

  it.each([
    [
      "quorate-member.json is missing",
      async (directory: string) => memberNote.remove(directory),
      "quorate-member.json",
    ],
    [
      "the cluster has no other member",
      async (directory: string) => memberNote.write(directory, { ...member, others: [], isDispensable: false }),
      "no other member",
    ],
    [
      "the other members have no majority",
      async (directory: string) => memberNote.write(directory, { ...member, isDispensable: false }),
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
    const directory = await memberDirectory();
    await prepare(directory);
    await expect(noteDamage(directory, "bits flipped")).rejects.toThrow(why);
    expect(await resumeRecovery(directory)).toBeUndefined();
  });

  it("that was itself a replacement is recorded with both store IDs that the cluster may have", async () => {
    const directory = await memberDirectory();
    await noteDamage(directory, "bits flipped");
    await resumeRecovery(directory);
    await noteSuccessor(directory, "aborted");
    await noteSuccessor(directory, "s3");
    const store = openLevelStore({ directory });
    await store.open();
    await store.close();
    await noteDamage(directory, "bits flipped again");
    expect(await resumeRecovery(directory)).toMatchObject({
      lost: { ...member, stores: ["s2", "s3"] },
      successor: null,
    });
    expect((await readdir(directory)).filter((name) => name.startsWith("damaged-"))).toHaveLength(2);
  });
});
