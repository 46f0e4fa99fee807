import type { ServerHttp2Stream } from "node:http2";
import { type Unsent, sliceBytes } from "@quorate/services/internal";

type Done = (error?: Error | null) => void;

/** The calls of a connection that are writing a slice, in the order in which they began it. */
const writersByConnection = new WeakMap<object, Set<Unsent>>();

/**
 * Makes a stream write large messages in slices, and report their progress: Node.js reports only the end of a write.
 * The caller must wait for each write before it begins the next, as grpc-js does. `unsent` is closed with the stream.
 */
export function trackWrites(stream: ServerHttp2Stream, unsent: Unsent): void {
  const write = stream.write.bind(stream) as (bytes: Buffer, done: Done) => boolean;
  const writers = writersByConnection.getOrInsertComputed(stream.session ?? stream, () => new Set());
  const writeSlices = (bytes: Buffer, done: Done): boolean => {
    writers.add(unsent);
    return write(bytes.subarray(0, sliceBytes), (error) => {
      recordWritten(writers, unsent, error ? 0 : Math.min(bytes.length, sliceBytes));
      if (error || bytes.length <= sliceBytes || !stream.writable) done(error);
      else writeSlices(bytes.subarray(sliceBytes), done);
    });
  };
  stream.write = writeSlices as typeof stream.write;
  stream.once("close", () => {
    writers.delete(unsent);
    unsent.close();
  });
}

/** The later slices on a connection wait behind this one. An earlier one has been overtaken, so its client is not reading. */
function recordWritten(writers: Set<Unsent>, writer: Unsent, bytes: number): void {
  let isBehind = false;
  for (const other of writers) {
    isBehind ||= other === writer;
    if (isBehind && bytes > 0) other.progress(bytes);
  }
  writers.delete(writer);
}
