import http from "node:http";
import https from "node:https";
import type { Socket } from "node:net";
import { messageOf } from "@quorate/primitives";
import type { PeerTransport } from "../log/api.ts";
import type { BufferBudget } from "./buffer-budget.ts";
import type { Certificates } from "./certificates.ts";
import { FrameReader, frame } from "./grpc-frames.ts";
import type { TlsPolicy } from "./tls-policy.ts";

// A gateway opens a tunnel on the client port of another with CONNECT, and then exchanges bare frames, one request at a
// time. That costs much less than an HTTP request per message. A response with the flag set is an error message.

const tunnelTarget = "quorate-etcd-peer.invalid:1";
const messageBytesMax = 16 * 2 ** 20;
const idleTunnelsMax = 8;
const errorFlag = 1;
/** The time from the first byte of a request to the last of its response. The sender gives up much sooner. */
const exchangeTimeoutMs = 60_000;

/** Serves the requests of another gateway's {@link PeerTunnels}. */
export function acceptTunnel(
  request: http.IncomingMessage,
  socket: Socket,
  budget: BufferBudget,
  serve: (request: Uint8Array) => Promise<Uint8Array>,
): void {
  if (request.url !== tunnelTarget) return void socket.resume().end("HTTP/1.1 404 Not Found\r\n\r\n");
  socket.write("HTTP/1.1 200 OK\r\n\r\n");
  const holder = { evict: (): void => void socket.destroy() };
  let unanswered: Buffer | undefined;
  let deadline: NodeJS.Timeout | undefined;
  const account = (): void => {
    const bytes = socket.destroyed ? 0 : reader.bufferedBytes + (unanswered?.length ?? 0) + socket.writableLength;
    budget.update(holder, bytes);
    if (bytes > 0) deadline ??= setTimeout(holder.evict, exchangeTimeoutMs);
    else {
      clearTimeout(deadline);
      deadline = undefined;
    }
  };
  const respond = (response: Uint8Array, flag?: number): void => {
    unanswered = undefined;
    socket.write(frame(response, flag), account);
    account();
  };
  const reader = onFrames(socket, (message) => {
    if (unanswered || socket.writableLength > 2 * messageBytesMax)
      throw new Error("the previous request is unfinished");
    unanswered = message;
    serve(message).then(respond, (error: unknown) => respond(Buffer.from(messageOf(error)), errorFlag));
  });
  socket.on("data", account).on("close", account);
}

interface Tunnel {
  readonly url: string;
  readonly socket: Socket;
  pending?: PromiseWithResolvers<Uint8Array>;
}

/** A pool of connections to other gateways. */
export class PeerTunnels {
  readonly #certificates: Certificates;
  readonly #requiresTls: boolean;
  readonly #policy: TlsPolicy | undefined;
  #idle: Tunnel[] = [];

  constructor(certificates: Certificates, requiresTls: boolean, policy?: TlsPolicy) {
    this.#policy = policy;
    this.#certificates = certificates;
    this.#requiresTls = requiresTls;
  }

  readonly send: PeerTransport = async (url, request, signal) => {
    const index = this.#idle.findLastIndex((idle) => idle.url === url);
    const tunnel = index < 0 ? await this.#open(url, signal) : (this.#idle.splice(index, 1)[0] as Tunnel);
    const abort = (): void => void tunnel.socket.destroy();
    if (signal.aborted) abort();
    signal.addEventListener("abort", abort);
    try {
      tunnel.pending = Promise.withResolvers();
      tunnel.socket.write(frame(request));
      return await tunnel.pending.promise;
    } finally {
      signal.removeEventListener("abort", abort);
      if (!tunnel.socket.destroyed && this.#idle.push(tunnel) > idleTunnelsMax) this.#idle.shift()?.socket.destroy();
    }
  };

  /** Closes the idle connections. The signals of pending requests close the others. */
  close(): void {
    for (const { socket } of this.#idle) socket.destroy();
  }

  async #open(url: string, signal: AbortSignal): Promise<Tunnel> {
    const isSecure = url.startsWith("https:");
    if (this.#requiresTls && !isSecure) throw new Error("it does not use TLS, but this gateway does");
    await this.#certificates.reloadIfChanged?.();
    const options = {
      method: "CONNECT",
      path: tunnelTarget,
      headers: { host: new URL(url).host },
      agent: false,
      signal,
    };
    const request = isSecure
      ? https.request(url, { ...options, ...this.#certificates(), ...this.#policy?.protocol })
      : http.request(url, options);
    const socket = await new Promise<Socket>((resolve, reject) => {
      request.on("error", reject).end();
      request.on("connect", ({ statusCode }, connection) => {
        if (statusCode === 200) return resolve(connection);
        connection.destroy();
        reject(new Error(`it responded with HTTP status ${statusCode}`));
      });
    });
    const tunnel: Tunnel = { url, socket };
    const fail = (error: Error): void => tunnel.pending?.reject(error);
    socket.setNoDelay().setKeepAlive(true, 30_000).on("error", fail);
    socket.on("close", () => {
      this.#idle = this.#idle.filter((idle) => idle !== tunnel);
      fail(new Error("the connection was closed"));
    });
    onFrames(socket, (message, flag) =>
      flag === errorFlag ? fail(new Error(message.toString())) : tunnel.pending?.resolve(message),
    );
    return tunnel;
  }
}

function onFrames(socket: Socket, handle: (message: Buffer, flag: number) => void): FrameReader {
  const reader = new FrameReader(messageBytesMax);
  socket.on("data", (chunk: Buffer) => {
    try {
      for (const { message, flag } of reader.push(chunk)) handle(message, flag);
    } catch (error) {
      socket.destroy(error as Error);
    }
  });
  return reader;
}
