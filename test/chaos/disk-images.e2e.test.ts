import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Images, createCrashImages } from "./images/image.ts";
import { testDamagedNodes } from "./images/node.ts";
import { Results } from "./images/results.ts";
import { testDamagedStores } from "./images/store.ts";
import { truncateLogTail } from "./images/tail.ts";
import { createSeededRandom } from "./random.ts";

const seed = Number(process.env["SEED"]);
const random = createSeededRandom(seed);
const CASES_OF_KIND = 4;
const NODES = 8;

let images: Images;

beforeAll(async () => {
  images = await createCrashImages(random.fork());
});

afterAll(async () => {
  await images?.cluster.close();
});

describe(`a data directory that is corrupted after a crash (SEED=${seed})`, () => {
  it("either fails to open or has exactly its original contents, for every kind of file and damage", async () => {
    const results = new Results();
    const problems = await testDamagedStores(images, "n1", CASES_OF_KIND, random.fork(), results);
    console.log(`${results.total} damaged stores:\n${results.formatTable()}`);
    expect(problems).toEqual([]);
  });

  it("is either rejected by its node with a reason, or serves correct reads", async () => {
    const results = new Results();
    const problems = await testDamagedNodes(images, NODES, random.fork(), results);
    console.log(`${results.total} damaged nodes:\n${results.formatTable()}`);
    expect(problems).toEqual([]);
  });

  it("is detected by a peer if the tail of its newest log is lost, and serves no stale read before that", async () => {
    for (const [round, lost] of (["many", "few", "late"] as const).entries()) {
      expect(await truncateLogTail(images, round, lost), lost).toMatchObject({ caught: true, stale: [] });
    }
  });
});
