import { rmSync } from "node:fs";
import type { Random } from "../chaos/random.ts";
import { copyClosedStore } from "./crash-image.ts";
import { drawBitOfEntry, drawBitOfFile, flipBit } from "./damage.ts";
import type { Driver } from "./driver.ts";
import { failManifestWrite } from "./failed-manifest.ts";
import { createBitFlip } from "./faults.ts";

const [belowAllKeys, aboveAllKeys, beyondAllKeys] = [Buffer.of(0), Buffer.of(0xff), Buffer.of(0xff, 0xff)];

/** Runs `damage` on the closed store. It must report CORRUPT or have every write. Then continues with the intact files. */
async function withDamage(driver: Driver, damage: () => Promise<void>): Promise<void> {
  await driver.close();
  const intact = driver.newImagePath();
  copyClosedStore(driver.directory, intact);
  try {
    await damage();
    await driver.restart();
  } catch (error) {
    if (!["CORRUPT", "INCOMPLETE"].includes(String((error as { code?: unknown }).code))) throw error;
    driver.reached.add("damage reported");
  }
  driver.continueFrom(intact);
  await driver.restart();
}

export function flipBitWhileClosed(driver: Driver, random: Random): Promise<void> {
  return withDamage(driver, async () => {
    flipBit(driver.directory, drawBitOfFile(driver.directory, random));
    driver.reached.add("bit flips while closed");
  });
}

/** A compaction copies the damaged entry to a table with valid checksums. Reads may be wrong until the restart (R52). */
export async function flipBitAndCompact(driver: Driver, random: Random): Promise<void> {
  // This moves all entries from the logs to the tables.
  await driver.restart();
  await withDamage(driver, async () => {
    const { directory, binding } = driver;
    const bit = await drawBitOfEntry(directory, random);
    if (bit === undefined) return;
    await driver.runUnder(
      createBitFlip(() => flipBit(directory, bit)),
      () => [driver.openUnchecked()],
    );
    // These make a table above the others, so that even those of the lowest level are compacted.
    await binding.writeDeletions([belowAllKeys, aboveAllKeys]);
    await binding.compactRange(belowAllKeys, aboveAllKeys);
  });
}

export async function failFlushInCompaction(driver: Driver, random: Random): Promise<void> {
  const flush = () => driver.binding.compactRange(beyondAllKeys, beyondAllKeys);
  // LevelDB's own work can come between the image and the flush.
  for (let attempts = 0; attempts < 3; attempts++) {
    await flush();
    for (const changes of driver.workload.drawSmallBatches(random)) await driver.write(changes);
    const image = driver.takeImage();
    await flush();
    if (await failManifestWrite(driver.directory, image, random)) {
      driver.continueFrom(image);
      driver.reached.add("manifest write fails");
      await driver.restart();
      // The tables of a flush that was replayed twice would meet here.
      await driver.binding.compactRange(belowAllKeys, aboveAllKeys);
      return await driver.restart();
    }
    rmSync(image, { recursive: true });
  }
}
