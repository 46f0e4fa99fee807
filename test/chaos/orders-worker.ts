import { appendFileSync } from "node:fs";
import { type ConnectOptions, connect } from "@quorate/client";
import { createHandlers } from "../actors/handlers.ts";
import { order } from "../actors/machines.ts";

// A worker process of `npm run chaos -- --orders`. It appends each effect attempt to a file, so that the record
// survives SIGKILL.

const { file, options } = JSON.parse(process.env["WORKER"] ?? "") as { file: string; options: ConnectOptions };
const handlers = createHandlers((run) => appendFileSync(file, `${JSON.stringify(run)}\n`));
connect(options).work(order, handlers, { concurrency: 32, onError: () => {} });

// The pipe closes when the parent exits for any reason.
process.stdin.on("end", () => process.exit()).resume();
