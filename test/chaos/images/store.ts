import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Register } from "@quorate/replica";
import { openLevelStore, StoreError } from "@quorate/store-level";
import type { Random } from "../random.ts";
import { damageFile, damageKinds } from "./damage.ts";
import { copyDataDirectory, type Images, fileKind, newestLog } from "./image.ts";
import type { Results } from "./results.ts";

/** The complete contents of a store. */
interface Content {
  /** The sequence number of the last write batch. */
  readonly sequence: number;
  readonly registers: ReadonlyMap<string, Register>;
}

/**
 * Applies every kind of damage to every kind of file in a node's directory, `each` times, and opens the store. The
 * store must fail to open or have exactly its original contents. Only a damaged tail of the newest log may lose
 * batches, and the sequence number must then show the loss. Records the outcomes in the results and resolves with the
 * violations.
 */
export async function testDamagedStores(
  images: Images,
  name: string,
  each: number,
  random: Random,
  results: Results,
): Promise<readonly string[]> {
  const intact = await readStoreContent(await copyDataDirectory(images, name, `${name}-sound`));
  if (intact.kind === "refused") throw new Error(`the undamaged store is refused: ${intact.code}`);
  const directory = images.directories.get(name) ?? "";
  const problems: string[] = [];
  for (const files of Map.groupBy(await readdir(directory), fileKind).values()) {
    for (const kind of damageKinds) {
      for (let turn = 0; turn < (kind === "delete" ? files.length : each); turn++) {
        const file = files[turn % files.length] ?? "";
        const copy = await copyDataDirectory(images, name, `${name}-damaged`);
        const isTail = file === (await newestLog(copy));
        const damage = await damageFile(kind, join(copy, file), random);
        const found = await readStoreContent(copy);
        const verdict = checkContent(found, intact.content, isTail);
        results.record(`${fileKind(file)}, ${kind}`, verdict.outcome);
        if (!verdict.isRight) problems.push(`${file}, ${JSON.stringify(damage)}: ${verdict.outcome}`);
        await rm(copy, { recursive: true });
      }
    }
  }
  return problems;
}

type OpenResult =
  | { readonly kind: "content"; readonly content: Content }
  | { readonly kind: "refused"; readonly code: string; readonly message: string };

async function readStoreContent(directory: string): Promise<OpenResult> {
  const store = openLevelStore({ directory });
  try {
    const { sequence } = await store.open();
    const registers = new Map<string, Register>();
    let after: string | undefined;
    for (;;) {
      const page = await store.list(after, 10_000, 2 ** 26);
      for (const [key, register] of page.entries) registers.set(key, register);
      if (page.last) return { kind: "content", content: { sequence, registers } };
      after = page.entries.at(-1)?.[0];
    }
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    return { kind: "refused", code: error.code, message: error.message };
  } finally {
    await store.close();
  }
}

/** The codes that tell an operator to replace the member. */
const replaceMemberCodes: ReadonlySet<string> = new Set(["CORRUPT", "INCOMPLETE"]);

function checkContent(
  found: OpenResult,
  intact: Content,
  isTail: boolean,
): { readonly isRight: boolean; readonly outcome: string } {
  if (found.kind === "refused")
    return { isRight: replaceMemberCodes.has(found.code), outcome: `refused as ${found.code}` };
  const { sequence, registers } = found.content;
  if (sequence === intact.sequence) {
    const isSame = isDeepStrictEqual(registers, intact.registers);
    return { isRight: isSame, outcome: isSame ? "right" : "WRONG" };
  }
  const older = [...registers].every(([key, register]) => isOlder(register, intact.registers.get(key)));
  return { isRight: isTail && sequence < intact.sequence && older, outcome: older ? "behind, and says so" : "WRONG" };
}

/** Whether `register` could be an earlier state of `later`. */
function isOlder(register: Register, later: Register | undefined): boolean {
  if (later === undefined) return false;
  if (isDeepStrictEqual(register, later)) return true;
  const [before, after] = [register.accepted, later.accepted];
  return before.epoch < after.epoch || (before.epoch === after.epoch && before.counter <= after.counter);
}
