import { join } from "node:path";
import { spawnProcess } from "@quorate/harness";

/** The built visualizer, served by the command that users run. */
export interface Site {
  /** Ends with a slash. */
  readonly url: string;
  /** Stops the server. It is also killed when this process exits. */
  close(): Promise<void>;
}

const root = join(import.meta.dirname, "../../..");

/** Runs `tools/visualizer.ts` on a free port. This is `npm run visualizer` without the build step. */
export async function startSite(): Promise<Site> {
  const server = spawnProcess(process.execPath, ["tools/visualizer.ts", "--port", "0"], { cwd: root });
  const [, url = ""] = await server.waitFor(/^visualizer: (http\S+)\s/m);
  return { url, close: async () => void (await server.stop()) };
}
