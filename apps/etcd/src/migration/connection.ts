import { type ClientHttp2Session, type IncomingHttpHeaders, connect } from "node:http2";
import { unescape } from "node:querystring";
import type { SecureContextOptions } from "node:tls";
import { messageOf } from "@quorate/primitives";
import { FrameReader, frame } from "../server/grpc-frames.ts";
import type { Sparse } from "../wire/codec.ts";
import { EtcdError } from "../wire/errors.ts";
import { type Method, methods } from "../wire/methods.ts";

export interface User {
  readonly name: string;
  readonly password: string;
}

const { authenticate } = methods;
const messageBytesMax = 64 * 2 ** 20;
const unauthenticated = 16;
const pollIntervalMs = 500;
export const responseTimeoutMs = 60_000;

/** A gRPC connection to one etcd member. Calls reject with an `EtcdError` if etcd returns an error. */
export class Connection {
  readonly #url: string;
  readonly #session: ClientHttp2Session;
  readonly #user: User | undefined;
  #token: { readonly token: string } | undefined;
  #failure: unknown;

  constructor(url: string, tls: SecureContextOptions, user: User | undefined) {
    this.#url = url;
    this.#user = user;
    this.#session = connect(url, tls).on("error", (error) => (this.#failure = error));
  }

  async call<Request, Response>(method: Method<Request, Response>, request: Sparse<Request>): Promise<Response> {
    if (this.#user === undefined) return await this.#unary(method, request);
    try {
      if (this.#token !== undefined) return await this.#unary(method, request);
    } catch (error) {
      if (!(error instanceof EtcdError && error.code === unauthenticated)) throw error;
    }
    this.#token = { token: (await this.#unary(authenticate, this.#user)).token };
    return await this.#unary(method, request);
  }

  /** Yields the responses as fast as the caller takes them. `poll` is a further request that is sent periodically. */
  async *stream<Request, Response>(
    method: Method<Request, Response>,
    request: Sparse<Request>,
    poll?: Sparse<Request>,
  ): AsyncGenerator<Response> {
    const encode = (message: Sparse<Request>): Buffer => frame(method.request.encode(message));
    try {
      const reader = new FrameReader(messageBytesMax);
      for await (const chunk of this.#exchange(method.path, encode(request), poll ? encode(poll) : undefined)) {
        for (const { message } of reader.push(chunk)) yield method.response.decode(message);
      }
    } catch (cause) {
      if (cause instanceof EtcdError) throw cause;
      throw new Error(`the request to etcd at ${this.#url} failed: ${messageOf(this.#failure ?? cause)}`, { cause });
    }
  }

  close(): void {
    this.#session.destroy();
  }

  async #unary<Request, Response>(method: Method<Request, Response>, request: Sparse<Request>): Promise<Response> {
    let last: Response | undefined;
    for await (const response of this.stream(method, request)) last = response;
    if (last === undefined) throw new Error(`etcd at ${this.#url} sent no response to ${method.path}`);
    return last;
  }

  async *#exchange(path: string, request: Buffer, poll: Buffer | undefined): AsyncGenerator<Buffer> {
    const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc", te: "trailers" };
    const stream = this.#session.request(path === authenticate.path ? headers : { ...headers, ...this.#token });
    let status: IncomingHttpHeaders = {};
    for (const event of ["response", "trailers"]) stream.on(event, (fields: IncomingHttpHeaders) => (status = fields));
    const timeout = setTimeout(() => stream.destroy(new Error("it timed out")), responseTimeoutMs);
    const polling = poll && setInterval(() => stream.writable && stream.write(poll), pollIntervalMs);
    try {
      stream.write(request);
      if (poll === undefined) stream.end();
      for await (const chunk of stream) {
        timeout.refresh();
        yield chunk as Buffer;
      }
    } finally {
      clearTimeout(timeout);
      clearInterval(polling);
    }
    const { "grpc-status": code, "grpc-message": message } = status;
    if (code === undefined) throw new Error("it ended without a gRPC status; check the URL and the TLS flags");
    if (code !== "0") throw new EtcdError(Number(code), unescape(String(message)));
  }
}
