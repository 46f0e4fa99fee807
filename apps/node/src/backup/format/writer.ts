import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { constants, zstdCompress } from "node:zlib";
import { type About, type End, type Totals, formatFor } from "./about.ts";
import { type Entry, blockBytes, encodeBlock, sizeOf } from "./block.ts";
import { FrameWriter, firstLineOf, kinds } from "./frame.ts";
import { Seal } from "./seal.ts";
import { Tally } from "./tally.ts";

const compress = promisify(zstdCompress);
/** The fastest level; with small values, higher levels gain little. */
const quickly = { params: { [constants.ZSTD_c_compressionLevel]: 1 } };

/** The destination of a backup's bytes. */
export interface BackupSink {
  write(bytes: Uint8Array): Promise<void>;
}

/** Writes one backup. Entries must be sorted by key, without duplicates. */
export class BackupWriter {
  readonly #sink: BackupSink;
  readonly #seal: Seal | undefined;
  readonly #frames: FrameWriter;
  readonly #hash = createHash("sha256");
  readonly #tally = new Tally();
  #parts = 0;
  #waiting: Entry[] = [];
  #waitingBytes = 0;
  #bytes = 0;

  private constructor(sink: BackupSink, seal: Seal | undefined, firstLine: Buffer) {
    this.#frames = new FrameWriter(firstLine);
    this.#sink = sink;
    this.#seal = seal;
  }

  /** `level` is the format level of the cluster that the entries come from. */
  static async begin(
    sink: BackupSink,
    about: About,
    passphrase: Uint8Array | undefined,
    level: number,
  ): Promise<BackupWriter> {
    const seal = passphrase && (await Seal.create(passphrase));
    const firstLine = firstLineOf(formatFor(level));
    const writer = new BackupWriter(sink, seal, firstLine);
    await writer.#write(firstLine);
    if (seal !== undefined) await writer.#write(writer.#frames.frame(kinds.seal, Buffer.from(seal.parameters)));
    await writer.#part(kinds.about, Buffer.from(JSON.stringify(about)));
    return writer;
  }

  /** The number of registers added so far. */
  get count(): number {
    return this.#tally.count;
  }

  /** The bytes that were written so far. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The payloads must stay unchanged until the next call completes. */
  async add(entries: Iterable<Entry>): Promise<void> {
    for (const entry of entries) {
      this.#tally.add(entry);
      this.#waiting.push(entry);
      this.#waitingBytes += sizeOf(entry);
      if (this.#waitingBytes >= blockBytes) await this.#flush();
    }
  }

  async end(): Promise<Totals> {
    await this.#flush();
    const { totals } = this.#tally;
    const end: End = { totals, sha256: this.#hash.copy().digest("hex") };
    await this.#part(kinds.end, Buffer.from(JSON.stringify(end)));
    return totals;
  }

  async #flush(): Promise<void> {
    if (this.#waiting.length === 0) return;
    const block = encodeBlock(this.#waiting);
    this.#waiting = [];
    this.#waitingBytes = 0;
    await this.#part(kinds.contents, await compress(block, quickly));
  }

  async #part(kind: number, body: Uint8Array): Promise<void> {
    await this.#write(this.#frames.frame(kind, this.#seal?.close(this.#parts, kind, body) ?? body));
    this.#parts++;
  }

  async #write(bytes: Buffer): Promise<void> {
    this.#hash.update(bytes);
    this.#bytes += bytes.length;
    await this.#sink.write(bytes);
  }
}
