import { CountingClock } from "./clock.ts";
import { type Connection, startCluster } from "./cluster.ts";
import { type Sites, countBytes, countCalls, countPromises, sampleBytes } from "./counters.ts";
import type { Counts } from "./figures.ts";
import { type Workload, grantLease, workloads } from "./workloads.ts";

interface Options {
  /** How many functions to list by calls and by bytes. */
  readonly top: number;
  /** Lists them only for the workloads whose name contains this. */
  readonly only: string;
  readonly isJson: boolean;
}

/** The runs of a workload per count. They spread the cost of tables that grow in steps. */
const runs = 2;

async function start(): Promise<{ clock: CountingClock; connection: Connection }> {
  const clock = new CountingClock();
  return { clock, connection: await clock.run(startCluster(clock)) };
}

// A cluster's counters grow with its work, and take more calls to encode. A list also adds work to later writes.
const clusters = { keys: await start(), transactions: await start(), lists: await start() };
await clusters.transactions.clock.run(grantLease(clusters.transactions.connection));
await clusters.lists.clock.run(workloads["batched put"].run(clusters.lists.connection));

/** Runs the workload under a counter, and checks its responses afterwards. */
async function runUnder<Result>(counter: (work: () => Promise<void>) => Promise<Result>, workload: Workload) {
  const { clock, connection } = clusters[workload.cluster ?? "keys"];
  const responses: Buffer[][] = [];
  const result = await counter(async () => {
    for (let run = 0; run < runs; run++) responses.push(await clock.run(workload.run(connection)));
  });
  for (const ofRun of responses) workload.check(ofRun);
  return result;
}

async function runAllUnder<Result>(counter: (work: () => Promise<void>) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = [];
  for (const workload of Object.values(workloads)) results.push(await runUnder(counter, workload));
  return results;
}

/** Takes the lesser of two counts of each workload, because the nodes' periodic work may fall into one. */
async function countTwice<Count>(
  counter: (work: () => Promise<void>) => Promise<Count>,
  amountOf: (count: Count) => number,
): Promise<Count[]> {
  const [first, second] = [await runAllUnder(counter), await runAllUnder(counter)];
  return first.map((count, index) => (amountOf(count) <= amountOf(second.at(index)!) ? count : second.at(index)!));
}

function totalOf(sites: Sites): number {
  return sites.values().reduce((sum, amount) => sum + amount, 0);
}

function printSites(title: string, sites: Sites, operations: number, top: number): void {
  console.log(`\n${title}`);
  for (const [site, amount] of [...sites].toSorted((a, b) => b[1] - a[1]).slice(0, top)) {
    console.log(`${(amount / operations).toFixed(1).padStart(9)}  ${site}`);
  }
}

/** Measures every workload, and prints the rows of `figures`. */
export async function printCounts({ top, only, isJson }: Options): Promise<void> {
  // The first runs create the keys, and V8 allocates while it compiles their functions.
  await runAllUnder((work) => work());
  const bytes = await countTwice(countBytes, Number);
  const calls = await countTwice(countCalls, totalOf);
  const samples = top > 0 ? await runAllUnder(sampleBytes) : [];
  const promises = await countTwice(countPromises, Number);
  const rows = Object.entries(workloads).map(([name, workload], index): [string, Counts] => {
    const operations = runs * workload.operations;
    if (top > 0 && name.includes(only)) {
      printSites(`Calls per ${name}`, calls.at(index)!, operations, top);
      printSites(`Bytes per ${name}`, samples.at(index)!, operations, top);
    }
    const perOperation = (total: number, step: number): number =>
      Number((Math.round(total / operations / step) * step).toFixed(1));
    return [
      name,
      {
        bytes: perOperation(bytes.at(index)!, 10),
        promises: perOperation(promises.at(index)!, 0.1),
        calls: perOperation(totalOf(calls.at(index)!), 1),
      },
    ];
  });
  if (isJson) return console.log(JSON.stringify(Object.fromEntries(rows)));
  for (const [name, row] of rows) {
    console.log(`  "${name}": { bytes: ${row.bytes}, promises: ${row.promises}, calls: ${row.calls} },`);
  }
}
