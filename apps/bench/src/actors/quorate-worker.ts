import type * as ClientModule from "@quorate/client";

// Runs the effects of the workflows. Arguments: the URL of a build's client module, and a node's URL.

const [clientModule = "", ...endpoints] = process.argv.slice(2);
const { connect } = (await import(clientModule)) as typeof ClientModule;

process.on("disconnect", () => process.exit(0));
// The concurrency exceeds the number of callers, so it never limits the throughput.
connect({ endpoints }).work("workflow", { double: async (value) => 2 * Number(value) }, { concurrency: 256 });
process.send?.("ready");
