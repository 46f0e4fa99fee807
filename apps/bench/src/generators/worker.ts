import { stackOf } from "../stack.ts";
import { createDriver } from "./create-driver.ts";
import { type Driver, type DriverOptions } from "./driver.ts";
import type { Load, LoadReport, Request, Response, Watching } from "./load.ts";
import { preloadKeys, runLoad, type RunningLoad } from "./loops.ts";
import { runSurge } from "./surge.ts";
import { startWatchers, type Watchers } from "./watchers.ts";

// A load generator. It is a separate process so that it shares no event loop with the harness, and exits with its
// parent.

let options: readonly DriverOptions[] = [];
let drivers: readonly Driver[] = [];
let running: RunningLoad | undefined;
let watchers: Watchers | undefined;

process.on("disconnect", () => process.exit(0));
process.on("message", (request: Request) => {
  handleRequest(request).then(
    (response) => {
      if (response !== undefined) process.send?.(response);
    },
    (error: unknown) => {
      process.send?.({ kind: "failed", message: stackOf(error) } satisfies Response);
    },
  );
});
// A terminal sends Ctrl-C to the whole process group; only the parent stops this process.
process.on("SIGINT", () => undefined);

async function handleRequest(request: Request): Promise<Response | undefined> {
  switch (request.kind) {
    case "open":
      options = request.drivers;
      drivers = await Promise.all(options.map(createDriver));
      return { kind: "opened" };
    case "run":
      return { kind: "done", reports: await run(request.load) };
    case "surge":
      // The stacks of thousands of errors per second would slow the generator.
      Error.stackTraceLimit = 0;
      return { kind: "surged", report: await runSurge(drivers, request.surge) };
    case "fill":
      return { kind: "done", reports: [await preloadKeys(drivers, request.preload)] };
    case "watch":
      await watch(request.watching);
      return { kind: "opened" };
    case "mark":
      running?.startInterval();
      return undefined;
    case "stop":
      running?.stop();
      return undefined;
  }
}

async function run(load: Load): Promise<readonly LoadReport[]> {
  running = runLoad(drivers, load);
  const { done } = running;
  if (watchers === undefined) return await done;
  const [reports, events] = await Promise.all([done, watchers.record(load.warmUpMs, done)]);
  return [...reports, events];
}

/** The watchers use a separate client. */
async function watch(watching: Watching): Promise<void> {
  watchers?.close();
  watchers = undefined;
  const [first] = options;
  if (first === undefined) throw new Error("watchers require a driver");
  if (watching.watchers > 0) watchers = await startWatchers(await createDriver(first), watching);
}
