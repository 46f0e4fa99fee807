import { open, readFile, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { Option } from "commander";
import { InvalidInput } from "./failure.ts";
import { readAll } from "./read-all.ts";
import type { Shell } from "./shell.ts";

const fileBytesMax = 4_096;

/** The flags by which any verb says who calls. */
export function tokenOptions(): readonly Option[] {
  return [
    new Option(
      "--token-file <file>",
      "says who you are: a file that holds your token, or - for standard input (env QUORATE_TOKEN_FILE)",
    ),
    new Option("--token <token>", "the token itself, which others see in the list of processes (env QUORATE_TOKEN)"),
  ];
}

/** The token to show: that of the flags, else that of the environment; undefined if there is none. */
export async function tokenFor(
  flag: (name: string) => string | undefined,
  { env, stdin }: Pick<Shell, "env" | "stdin">,
): Promise<string | undefined> {
  const [token, file] = [flag("token"), flag("tokenFile")];
  if (token !== undefined && file !== undefined)
    throw new InvalidInput("--token and --token-file are two", "give one of them");
  if (token !== undefined) return checked(token, "--token");
  if (file !== undefined) return checked(await readToken(file, stdin), file);
  const [given, path] = [env["QUORATE_TOKEN"], env["QUORATE_TOKEN_FILE"]];
  if (given !== undefined && given !== "") return checked(given, "QUORATE_TOKEN");
  return path === undefined || path === "" ? undefined : checked(await readToken(path, stdin), path);
}

async function readToken(file: string, stdin: Shell["stdin"]): Promise<string> {
  if (file === "-") return Buffer.from((await readAll(stdin, fileBytesMax)) ?? []).toString();
  try {
    return await readFile(file, "utf8");
  } catch (error) {
    throw new InvalidInput(`the token cannot be read: ${(error as Error).message}`, "name a file that holds it");
  }
}

/** What is wrong with a secret is said without it. */
function checked(text: string, source: string): string {
  const token = text.trim();
  if (/^[\x21-\x7e]+$/.test(token)) return token;
  throw new InvalidInput(`${source} holds no token`, "a token is one word, as `quorate token add` made it");
}

/** Keeps a new token in a file that nobody else reads. The file is there before the token, which is told once. */
export async function keepToken(file: string, make: () => Promise<string>): Promise<void> {
  const handle = await open(file, "wx", 0o600).catch((error: Error) => {
    throw new InvalidInput(`the token cannot be kept: ${error.message}`, "name a file that is not there yet");
  });
  try {
    await handle.writeFile(`${await make()}\n`);
    await handle.sync();
    // Loaded only now: hardly a verb needs it.
    const { syncDirectory } = await import("@quorate/store-level");
    await syncDirectory(dirname(file));
  } catch (error) {
    await rm(file, { force: true });
    throw error;
  } finally {
    await handle.close();
  }
}
