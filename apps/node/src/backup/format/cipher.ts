import { createCipheriv, createDecipheriv, randomBytes, scrypt } from "node:crypto";
import { promisify } from "node:util";
import * as v from "valibot";
import { tryOrUndefined } from "../../base/try.ts";
import { BackupError, corruptBackupError } from "./backup-error.ts";
import { possibleSecretsOf, secretOf } from "./passphrase.ts";

const keyBytes = 32;
const tagBytes = 16;
const saltBytes = 16;
/** The scrypt cost parameters. Each key derivation takes 64 MiB and about 100 ms. */
const cost = { N: 2 ** 16, r: 8, p: 1 };
/** The most memory that a file's scrypt parameters may require. */
const memoryMax = 512 * 1024 * 1024;

const params = v.object({
  cipher: v.literal("aes-256-gcm"),
  kdf: v.literal("scrypt"),
  N: v.number(),
  r: v.number(),
  p: v.number(),
  salt: v.string(),
});
type Parameters = v.InferOutput<typeof params>;

/**
 * Encrypts and decrypts the frames of one backup. The frame number is a safe nonce, because each backup has a new salt
 * and key.
 */
export class BackupCipher {
  readonly #key: Buffer;
  /** The parameters that the file stores in plaintext, as JSON. */
  readonly parameters: string;

  private constructor(key: Buffer, parameters: string) {
    this.#key = key;
    this.parameters = parameters;
  }

  /** `passphrase` is the content of a passphrase file. */
  static async create(passphrase: Uint8Array): Promise<BackupCipher> {
    const salt = randomBytes(saltBytes);
    const parameters: Parameters = { cipher: "aes-256-gcm", kdf: "scrypt", ...cost, salt: salt.toString("base64") };
    return new BackupCipher(await deriveKey(secretOf(passphrase), parameters), JSON.stringify(parameters));
  }

  /**
   * Creates the cipher for a file from its stored parameters. `canDecrypt` tests a key against the first encrypted
   * frame.
   */
  static async fromParameters(
    passphrase: Uint8Array | undefined,
    text: string,
    canDecrypt: (cipher: BackupCipher) => boolean,
  ): Promise<BackupCipher> {
    const found = v.safeParse(v.pipe(v.string(), v.parseJson(), params), text);
    if (!found.success) throw corruptBackupError("its encryption parameters are invalid");
    if (passphrase === undefined) {
      const next = "pass its passphrase or key with --passphrase-file FILE";
      throw new BackupError("PASSPHRASE_MISSING", "the backup is encrypted", next);
    }
    for (const variant of possibleSecretsOf(passphrase)) {
      const cipher = new BackupCipher(await deriveKey(variant, found.output), text);
      if (canDecrypt(cipher)) return cipher;
    }
    const next =
      "use the file that the backup was saved with; spaces and further lines are part of the passphrase, and text must be saved as UTF-8";
    throw new BackupError("PASSPHRASE_WRONG", "the passphrase is wrong for this backup", next);
  }

  encrypt(number: number, kind: number, plaintext: Uint8Array): Buffer {
    const cipher = createCipheriv("aes-256-gcm", this.#key, nonceOf(number)).setAAD(Buffer.of(kind));
    return Buffer.concat([cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]);
  }

  /** Returns undefined if the key is wrong or the frame was tampered with. */
  decrypt(number: number, kind: number, ciphertext: Buffer): Buffer | undefined {
    const end = ciphertext.length - tagBytes;
    if (end < 0) throw corruptBackupError("an encrypted frame is too short");
    const cipher = createDecipheriv("aes-256-gcm", this.#key, nonceOf(number)).setAAD(Buffer.of(kind));
    cipher.setAuthTag(ciphertext.subarray(end));
    return tryOrUndefined(() => Buffer.concat([cipher.update(ciphertext.subarray(0, end)), cipher.final()]));
  }
}

async function deriveKey(passphrase: Uint8Array, { N, r, p, salt }: Parameters): Promise<Buffer> {
  const derive = promisify<Uint8Array, Buffer, number, object, Buffer>(scrypt);
  try {
    return await derive(passphrase, Buffer.from(salt, "base64"), keyBytes, { N, r, p, maxmem: memoryMax });
  } catch (error) {
    throw corruptBackupError("its key derivation parameters are unsupported", error);
  }
}

function nonceOf(number: number): Buffer {
  const nonce = Buffer.alloc(12);
  nonce.writeUIntBE(number, 6, 6);
  return nonce;
}
