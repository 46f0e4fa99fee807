import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { zstdDecompress } from "node:zlib";
import { type BackupMetadata, type BackupTotals, parseMetadata, parseTrailer, parseDeployments } from "./metadata.ts";
import { type Entry, decodeBlock } from "./block.ts";
import { type Frame, readFrames, frameKinds } from "./frame.ts";
import { BackupError, truncatedBackupError, corruptBackupError } from "./backup-error.ts";
import { BackupCipher } from "./cipher.ts";

const decompress = promisify(zstdDecompress);
/** This limit exceeds any valid block and protects against decompression bombs. */
const blockBytesMax = 64 * 1024 * 1024;

/** A backup that is being read. */
export interface OpenBackup {
  readonly metadata: BackupMetadata;
  readonly isEncrypted: boolean;
  /** All entries, sorted by key; iterable once. The backup is verified only when the iteration completes. */
  readonly entries: AsyncGenerator<readonly Entry[], BackupTotals, void>;
}

/**
 * Opens a backup for reading. A truncated, corrupt or unsupported file causes a BackupError, at the latest at the end
 * of the entries.
 */
export async function openBackup(
  chunks: AsyncIterable<Uint8Array>,
  passphrase: Uint8Array | undefined,
): Promise<OpenBackup> {
  const decoder = new FrameDecoder(chunks, passphrase);
  return { metadata: await readMetadata(decoder), isEncrypted: decoder.isEncrypted, entries: readEntries(decoder) };
}

/** Verifies a whole backup without decompressing it. */
export async function verifyBackup(
  chunks: AsyncIterable<Uint8Array>,
  passphrase: Uint8Array | undefined,
): Promise<BackupMetadata> {
  const decoder = new FrameDecoder(chunks, passphrase);
  const metadata = await readMetadata(decoder);
  while ((await decoder.next(frameKinds.contents)) !== undefined);
  return metadata;
}

async function readMetadata(decoder: FrameDecoder): Promise<BackupMetadata> {
  const body = await decoder.next(frameKinds.metadata);
  const metadata = body && parseMetadata(body.toString());
  if (metadata === undefined) throw corruptBackupError("its metadata is invalid");
  return metadata;
}

async function* readEntries(decoder: FrameDecoder): AsyncGenerator<readonly Entry[], BackupTotals, void> {
  let deployments: BackupTotals["deployments"];
  for (;;) {
    const body = await decoder.next(frameKinds.contents);
    if (body === undefined) return { ...decoder.totals, ...(deployments && { deployments }) };
    const block = await decompress(body, { maxOutputLength: blockBytesMax }).catch((error: unknown) => {
      throw corruptBackupError("a block cannot be decompressed", error);
    });
    const entries = decodeBlock(block);
    for (const entry of entries) deployments ??= parseDeployments(entry);
    yield entries;
  }
}

/** Decrypts the frames of a backup, and verifies the overall hash at the end. */
class FrameDecoder {
  readonly #frames: AsyncGenerator<Frame, void, void>;
  readonly #passphrase: Uint8Array | undefined;
  readonly #hash = createHash("sha256");
  #cipher: BackupCipher | undefined;
  #count = 0;
  #bytes = 0;
  #totals: BackupTotals | undefined;

  constructor(chunks: AsyncIterable<Uint8Array>, passphrase: Uint8Array | undefined) {
    this.#frames = readFrames(chunks, (line) => {
      this.#hash.update(line);
      this.#bytes += line.length;
    });
    this.#passphrase = passphrase;
  }

  get isEncrypted(): boolean {
    return this.#cipher !== undefined;
  }

  /** Available after the last frame has been read. */
  get totals(): BackupTotals {
    if (this.#totals === undefined) throw truncatedBackupError("before its last frame");
    return this.#totals;
  }

  /** Returns the next body, which must be of this kind; undefined at the end of a complete backup. */
  async next(kind: number): Promise<Buffer | undefined> {
    let frame = await this.#readFrame();
    if (frame.kind === frameKinds.cipher && this.#count === 0) {
      const [parameters, first] = [frame.body.toString(), await this.#readFrame()];
      const canDecrypt = (cipher: BackupCipher): boolean => cipher.decrypt(0, first.kind, first.body) !== undefined;
      this.#cipher = await BackupCipher.fromParameters(this.#passphrase, parameters, canDecrypt);
      frame = first;
    }
    const body = this.#cipher === undefined ? frame.body : this.#cipher.decrypt(this.#count, frame.kind, frame.body);
    if (body === undefined) throw corruptBackupError("an encrypted frame was modified");
    this.#count++;
    if (frame.kind === kind) return body;
    if (frame.kind !== frameKinds.end || kind !== frameKinds.contents)
      throw corruptBackupError(`a frame has the unexpected kind ${frame.kind}`);
    await this.#verifyTrailer(body);
    return undefined;
  }

  async #readFrame(): Promise<Frame> {
    const { done, value } = await this.#frames.next();
    if (done === true) throw truncatedBackupError("before its last frame");
    if (value.kind !== frameKinds.end) this.#hash.update(value.bytes);
    this.#bytes += value.bytes.length;
    return value;
  }

  async #verifyTrailer(body: Buffer): Promise<void> {
    const end = parseTrailer(body.toString());
    if (end === undefined) throw corruptBackupError("its last frame is invalid");
    if (end.sha256 !== this.#hash.digest("hex"))
      throw corruptBackupError("its SHA-256 hash does not match its contents");
    if (await this.#hasTrailingData()) {
      const what = `the backup is complete, but other data follows its ${this.#bytes} bytes, probably a command's output`;
      throw new BackupError(
        "DAMAGED",
        what,
        `copy the backup without the trailing data: head -c ${this.#bytes} FILE >FIXED`,
      );
    }
    this.#totals = end.totals;
  }

  async #hasTrailingData(): Promise<boolean> {
    try {
      return (await this.#frames.next()).done !== true;
    } catch (error) {
      if (error instanceof BackupError && (error.reason === "DAMAGED" || error.reason === "CUT_SHORT")) return true;
      throw error;
    }
  }
}
