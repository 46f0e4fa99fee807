import { createHmac, randomBytes, scrypt } from "node:crypto";
import { BoundedMap } from "@quorate/primitives";
import { isSameSecret } from "../../log/secrets.ts";
import { HashQueue } from "./hash-queue.ts";

// A stored format: `scrypt1$SALT$KEY`. Other parameters need another name.
const scheme = "scrypt1";
const parameters = { N: 2 ** 15, r: 8, p: 1, maxmem: 64 * 2 ** 20 };
const verifiedMax = 16_384;

/** Hashes and verifies passwords in the thread pool. */
export class Passwords {
  readonly #queue = new HashQueue();
  /** Successful checks. Go clients authenticate for each stream, and a fleet reconnects all at once. */
  readonly #verified = new BoundedMap<string, true>(verifiedMax);
  readonly #checkKey = randomBytes(32);

  hash(password: string, signal?: AbortSignal): Promise<string> {
    const salt = `${randomBytes(16).toString("base64url")}.${countTrailingNuls(password)}`;
    return this.#queue.run(salt, () => derive(password, salt), signal);
  }

  /** An empty hash matches no password, but takes as long, so that the time does not reveal which users exist. */
  async verify(password: string, hash: string, signal?: AbortSignal): Promise<boolean> {
    const id = createHmac("sha256", this.#checkKey).update(`${hash}\n${password}`).digest("base64");
    const salt = (hash.split("$")[1] ?? "").replace(/\.\d+$/, `.${countTrailingNuls(password)}`);
    const check = async (): Promise<string> => {
      const derived = await derive(password, salt);
      // The result is kept even if the caller has timed out, so that its retry succeeds.
      if (isSameSecret(derived, hash)) this.#verified.set(id, true);
      return derived;
    };
    return this.#verified.has(id) || isSameSecret(await this.#queue.run(id, check, signal), hash);
  }
}

function derive(password: string, salt: string): Promise<string> {
  return new Promise((resolve, reject) => {
    scrypt(password, salt, 32, parameters, (error, key) =>
      error ? reject(error) : resolve([scheme, salt, key.toString("base64url")].join("$")),
    );
  });
}

/**
 * scrypt pads a short password with zeros, so the salt ends with this count. A stored hash that lacks the count
 * must match with any.
 */
function countTrailingNuls(password: string): number {
  let end = password.length;
  while (password[end - 1] === "\0") end--;
  return password.length - end;
}
