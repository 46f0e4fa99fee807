import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { zstdDecompress } from "node:zlib";
import { type About, type Totals, readAbout, readEnd } from "./about.ts";
import { type Entry, decodeBlock } from "./block.ts";
import { type Frame, framesIn, kinds } from "./frame.ts";
import { BackupError, cutShort, damaged } from "./problem.ts";
import { Seal } from "./seal.ts";

const decompress = promisify(zstdDecompress);
/** This limit exceeds any valid block and protects against decompression bombs. */
const blockBytesMax = 64 * 1024 * 1024;

/** A backup that is being read. */
export interface OpenBackup {
  readonly about: About;
  readonly isEncrypted: boolean;
  /** All entries, sorted by key; iterable once. The backup is verified only when the iteration completes. */
  readonly entries: AsyncGenerator<readonly Entry[], Totals, void>;
}

/**
 * Opens a backup for reading. A truncated, corrupt or unsupported file causes a BackupError, at the latest at the end
 * of the entries.
 */
export async function openBackup(
  chunks: AsyncIterable<Uint8Array>,
  passphrase: Uint8Array | undefined,
): Promise<OpenBackup> {
  const parts = new Parts(chunks, passphrase);
  return { about: await aboutIn(parts), isEncrypted: parts.isEncrypted, entries: entriesIn(parts) };
}

/** Verifies a whole backup without decompressing it. */
export async function checkBackup(
  chunks: AsyncIterable<Uint8Array>,
  passphrase: Uint8Array | undefined,
): Promise<About> {
  const parts = new Parts(chunks, passphrase);
  const about = await aboutIn(parts);
  while ((await parts.next(kinds.contents)) !== undefined);
  return about;
}

async function aboutIn(parts: Parts): Promise<About> {
  const body = await parts.next(kinds.about);
  const about = body && readAbout(body.toString());
  if (about === undefined) throw damaged("its metadata is invalid");
  return about;
}

async function* entriesIn(parts: Parts): AsyncGenerator<readonly Entry[], Totals, void> {
  for (;;) {
    const body = await parts.next(kinds.contents);
    if (body === undefined) return parts.totals;
    const block = await decompress(body, { maxOutputLength: blockBytesMax }).catch((error: unknown) => {
      throw damaged("a block cannot be decompressed", error);
    });
    yield decodeBlock(block);
  }
}

/** Decrypts the frames of a backup, and verifies the overall hash at the end. */
class Parts {
  readonly #frames: AsyncGenerator<Frame, void, void>;
  readonly #passphrase: Uint8Array | undefined;
  readonly #hash = createHash("sha256");
  #seal: Seal | undefined;
  #count = 0;
  #bytes = 0;
  #totals: Totals | undefined;

  constructor(chunks: AsyncIterable<Uint8Array>, passphrase: Uint8Array | undefined) {
    this.#frames = framesIn(chunks, (line) => {
      this.#hash.update(line);
      this.#bytes += line.length;
    });
    this.#passphrase = passphrase;
  }

  get isEncrypted(): boolean {
    return this.#seal !== undefined;
  }

  /** Available after the last frame has been read. */
  get totals(): Totals {
    if (this.#totals === undefined) throw cutShort("before its last frame");
    return this.#totals;
  }

  /** Returns the next body, which must be of this kind; undefined at the end of a complete backup. */
  async next(kind: number): Promise<Buffer | undefined> {
    let frame = await this.#frame();
    if (frame.kind === kinds.seal && this.#count === 0) {
      const [parameters, first] = [frame.body.toString(), await this.#frame()];
      const opens = (seal: Seal): boolean => seal.open(0, first.kind, first.body) !== undefined;
      this.#seal = await Seal.of(this.#passphrase, parameters, opens);
      frame = first;
    }
    const body = this.#seal === undefined ? frame.body : this.#seal.open(this.#count, frame.kind, frame.body);
    if (body === undefined) throw damaged("an encrypted frame was modified");
    this.#count++;
    if (frame.kind === kind) return body;
    if (frame.kind !== kinds.end || kind !== kinds.contents)
      throw damaged(`a frame has the unexpected kind ${frame.kind}`);
    await this.#finish(body);
    return undefined;
  }

  async #frame(): Promise<Frame> {
    const { done, value } = await this.#frames.next();
    if (done === true) throw cutShort("before its last frame");
    if (value.kind !== kinds.end) this.#hash.update(value.bytes);
    this.#bytes += value.bytes.length;
    return value;
  }

  async #finish(body: Buffer): Promise<void> {
    const end = readEnd(body.toString());
    if (end === undefined) throw damaged("its last frame is invalid");
    if (end.sha256 !== this.#hash.digest("hex")) throw damaged("its SHA-256 hash does not match its contents");
    if (await this.#hasMore()) {
      const what = `the backup is complete, but other data follows its ${this.#bytes} bytes, probably a command's output`;
      throw new BackupError(
        "DAMAGED",
        what,
        `copy the backup without the trailing data: head -c ${this.#bytes} FILE >FIXED`,
      );
    }
    this.#totals = end.totals;
  }

  async #hasMore(): Promise<boolean> {
    try {
      return (await this.#frames.next()).done !== true;
    } catch (error) {
      if (error instanceof BackupError && (error.reason === "DAMAGED" || error.reason === "CUT_SHORT")) return true;
      throw error;
    }
  }
}
