import * as frames from "@quorate/client/frames";
import { EtcdError } from "../wire/errors.ts";

export { frame } from "@quorate/client/frames";

export function messageTooLarge(bytes: number, maxBytes: number): EtcdError {
  return new EtcdError(8, `grpc: received message larger than max (${bytes} vs. ${maxBytes})`);
}

/** Throws etcd's error as soon as a prefix exceeds the limit. */
export class FrameReader extends frames.FrameReader {
  constructor(maxBytes: number, reserve?: (bytes: number) => void) {
    super((length) => {
      if (length > maxBytes) throw messageTooLarge(length, maxBytes);
      reserve?.(length);
    });
  }
}
