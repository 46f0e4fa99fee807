import { connect } from "@quorate/client";
import { existsSync } from "node:fs";
import { eventually } from "@quorate/harness/wait";
import {
  createClientReader,
  createClientWriter,
  Ledger,
  withDelay,
  readBack,
  startWriter,
} from "../../cluster/support/load.ts";

// Writes to a cluster until FILE exists, then prints the results as JSON. Usage: load.ts FILE URL,URL,… OPTIONS

const [file = "", urls = "", options = "{}"] = process.argv.slice(2);
const endpoints = urls.split(",");
const ledger = new Ledger();
const clients = endpoints.map((_, first) =>
  connect({ ...JSON.parse(options), endpoints: [...endpoints.slice(first), ...endpoints.slice(0, first)] }),
);
const writers = clients.map((client, index) =>
  startWriter(`w${index}`, (turn) => `w${index}/${turn % 50}`, ledger, withDelay(createClientWriter(client))),
);
await eventually("the end of the load", () => existsSync(file), 15 * 60_000);
const reports = await Promise.all(writers.map((writer) => writer.stop()));
const [reader = connect({ endpoints })] = clients;
const wrong = await readBack(createClientReader(reader), ledger, ledger.keys());
for (const client of clients) client.close();
console.log(JSON.stringify({ reports, wrong }));
