import { createHmac, randomBytes, scrypt } from "node:crypto";
import { BoundedMap, Semaphore } from "@quorate/primitives";
import { isSameSecret } from "../../log/secrets.ts";
import { etcdError } from "../../wire/errors.ts";

// A stored format: `scrypt1$SALT$KEY`. Other parameters need another name.
const scheme = "scrypt1";
const parameters = { N: 2 ** 15, r: 8, p: 1, maxmem: 64 * 2 ** 20 };
const waitingMax = 64;
const verifiedMax = 16_384;

/** Hashes and verifies passwords in the thread pool. */
export class Passwords {
  /** One at a time, because an embedded node's disk writes need the other threads. */
  readonly #turns = new Semaphore(1);
  /** Pending and successful checks. Go clients authenticate for each stream, and a fleet reconnects all at once. */
  readonly #checks = new BoundedMap<string, Promise<boolean>>(verifiedMax);
  readonly #checkKey = randomBytes(32);
  #waiting = 0;

  hash(password: string): Promise<string> {
    return this.#derive(password, randomBytes(16).toString("base64url"));
  }

  /** An empty hash matches no password, but takes as long, so that the time does not reveal which users exist. */
  verify(password: string, hash: string): Promise<boolean> {
    const id = createHmac("sha256", this.#checkKey).update(`${hash}\n${password}`).digest("base64");
    let check = this.#checks.get(id);
    if (check === undefined) {
      check = this.#derive(password, hash.split("$")[1] ?? "").then((derived) => isSameSecret(derived, hash));
      this.#checks.set(id, check);
      const forget = (): boolean => this.#checks.delete(id);
      check.then((isValid) => isValid || forget(), forget);
    }
    return check;
  }

  async #derive(password: string, salt: string): Promise<string> {
    if (this.#waiting >= waitingMax) throw etcdError("tooManyRequests");
    this.#waiting++;
    try {
      const key = await this.#turns.run(() => deriveKey(password, salt));
      return [scheme, salt, key.toString("base64url")].join("$");
    } finally {
      this.#waiting--;
    }
  }
}

function deriveKey(password: string, salt: string): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    scrypt(password, salt, 32, parameters, (error, key) => (error ? reject(error) : resolve(key)));
  });
}
