import { open, rm } from "node:fs/promises";
import { decodeText, messageOf } from "@quorate/primitives";
import { Option } from "commander";
import { expandHome } from "../base/home.ts";
import { InvalidInput } from "./failure.ts";
import { readAll, type Shell } from "./shell.ts";

const fileBytesMax = 4_096;

/** The authentication flags of every client command. */
export function tokenOptions(): readonly Option[] {
  return [
    new Option(
      "--token-file <file>",
      "read the authentication token from this file, or from standard input if - (env QUORATE_TOKEN_FILE)",
    ),
    new Option(
      "--token <token>",
      "authentication token; visible in the process list, so prefer --token-file (env QUORATE_TOKEN)",
    ),
  ];
}

/** Returns the token from the flags, or else from the environment. Undefined if neither has one. */
export async function resolveToken(
  flag: (name: string) => string | undefined,
  { env, stdin }: Pick<Shell, "env" | "stdin">,
  { allowsEmpty = false }: { readonly allowsEmpty?: boolean } = {},
): Promise<string | undefined> {
  const [token, file] = [flag("token"), flag("tokenFile")];
  if (token !== undefined && file !== undefined)
    throw new InvalidInput("--token and --token-file cannot be used together", "pass only one of them");
  const validate = (text: string, source: string) =>
    allowsEmpty && text.trim() === "" ? undefined : validateToken(text, source);
  if (token !== undefined) return validate(token, "--token");
  if (file !== undefined) return validate(await readToken(file, stdin), file);
  const [given, path] = [env["QUORATE_TOKEN"], env["QUORATE_TOKEN_FILE"]];
  if (given !== undefined && given !== "") return validate(given, "QUORATE_TOKEN");
  return path === undefined || path === "" ? undefined : validate(await readToken(path, stdin), path);
}

async function readToken(file: string, stdin: Shell["stdin"]): Promise<string> {
  try {
    if (file === "-") return decodeText((await readAll(stdin, fileBytesMax)) ?? new Uint8Array());
    // Imported lazily, because help and usage errors need no client.
    const { readTextFile, waitForPipes } = await import("@quorate/client/tls");
    await waitForPipes([expandHome(file)]);
    return readTextFile(expandHome(file));
  } catch (error) {
    throw new InvalidInput(
      `cannot read the token file: ${messageOf(error)}`,
      "check the file in --token-file or QUORATE_TOKEN_FILE",
    );
  }
}

/** The error must not include the text, which is a secret. */
function validateToken(text: string, source: string): string {
  const token = text.trim();
  if (/^[\x21-\x7e]+$/.test(token)) return token;
  throw new InvalidInput(
    `${source} does not contain a valid token`,
    "a token is one word of printable ASCII, as printed by `quorate token add`",
  );
}

/**
 * Saves a new token in a file that only its owner can read. The file is created first, because a token cannot be
 * retrieved again.
 */
export async function saveNewToken(file: string, createToken: () => Promise<string>): Promise<void> {
  const handle = await open(file, "wx", 0o600).catch((error: Error) => {
    throw new InvalidInput(
      `cannot create the token file: ${error.message}`,
      "pass --out with a file that does not exist yet, in a writable directory",
    );
  });
  try {
    await handle.writeFile(`${await createToken()}\n`);
    await handle.sync();
    // Imported lazily, because few commands need it.
    const { syncDirectoryEntry } = await import("@quorate/client/local");
    await syncDirectoryEntry(file);
  } catch (error) {
    await rm(file, { force: true });
    throw error;
  } finally {
    await handle.close();
  }
}
