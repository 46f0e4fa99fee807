import { once } from "node:events";
import { type Server, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { WireReader } from "@quorate/protos/contract";

/** A span that was received over OTLP. */
export interface ReceivedSpan {
  readonly traceId: string;
  readonly id: string;
  /** Empty for the first span of a trace. */
  readonly parentId: string;
  readonly name: string;
  readonly traceState: string;
  /** The message of an error status. */
  readonly error: string | undefined;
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
    const readText = (number: number, encoding: "hex" | "utf8"): string =>
      readFields(span, number)[0]?.toString(encoding) ?? "";
    return {
      traceId: readText(1, "hex"),
      id: readText(2, "hex"),
      parentId: readText(4, "hex"),
      name: readText(5, "utf8"),
      traceState: readText(3, "utf8"),
      error: readFields(span, 15)
        .flatMap((status) => readFields(status, 2))[0]
        ?.toString(),
    };
  });
}

/** Returns the length-delimited fields of a message that have this field number. */
function readFields(message: Buffer, wanted: number): readonly Buffer[] {
  const found: Buffer[] = [];
  const reader = new WireReader(message);
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === wanted) found.push(reader.bytes());
    else reader.skip();
  }
  return found;
}
