import { parseArgs } from "node:util";
import { cleanUpOnSignals } from "@quorate/harness";
import { messageOf } from "@quorate/primitives";
import { shareTarballs } from "./pack/pack.ts";
import { chooseSeed } from "./seed.ts";
import { fingerprintOf, listInputs } from "./suite/fingerprint.ts";
import { appendHistory, findPassedRun, readHistory, type ShardRun } from "./suite/history.ts";
import { type Group, planSuite, selectShards } from "./suite/plan.ts";
import { reportTotal, runGroup } from "./suite/run-group.ts";

const usage = `usage: npm run test:full -- [--resume] [--list | --inputs] [SHARD|AREA...]

Runs the tests that are not in the gate, one shard after another.
  --resume  Skip the shards that have passed with the same inputs and the same SEED
  --list    Print the shards and their files, and run nothing
  --inputs  Print the shards and their inputs, and run nothing`;

function readArguments() {
  const flag = { type: "boolean", default: false } as const;
  try {
    const options = { resume: flag, list: flag, inputs: flag, help: { ...flag, short: "h" } };
    const { values, positionals } = parseArgs({ allowPositionals: true, options });
    return { ...values, shards: selectShards(planSuite("full"), positionals), seed: chooseSeed(process.env["SEED"]) };
  } catch (error) {
    console.error(`${messageOf(error)}\n${usage}`);
    return process.exit(64);
  }
}

async function runShards(shards: readonly Group[], seed: number, history: readonly ShardRun[]): Promise<void> {
  cleanUpOnSignals();
  shareTarballs();
  const runs: ShardRun[] = [];
  for (const shard of shards) {
    const identity = { name: shard.name, inputs: await fingerprintOf(shard), seed };
    const earlier = findPassedRun(history, identity);
    const run = earlier ?? {
      ...identity,
      ...(await runGroup(shard, seed)),
      wasDisturbed: (await fingerprintOf(shard)) !== identity.inputs,
    };
    if (earlier === undefined) appendHistory(run);
    else console.log(`ok    ${shard.name} (passed earlier)`);
    runs.push(run);
  }
  console.table(Object.fromEntries(runs.map((run) => [run.name, run])), ["passed", "failed", "skipped", "seconds"]);
  reportTotal(runs);
}

const { help, list, inputs, resume, shards, seed } = readArguments();
if (help) console.log(usage);
else if (list) for (const { name, files } of shards) console.log([name, ...files].join("\n  "));
else if (inputs) for (const shard of shards) console.log([shard.name, ...(await listInputs(shard))].join("\n  "));
else await runShards(shards, seed, resume ? readHistory() : []);
