import { existsSync } from "node:fs";
import { join } from "node:path";
import { preview } from "vite";
import { messageOf } from "@quorate/primitives";
import { FileError, UsageError, parseIntegerFlag, parseFlags, runCommand } from "./arguments.ts";
import { root } from "./workspace.ts";

const usage = `Usage: npm run visualizer [-- options]
  --port N   port to listen on at 127.0.0.1 (default: 4173); 0 picks a free port
  --help     show this help
Builds the visualizer, prints its URL and serves it until Ctrl-C.`;

const host = "127.0.0.1";

await runCommand("visualizer", usage, async (args) => {
  const { port = "4173" } = parseFlags(args, { port: { type: "string" } });
  const folder = join(root, "apps/visualizer");
  if (!existsSync(join(folder, "dist/web/index.html")))
    throw new FileError("the visualizer is not built; run npm run visualizer");
  const server = await preview({
    root: folder,
    configFile: false,
    logLevel: "error",
    build: { outDir: "dist/web" },
    preview: { host, port: parseIntegerFlag("--port", port, 0, 65_535), strictPort: true },
  }).catch((error: unknown) => {
    throw new UsageError(`cannot listen on --port ${port}: ${messageOf(error)}`);
  });
  const address = server.httpServer.address();
  if (address === null || typeof address === "string") throw new Error("the server has no address");
  console.log(`visualizer: http://${host}:${address.port}/ (press Ctrl-C to stop)`);
  await new Promise((resolve) => {
    for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, resolve);
  });
  await server.close();
  return 0;
});
