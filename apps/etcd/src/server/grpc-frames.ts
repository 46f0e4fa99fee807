import * as frames from "@quorate/client/frames";
import { EtcdError } from "../wire/errors.ts";

export { frame } from "@quorate/client/frames";

export function messageTooLarge(bytes: number, maxBytes: number): EtcdError {
  return new EtcdError(8, `grpc: received message larger than max (${bytes} vs. ${maxBytes})`);
}

/** The encodings of requests that a gateway reads. */
export const acceptedEncodings: readonly string[] = ["identity", "gzip"];

/** Throws if a gateway cannot read a request with this Compressed-Flag. */
export function requireAcceptedCompression(flag: number, encoding: string): void {
  const fault = frames.checkCompression(flag, encoding, acceptedEncodings);
  if (fault !== undefined) throw new EtcdError(fault.code === "INTERNAL" ? 13 : 12, `grpc: ${fault.details}`);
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
