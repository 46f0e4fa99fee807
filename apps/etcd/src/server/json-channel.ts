import { STATUS_CODES } from "node:http";
import type { Readable, Writable } from "node:stream";
import type { Part } from "../wire/codec.ts";
import { EtcdError } from "../wire/errors.ts";
import type { Rpc } from "./rpcs.ts";
import type { Channel } from "./calls.ts";
import { messageTooLarge } from "./grpc-frames.ts";
import { JsonPartConverter, fromJson, toJson } from "./json-codec.ts";
import { type Exchange, respond } from "./listener.ts";

/** The HTTP status for each gRPC code. */
const httpStatuses = [200, 408, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401];
const jsonType = "application/json";
/** A request counts this many times its size, because it also exists as text, as parsed strings and as decoded bytes. */
const textCopies = 2;

/** The fields of an error differ between builds of etcd 3.5, so errors have those of all. */
export function respondWithError(exchange: Exchange, { code, message }: EtcdError): void {
  respond(exchange, httpStatuses[code] ?? 500, JSON.stringify({ error: message, code, message }), jsonType);
}

/** A call of the JSON API. A stream reads consecutive objects, and writes one per line and HTTP chunk. */
export class JsonChannel implements Channel {
  readonly input: Readable;
  readonly output: Writable;
  readonly timeoutMs: undefined;
  readonly requiresLeader: boolean;
  readonly defaultRequest: Uint8Array = new Uint8Array();
  readonly #exchange: Exchange;
  readonly #rpc: Rpc;
  readonly #maxBytes: number;
  readonly #objects: ObjectSplitter;
  #hasResponded = false;
  /** The depth within a response that is being written in parts. */
  #openMessages = 0;

  constructor(exchange: Exchange, rpc: Rpc, maxBytes: number, elementsMax: number) {
    this.input = exchange.input;
    this.output = exchange.output;
    this.requiresLeader = exchange.headers["grpc-metadata-hasleader"] === "true";
    this.#exchange = exchange;
    this.#rpc = rpc;
    this.#maxBytes = maxBytes;
    // The factor leaves room for the fields of each element.
    this.#objects = new ObjectSplitter(4 * elementsMax);
  }

  get bufferedBytes(): number {
    return this.#objects.pending.length;
  }

  *read(chunk: Buffer, reserve?: (bytes: number) => void): Iterable<Uint8Array> {
    // Requests that were refused halfway would leave more garbage than the admitted ones use.
    const announcedBytes = Number(this.#exchange.headers["content-length"] ?? 0);
    reserve?.(textCopies * Math.max(announcedBytes, this.bufferedBytes + chunk.length));
    for (const text of this.#objects.push(chunk)) {
      const request = fromJson(this.#rpc.method.request.type, text);
      if (request.length > this.#maxBytes) throw messageTooLarge(request.length, this.#maxBytes);
      yield request;
    }
    // The factor leaves room for base64 and the field names.
    if (this.bufferedBytes > 2 * this.#maxBytes) throw messageTooLarge(this.bufferedBytes, 2 * this.#maxBytes);
  }

  startParts(): (part: Part) => void {
    const converter = new JsonPartConverter();
    const isStream = "stream" in this.#rpc;
    if (!this.#hasResponded) this.#exchange.writeHead(200, { "content-type": jsonType });
    this.#hasResponded = true;
    this.#openMessages = 1;
    this.output.write(isStream ? '{"result":{' : "{");
    return (part) => {
      this.#openMessages += part.kind === "start" ? 1 : part.kind === "end" ? -1 : 0;
      this.output.write(converter.convert(part) + (isStream && this.#openMessages === 0 ? "}\n" : ""));
    };
  }

  write(response: Uint8Array): void {
    const { type } = this.#rpc.method.response;
    if ("unary" in this.#rpc) respond(this.#exchange, 200, toJson(type, response), jsonType);
    else {
      if (!this.#hasResponded) this.#exchange.writeHead(200, { "content-type": jsonType });
      this.output.write(`{"result":${toJson(type, response)}}\n`);
    }
    this.#hasResponded = true;
  }

  end(error: EtcdError | undefined): void {
    if (this.output.writableEnded || this.output.destroyed) return;
    // The status of a large response has been sent, so only a reset shows that it is incomplete.
    if (this.#hasResponded && error !== undefined && ("unary" in this.#rpc || this.#openMessages > 0))
      this.output.destroy(error);
    else if (this.#hasResponded) this.output.end(error && formatStreamError(error));
    else if (error === undefined) respond(this.#exchange, 200, "", jsonType);
    else if ("stream" in this.#rpc)
      respond(this.#exchange, httpStatuses[error.code] ?? 500, formatStreamError(error), jsonType);
    else respondWithError(this.#exchange, error);
  }
}

function formatStreamError({ code, message }: EtcdError): string {
  const status = httpStatuses[code] ?? 500;
  return JSON.stringify({
    error: { code, grpc_code: code, http_code: status, message, http_status: STATUS_CODES[status] },
  });
}

/** Finds the ends of consecutive JSON objects, which need no separator, and rejects one that is too wide to parse. */
class ObjectSplitter {
  /** The start of an incomplete object, with one character per byte. */
  pending = "";
  #depth = 0;
  #state: "structure" | "string" | "escape" = "structure";
  /** The objects, arrays, commas and colons of the current object. Parsing takes up to 300 bytes for each. */
  #elements = 0;
  readonly #elementsMax: number;

  constructor(elementsMax: number) {
    this.#elementsMax = elementsMax;
  }

  *push(chunk: Buffer): Iterable<string> {
    const text = chunk.toString("latin1");
    let start = 0;
    for (let index = 0; index < text.length; index++) {
      // Nearly all of a large request is in strings, and this loop would take longer than the rest of the call.
      if (this.#state === "string") index = skipStringContent(text, index);
      const character = text.charAt(index);
      if (this.#depth === 0 && character !== "{") {
        if (!" \t\r\n".includes(character))
          throw new EtcdError(3, `a request must be a JSON object, got '${character}'`);
        start = index + 1;
      } else if (this.#state === "escape") this.#state = "string";
      else if (character === '"') this.#state = this.#state === "string" ? "structure" : "string";
      else if (this.#state === "string") this.#state = character === "\\" ? "escape" : "string";
      else if ("{[,:".includes(character)) this.#addElement(character);
      else if (character === "}" && --this.#depth === 0) {
        const object = this.pending + text.slice(start, index + 1);
        [this.pending, this.#elements, start] = ["", 0, index + 1];
        yield Buffer.from(object, "latin1").toString();
      }
    }
    this.pending += text.slice(start);
  }

  #addElement(character: string): void {
    if (character === "{") this.#depth++;
    if (++this.#elements > this.#elementsMax)
      throw new EtcdError(3, `a request must have at most ${this.#elementsMax} objects, arrays, commas and colons`);
  }
}

const quoteOrBackslash = /["\\]/g;

/** Returns the index of the next quote or backslash, or the length of the text. */
function skipStringContent(text: string, index: number): number {
  // A search costs more than a character of the loop, so a run of escapes avoids it.
  if (text[index] === "\\") return index;
  quoteOrBackslash.lastIndex = index;
  return quoteOrBackslash.test(text) ? quoteOrBackslash.lastIndex - 1 : text.length;
}
