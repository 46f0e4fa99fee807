import { createCrashImages } from "./images/image.ts";
import { testDamagedNodes } from "./images/node.ts";
import { Results } from "./images/results.ts";
import { testDamagedStores } from "./images/store.ts";
import { truncateLogTail } from "./images/tail.ts";
import { createSeededRandom } from "./random.ts";

/** The options of the disk corruption test. */
export interface DiskImagesOptions {
  readonly seed: number;
  /** The number of clusters whose data directories are used. */
  readonly rounds: number;
  /** How often a store is damaged and opened for each combination of damage kind, file kind and directory. */
  readonly each: number;
  /** The number of damaged directories per cluster on which a full node is started. */
  readonly nodes: number;
  readonly echo: (line: string) => void;
}

/** Corrupts many data directories, prints a table of the outcomes, and resolves with the violations. */
export async function runCorruptionTest(options: DiskImagesOptions): Promise<readonly string[]> {
  const { seed, rounds, each, nodes, echo } = options;
  const random = createSeededRandom(seed);
  const problems: string[] = [];
  const [stores, processes] = [new Results(), new Results()];
  for (let round = 1; round <= rounds; round++) {
    const images = await createCrashImages(random.fork());
    try {
      for (const name of images.directories.keys()) {
        problems.push(...(await testDamagedStores(images, name, each, random.fork(), stores)));
      }
      problems.push(...(await testDamagedNodes(images, nodes, random.fork(), processes)));
      for (const lost of ["many", "few", "late"] as const) {
        const { caught, stale, why } = await truncateLogTail(images, round, lost).catch((error: unknown) => ({
          caught: false,
          stale: [],
          why: String(error),
        }));
        processes.record(`end of the log, ${lost} lost`, caught ? "caught" : "NOT CAUGHT");
        if (!caught) problems.push(`a node that lost the end of its log (${lost}) was not caught: ${why}`);
        problems.push(...stale.map((words) => `while a node came back that lost the end of its log, ${words}`));
      }
    } finally {
      await images.cluster.close();
    }
    echo(`round ${round} of ${rounds}: ${stores.total} stores, ${processes.total} nodes, ${problems.length} problems`);
  }
  echo(`damaged stores:\n${stores.formatTable()}\ndamaged nodes:\n${processes.formatTable()}`);
  return problems;
}
