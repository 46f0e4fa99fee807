import type { Server } from "node:http";
import type { Socket } from "node:net";
import { isolated } from "../isolate.ts";
import type { Logger } from "../../base/log.ts";
import { Refusals } from "./rejection-log.ts";

/** How a TLS handshake begins. No text does. */
const handshake = 22;

/** What to do with a connection, by what its other end speaks. */
export interface Ways {
  readonly secure: (socket: Socket) => void;
  readonly plain: (socket: Socket) => void;
}

/** Waits for the first byte, which stays to be read, and hands the connection on. */
export function byFirstByte(socket: Socket, log: Logger, { secure, plain }: Ways): void {
  // Who leaves without a word is none of anybody's business.
  socket.on("error", () => undefined);
  // Half open, the connection of who has left would stay.
  const leave = (): void => void socket.destroy();
  const look = (): void => {
    const first: unknown = socket.read();
    if (!Buffer.isBuffer(first)) return;
    socket.off("readable", look).off("end", leave);
    socket.unshift(first);
    isolated(log, first[0] === handshake ? secure : plain)(socket);
  };
  socket.on("readable", look).once("end", leave);
}

const noTls = "it speaks TLS, and this port does not: it has to write http:// instead of https://";

/** Tells the log who speaks TLS to an HTTP server that does not; his answer is the server's. */
export function tellOfTls(server: Server, log: Logger): void {
  const refusals = new Refusals(log);
  server.on("clientError", ({ rawPacket }: Error & { readonly rawPacket?: Buffer }, socket) => {
    if (rawPacket?.[0] === handshake) refusals.tell((socket as Socket).remoteAddress, noTls);
  });
}

/** Hands on who speaks plainly, and tells the log of others. */
export function plainly(log: Logger, handOn: (socket: Socket) => void): (socket: Socket) => void {
  const refusals = new Refusals(log);
  const secure = (socket: Socket): void => {
    refusals.tell(socket.remoteAddress, noTls);
    // Whatever is no TLS tells its client the same.
    refusePlain(socket, "this port speaks no TLS: write http:// instead of https://\n");
  };
  return (socket) => byFirstByte(socket, log, { secure, plain: handOn });
}

/** Tells a caller that he speaks plainly where TLS is spoken. Every client shows some of it. */
export function refusePlain(
  socket: Socket,
  body: string = "this port speaks TLS: write https:// instead of http://\n",
): void {
  const head = `HTTP/1.1 400 Bad Request\r\ncontent-type: text/plain\r\ncontent-length: ${body.length}`;
  socket.end(`${head}\r\nconnection: close\r\n\r\n${body}`);
  // What is not read would reset the connection, and the answer would be lost with it.
  socket.resume();
  socket.setTimeout(1_000, () => socket.destroy());
}
