import { createHash } from "node:crypto";
import { type Block, alignmentBytes, blockCodec, checksumBytes, lengthBytes, signature } from "./format.ts";

/** Well above the largest value, and the largest set of accounts. */
const blockBytesMax = 64 * 2 ** 20;
const bbolt = { magic: 0xed0cdaed, offset: 16 };
const gzipMagic = 0x1f8b;

/** The input is not a snapshot that this release can restore. */
export class SnapshotError extends Error {}

/**
 * Passes each block to `visit`, and resolves with the checksum. The blocks are known to be intact only then.
 * `name` identifies the input in a {@link SnapshotError}.
 */
export async function decodeSnapshot(
  name: string,
  chunks: AsyncIterable<Uint8Array>,
  visit: (block: Block) => Promise<void> | void,
): Promise<string> {
  const iterator = chunks[Symbol.asyncIterator]();
  const input = new Input(name, iterator);
  try {
    checkSignature(name, await input.peek(alignmentBytes));
    await input.read(signature.length);
    for (let block = await readBlock(input); block !== undefined; block = await readBlock(input)) await visit(block);
    await input.read((alignmentBytes - (input.offset % alignmentBytes)) % alignmentBytes);
    const checksum = input.hash.copy().digest();
    if (!checksum.equals(await input.read(checksumBytes))) throw input.corrupt("its checksum does not match");
    if ((await input.peek(1)).length > 0) throw input.corrupt("data follows its checksum");
    return checksum.toString("hex");
  } finally {
    await iterator.return?.();
  }
}

async function readBlock(input: Input): Promise<Block | undefined> {
  const reason = `the block at byte ${input.offset} is invalid`;
  const length = (await input.read(lengthBytes)).readUInt32BE();
  if (length === 0) return undefined;
  if (length > blockBytesMax) throw input.corrupt(reason);
  const encoded = await input.read(length);
  try {
    return blockCodec.decode(encoded);
  } catch {
    throw input.corrupt(reason);
  }
}

/** Accepts a partial signature, which the next read reports as truncated. */
function checkSignature(name: string, start: Buffer): void {
  if (start.subarray(0, signature.length).equals(signature.subarray(0, start.length))) return;
  throw new SnapshotError(`${name} ${describeForeignFile(Buffer.concat([start], alignmentBytes))}`);
}

function describeForeignFile(start: Buffer): string {
  const [, format] = /^quorate-etcd snapshot (\d+)\n/.exec(start.toString("latin1")) ?? [];
  if (Number(format) > 1) return `has snapshot format ${format}, but this release reads format 1; upgrade quorate-etcd`;
  if (start.readUInt32LE(bbolt.offset) === bbolt.magic)
    return 'is a bbolt file from etcd; restore it with etcdutl, start etcd on it, and run "quorate-etcd migrate"';
  if (start.readUInt16BE() === gzipMagic) return "is compressed; decompress it with gunzip";
  return 'is not a file from "etcdctl snapshot save". To restore a quorate backup, use "quorate start --restore"';
}

/** Reads exact lengths from a stream, and hashes them. */
class Input {
  readonly hash = createHash("sha256");
  offset = 0;
  readonly #name: string;
  readonly #chunks: AsyncIterator<Uint8Array>;
  #buffered = Buffer.alloc(0);

  constructor(name: string, chunks: AsyncIterator<Uint8Array>) {
    this.#name = name;
    this.#chunks = chunks;
  }

  /** Returns fewer bytes at the end of the stream. */
  async peek(length: number): Promise<Buffer> {
    const parts: Uint8Array[] = [this.#buffered];
    for (let available = this.#buffered.length; available < length;) {
      const next = await this.#chunks.next();
      if (next.done) break;
      parts.push(next.value);
      available += next.value.length;
    }
    if (parts.length > 1) this.#buffered = Buffer.concat(parts);
    return this.#buffered.subarray(0, length);
  }

  async read(length: number): Promise<Buffer> {
    const bytes = await this.peek(length);
    this.offset += bytes.length;
    if (bytes.length < length) throw this.#damaged(`truncated after ${this.offset} bytes`);
    this.#buffered = this.#buffered.subarray(length);
    this.hash.update(bytes);
    return bytes;
  }

  corrupt(reason: string): SnapshotError {
    return this.#damaged(`corrupt: ${reason}`);
  }

  #damaged(problem: string): SnapshotError {
    return new SnapshotError(`${this.#name} is ${problem}; copy it again, or use another snapshot`);
  }
}
