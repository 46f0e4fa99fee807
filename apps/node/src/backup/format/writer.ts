import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { constants, zstdCompress } from "node:zlib";
import { type BackupMetadata, type BackupTrailer, type BackupTotals, backupFormatForLevel } from "./metadata.ts";
import { type Entry, blockBytes, encodeBlock, sizeOf } from "./block.ts";
import { FrameWriter, encodeFirstLine, frameKinds } from "./frame.ts";
import { BackupCipher } from "./cipher.ts";
import { TotalsCounter } from "./totals-counter.ts";

const compress = promisify(zstdCompress);
/** The fastest compression level; with small values, higher levels gain little. */
const fastCompression = { params: { [constants.ZSTD_c_compressionLevel]: 1 } };

/** The destination of a backup's bytes. */
export interface BackupSink {
  write(bytes: Uint8Array): Promise<void>;
}

/** Writes one backup. Entries must be sorted by key, without duplicates. */
export class BackupWriter {
  readonly #sink: BackupSink;
  readonly #cipher: BackupCipher | undefined;
  readonly #frames: FrameWriter;
  readonly #hash = createHash("sha256");
  readonly #counter = new TotalsCounter();
  #frameCount = 0;
  #buffered: Entry[] = [];
  #bufferedBytes = 0;
  #bytes = 0;

  private constructor(sink: BackupSink, cipher: BackupCipher | undefined, firstLine: Buffer) {
    this.#frames = new FrameWriter(firstLine);
    this.#sink = sink;
    this.#cipher = cipher;
  }

  /** `level` is the format level of the cluster that the entries come from. */
  static async begin(
    sink: BackupSink,
    metadata: BackupMetadata,
    passphrase: Uint8Array | undefined,
    level: number,
  ): Promise<BackupWriter> {
    const cipher = passphrase && (await BackupCipher.create(passphrase));
    const firstLine = encodeFirstLine(backupFormatForLevel(level));
    const writer = new BackupWriter(sink, cipher, firstLine);
    await writer.#write(firstLine);
    if (cipher !== undefined)
      await writer.#write(writer.#frames.encode(frameKinds.cipher, Buffer.from(cipher.parameters)));
    await writer.#writeFrame(frameKinds.metadata, Buffer.from(JSON.stringify(metadata)));
    return writer;
  }

  /** The number of registers added so far. */
  get count(): number {
    return this.#counter.count;
  }

  /** The bytes that were written so far. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The payloads must stay unchanged until the next call completes. */
  async add(entries: Iterable<Entry>): Promise<void> {
    for (const entry of entries) {
      this.#counter.add(entry);
      this.#buffered.push(entry);
      this.#bufferedBytes += sizeOf(entry);
      if (this.#bufferedBytes >= blockBytes) await this.#flush();
    }
  }

  async end(): Promise<BackupTotals> {
    await this.#flush();
    const { totals } = this.#counter;
    const end: BackupTrailer = { totals, sha256: this.#hash.copy().digest("hex") };
    await this.#writeFrame(frameKinds.end, Buffer.from(JSON.stringify(end)));
    return totals;
  }

  async #flush(): Promise<void> {
    if (this.#buffered.length === 0) return;
    const block = encodeBlock(this.#buffered);
    this.#buffered = [];
    this.#bufferedBytes = 0;
    await this.#writeFrame(frameKinds.contents, await compress(block, fastCompression));
  }

  async #writeFrame(kind: number, body: Uint8Array): Promise<void> {
    await this.#write(this.#frames.encode(kind, this.#cipher?.encrypt(this.#frameCount, kind, body) ?? body));
    this.#frameCount++;
  }

  async #write(bytes: Buffer): Promise<void> {
    this.#hash.update(bytes);
    this.#bytes += bytes.length;
    await this.#sink.write(bytes);
  }
}
