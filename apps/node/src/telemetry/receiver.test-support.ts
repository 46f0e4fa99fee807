import { once } from "node:events";
import { type Server, createServer } from "node:http";
import type { AddressInfo } from "node:net";

/** A span that was received over OTLP. */
export interface ReceivedSpan {
  readonly traceId: string;
  readonly id: string;
  /** Empty for the first span of a trace. */
  readonly parentId: string;
  readonly name: string;
  readonly traceState: string;
}

/** A fake OTLP collector for http/protobuf that records the received spans. */
export class OtlpReceiver {
  readonly spans: ReceivedSpan[] = [];
  /** The HTTP status with which it responds. */
  status = 200;
  readonly #server: Server = createServer((request, response) => {
    const parts: Buffer[] = [];
    request.on("data", (part: Buffer) => parts.push(part));
    request.on("end", () => {
      if (request.url === "/v1/traces") this.spans.push(...decodeSpans(Buffer.concat(parts)));
      response.writeHead(this.status).end();
    });
  });

  /** Resolves with the URL. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}

/** Decodes the spans of an export request, using the field numbers of opentelemetry/proto/trace/v1. */
function decodeSpans(message: Buffer): readonly ReceivedSpan[] {
  const spans = readFields(message, 1).flatMap((resource) =>
    readFields(resource, 2).flatMap((scope) => readFields(scope, 2)),
  );
  return spans.map((span) => {
    const text = (number: number, encoding: "hex" | "utf8"): string =>
      readFields(span, number)[0]?.toString(encoding) ?? "";
    return {
      traceId: text(1, "hex"),
      id: text(2, "hex"),
      parentId: text(4, "hex"),
      name: text(5, "utf8"),
      traceState: text(3, "utf8"),
    };
  });
}

/** Returns the length-delimited fields of a message that have this field number. */
function readFields(message: Buffer, wanted: number): readonly Buffer[] {
  const found: Buffer[] = [];
  let at = 0;
  const varint = (): number => {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = message[at++] ?? 0;
      value += (byte % 128) * factor;
      if (byte < 128) return value;
    }
  };
  while (at < message.length) {
    const tag = varint();
    const [number, type] = [Math.floor(tag / 8), tag % 8];
    if (type === 0) varint();
    else if (type === 2) {
      const length = varint();
      if (number === wanted) found.push(message.subarray(at, at + length));
      at += length;
    } else at += type === 1 ? 8 : 4;
  }
  return found;
}
