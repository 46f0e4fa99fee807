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

/** The directory of a member with a store that is not open. */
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
  it("is told by what was lost or changed, not by a disk that fails or a directory that is in use", () => {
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

  it("is put aside whole, also by the process after the one that found it", async () => {
    const directory = await memberDirectory();
    const before = (await readdir(directory)).filter((name) => !name.endsWith(".json") && !name.startsWith("LOG"));
    const { folder } = await noteDamage(directory, "bits flipped");
    expect(await resumeRecovery(directory)).toMatchObject({ lost: member, reason: "bits flipped", isAside: true });
    expect(await readdir(join(directory, folder))).toEqual(expect.arrayContaining(before));
    const store = openLevelStore({ directory });
    onTestFinished(() => store.close());
    expect((await store.open()).sequence).toBe(0);
    // The new store stays where it is, however often the node is started before it is a member.
    await store.close();
    expect(await resumeRecovery(directory)).toEqual(await damageNote.read(directory));
    expect(await readdir(directory)).toContain("CURRENT");
  });

  it.each([
    ["nobody knows whose it is", async (directory: string) => memberNote.remove(directory), "quorate-member.json"],
    [
      "no other member has its data",
      async (directory: string) => memberNote.write(directory, { ...member, others: [], isDispensable: false }),
      "no other member",
    ],
    [
      "the other of two is no majority",
      async (directory: string) => memberNote.write(directory, { ...member, isDispensable: false }),
      "no majority without n2",
    ],
    [
      "it is the fourth",
      async (directory: string) => {
        for (const number of [1, 2, 3]) await mkdir(join(directory, `damaged-${number}`));
      },
      "replace the disk",
    ],
  ])("is left alone when %s", async (_what, prepare, why) => {
    const directory = await memberDirectory();
    await prepare(directory);
    await expect(noteDamage(directory, "bits flipped")).rejects.toThrow(why);
    expect(await resumeRecovery(directory)).toBeUndefined();
  });

  it("may be the one that was to take the place of another, and was a member without knowing", async () => {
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
