import { randomBytes } from "node:crypto";
import { link, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";

/**
 * Returns the token of a process that was given no credentials. It grants nothing until the process seals a namespace
 * with it (R79), and it is kept in a file so that the user's other processes on this host reach that namespace too.
 * Undefined if the file cannot be created; the nodes then refuse the seal, and ask for --token-file.
 */
export async function readOwnToken(env: NodeJS.ProcessEnv): Promise<string | undefined> {
  try {
    const directory = join(env["XDG_STATE_HOME"] || join(homedir(), ".local/state"), "quorate");
    const path = join(directory, "etcd-token");
    const read = async (): Promise<string> => (await readFile(path, "utf8")).trim();
    return await read().catch(() => createToken(directory, path).then(read));
  } catch {
    return undefined;
  }
}

/** A link appears with its content, and fails if another process has created the file first. */
async function createToken(directory: string, path: string): Promise<void> {
  const draft = `${path}.${crypto.randomUUID()}`;
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await writeFile(draft, `quorate_${randomBytes(24).toString("base64url")}\n`, { mode: 0o600, flush: true });
  await Promise.allSettled([link(draft, path)]);
  await rm(draft);
}
