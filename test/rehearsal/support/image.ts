import { join } from "node:path";
import { run } from "../../../tools/run.ts";

const packMs = 300_000;

/** Prepares the image's build context, as `npm run pack -- --image` does, and returns its directory. */
export async function prepareBuildContext(folder: string): Promise<string> {
  const args = ["tools/launch.ts", "tools/pack/whole.ts", folder, "--image"];
  const { code, output } = await run(process.execPath, args, { deadlineMs: packMs });
  if (code !== 0) throw new Error(output);
  return join(folder, "image");
}
