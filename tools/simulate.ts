import { runCommand } from "./arguments.ts";
import { readArguments, usage } from "./simulate/arguments.ts";
import { simulateClients } from "./simulate/clients.ts";
import { runSingleSeed } from "./simulate/one.ts";
import { runRange } from "./simulate/range.ts";

// `npm run simulate`: simulates whole clusters in virtual time, one per seed, on several threads.

await runCommand("simulate", usage, async (args) => {
  const wanted = readArguments(args);
  if (wanted.clients) return simulateClients(wanted);
  return wanted.seed === undefined ? runRange(wanted) : runSingleSeed(wanted.seed, wanted);
});
