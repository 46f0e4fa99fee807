import { type ClientHttp2Session, type IncomingHttpHeaders, connect } from "node:http2";
import { unescape } from "node:querystring";
import type { SecureContextOptions } from "node:tls";
import { messageOf } from "@quorate/primitives";
import { FrameReader, frame } from "../server/grpc-frames.ts";
import type { Sparse } from "../wire/codec.ts";
import { EtcdError, isEtcdError } from "../wire/errors.ts";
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

function needsLogin(error: unknown): boolean {
  if (!(error instanceof EtcdError)) return false;
  // Any change of a user or role invalidates etcd's JSON Web Tokens.
  const isOutdated = error.message === "etcdserver: revision of auth store is old";
  return error.code === unauthenticated || isOutdated || isEtcdError(error, "userEmpty");
}

/** A gRPC connection to one etcd member. Calls reject with an `EtcdError` if etcd returns an error. */
export class Connection {
  readonly #url: string;
  readonly #session: ClientHttp2Session;
  #user: User | undefined;
  /** Undefined before the first login, and empty if authentication was disabled. */
  #token: { readonly token?: string } | undefined;
  #failure: unknown;

  constructor(url: string, tls: SecureContextOptions, user: User | undefined) {
    this.#url = url;
    this.#user = user;
    this.#session = connect(url, tls).on("error", (error) => (this.#failure = error));
  }

  /** Makes later calls log in as another user. */
  setUser(user: User): void {
    this.#user = user;
    this.#token = undefined;
  }

  call<Request, Response>(method: Method<Request, Response>, request: Sparse<Request>): Promise<Response> {
    return this.#withLogin(() => this.#unary(method, request));
  }

  /** Sends requests on one stream, for a method that answers each once. */
  callEach<Request, Response>(
    method: Method<Request, Response>,
    requests: readonly Sparse<Request>[],
  ): Promise<Response[]> {
    return this.#withLogin(() => this.#collect(method, requests));
  }

  /** Yields the responses as fast as the caller takes them. `poll` is a further request that is sent periodically. */
  stream<Request, Response>(
    method: Method<Request, Response>,
    request: Sparse<Request>,
    poll?: Sparse<Request>,
  ): AsyncGenerator<Response> {
    return this.#responses(method, [request], poll);
  }

  close(): void {
    this.#session.destroy();
  }

  async #withLogin<Result>(send: () => Promise<Result>): Promise<Result> {
    if (this.#user === undefined) return await send();
    try {
      if (this.#token !== undefined) return await send();
    } catch (error) {
      if (!needsLogin(error)) throw error;
    }
    try {
      this.#token = { token: (await this.#unary(authenticate, this.#user)).token };
    } catch (error) {
      if (!isEtcdError(error, "authNotEnabled")) throw error;
      this.#token = {};
    }
    return await send();
  }

  async *#responses<Request, Response>(
    method: Method<Request, Response>,
    requests: readonly Sparse<Request>[],
    poll?: Sparse<Request>,
  ): AsyncGenerator<Response> {
    const encode = (message: Sparse<Request>): Buffer => frame(method.request.encode(message));
    const body = Buffer.concat(requests.map(encode));
    try {
      const reader = new FrameReader(messageBytesMax);
      for await (const chunk of this.#exchange(method.path, body, poll ? encode(poll) : undefined)) {
        for (const { flag, message } of reader.push(chunk)) {
          if (flag !== 0)
            throw new EtcdError(13, `etcd at ${this.#url} sent a compressed response without being asked`);
          yield method.response.decode(message);
        }
      }
    } catch (cause) {
      if (cause instanceof EtcdError) throw cause;
      throw new Error(`the request to etcd at ${this.#url} failed: ${messageOf(this.#failure ?? cause)}`, { cause });
    }
  }

  async #unary<Request, Response>(method: Method<Request, Response>, request: Sparse<Request>): Promise<Response> {
    return (await this.#collect(method, [request]))[0] as Response;
  }

  async #collect<Request, Response>(
    method: Method<Request, Response>,
    requests: readonly Sparse<Request>[],
  ): Promise<Response[]> {
    const responses = await Array.fromAsync(this.#responses(method, requests));
    if (responses.length < requests.length) throw new Error(`etcd at ${this.#url} sent no response to ${method.path}`);
    return responses;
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
