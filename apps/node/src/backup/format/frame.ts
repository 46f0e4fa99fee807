import { crc32 } from "node:zlib";
import { magic, newestFormat } from "./metadata.ts";
import { BackupError, truncatedBackupError, corruptBackupError } from "./backup-error.ts";

/**
 * A backup is one line of text followed by frames. A frame has a 4-byte body length, a 1-byte kind, the body, and a
 * CRC-32 seeded with the previous checksum, so that missing or reordered frames are detected.
 */
export const frameKinds = {
  /** The encryption parameters, in plaintext. */
  cipher: 1,
  metadata: 2,
  contents: 3,
  end: 4,
} as const;

const headerBytes = 5;
const checksumBytes = 4;
/** The maximum size of a frame body. It is well above the largest block, because a value is at most 2 MiB. */
const bodyBytesMax = 32 * 1024 * 1024;
const lineBytesMax = 64;

export interface Frame {
  readonly kind: number;
  readonly body: Buffer;
  /** All bytes of the frame. */
  readonly bytes: Buffer;
}

export function encodeFirstLine(format: number): Buffer {
  return Buffer.from(`${magic}${format}\n`);
}

/** Encodes the frames of one backup, in order. */
export class FrameWriter {
  #checksum: number;

  constructor(firstLine: Buffer) {
    this.#checksum = crc32(firstLine);
  }

  encode(kind: number, body: Uint8Array): Buffer {
    const frame = Buffer.allocUnsafe(headerBytes + body.length + checksumBytes);
    frame.writeUInt32LE(body.length, 0);
    frame[4] = kind;
    frame.set(body, headerBytes);
    const checked = frame.subarray(0, headerBytes + body.length);
    this.#checksum = crc32(checked, this.#checksum);
    frame.writeUInt32LE(this.#checksum, checked.length);
    return frame;
  }
}

/** Yields the verified frames of a backup. Throws a {@link BackupError} for invalid input. */
export async function* readFrames(
  chunks: AsyncIterable<Uint8Array>,
  onFirstLine: (line: Buffer) => void,
): AsyncGenerator<Frame, void, void> {
  const input = new ChunkReader(chunks);
  const line = await readFirstLine(input);
  onFirstLine(line);
  let checksum = crc32(line);
  for (let number = 1; ; number++) {
    const head = await input.readBytes(headerBytes);
    if (head.length === 0) return;
    const length = head.length < headerBytes ? 0 : head.readUInt32LE(0);
    // Validate the length before buffering that many bytes.
    if (length > bodyBytesMax) throw corruptBackupError(`frame ${number} has an invalid length of ${length} bytes`);
    const rest = await input.readBytes(length + checksumBytes);
    if (head.length < headerBytes || rest.length < length + checksumBytes)
      throw truncatedBackupError(`in the middle of frame ${number}`);
    checksum = crc32(rest.subarray(0, length), crc32(head, checksum));
    if (checksum !== rest.readUInt32LE(length)) throw corruptBackupError(`frame ${number} has a checksum mismatch`);
    yield { kind: head[4] ?? 0, body: rest.subarray(0, length), bytes: Buffer.concat([head, rest]) };
  }
}

async function readFirstLine(input: ChunkReader): Promise<Buffer> {
  const line = await input.readLine(lineBytesMax);
  const text = line.toString("latin1");
  const [, format, end] = /^(\d{1,9})(\n?)$/.exec(text.slice(magic.length)) ?? [];
  if (text.startsWith(magic) && format !== undefined && end !== "") {
    if (Number(format) <= newestFormat) return line;
    const what = `the backup has format ${format}, but this release reads only up to format ${newestFormat}`;
    throw new BackupError("NEWER_FORMAT", what, "use the release that wrote it, or a later one");
  }
  if (text.startsWith(magic) && text.endsWith("\r\n")) {
    throw corruptBackupError(
      "its line endings were converted, probably by a terminal (ssh -t, docker -t) or a text-mode transfer",
    );
  }
  const isBeginning = magic.startsWith(text) || (text.startsWith(magic) && end === "");
  if (line.length > 0 && isBeginning) throw truncatedBackupError("in the middle of its first line");
  const what = line.length === 0 ? "the file is empty" : "the file is not a quorate backup";
  throw new BackupError("NOT_A_BACKUP", what, "pass a file written by `quorate backup save` or `quorate rescue`");
}

/** Takes exact numbers of bytes from a stream of chunks. */
class ChunkReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #remaining: Buffer = Buffer.alloc(0);

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** Reads `length` bytes. Returns fewer only at the end of the stream. */
  async readBytes(length: number): Promise<Buffer> {
    const parts: Buffer[] = [];
    let bytes = 0;
    for (;;) {
      const part = this.#remaining.subarray(0, length - bytes);
      this.#remaining = this.#remaining.subarray(part.length);
      parts.push(part);
      bytes += part.length;
      if (bytes === length || !(await this.#loadNextChunk())) return parts.length === 1 ? part : Buffer.concat(parts);
    }
  }

  /** Reads through the next newline, up to `length` bytes. */
  async readLine(length: number): Promise<Buffer> {
    const bytes: Buffer[] = [];
    while (bytes.length < length) {
      const byte = await this.readBytes(1);
      bytes.push(byte);
      if (byte.length === 0 || byte[0] === 0x0a) break;
    }
    return Buffer.concat(bytes);
  }

  async #loadNextChunk(): Promise<boolean> {
    const { done, value } = await this.#chunks.next();
    if (done === true) return false;
    this.#remaining = Buffer.from(value.buffer, value.byteOffset, value.length);
    return true;
  }
}
