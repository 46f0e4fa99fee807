import { importClient } from "../client-module.ts";

// Runs the effects of the workflows. Arguments: a node's URL, and the URL of a build's client module.

const [endpoint = "", clientModule] = process.argv.slice(2);
const { connect } = await importClient(clientModule);

process.on("disconnect", () => process.exit(0));
// The concurrency exceeds the number of callers, so it never limits the throughput.
connect({ endpoints: [endpoint] }).work(
  "workflow",
  { double: async (value) => 2 * Number(value) },
  { concurrency: 256 },
);
process.send?.("ready");
