import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { ConnectionError } from "fastify";
import { connectionOf, excessBytesMessage } from "./connection.ts";
import { problemType, invalidRequestError, reasonPhraseOf } from "./problem.ts";

/** Throws an HttpError for headers that HTTP forbids but the parser accepts. */
export function checkHeaders({ httpVersion, headers, rawHeaders }: IncomingMessage): void {
  if (httpVersion === "1.1" && headers.host === undefined)
    throw invalidRequestError(400, "an HTTP/1.1 request must have a Host header");
  const hosts = rawHeaders.filter(
    (name, index) => index % 2 === 0 && name.length === 4 && name.toLowerCase() === "host",
  );
  if (hosts.length > 1) throw invalidRequestError(400, `the request must have one Host header, got ${hosts.length}`);
  const { expect } = headers;
  if (expect !== undefined && expect.toLowerCase() !== "100-continue")
    throw invalidRequestError(417, `Expect must be 100-continue, got ${expect}`);
}

/** Handles `Expect: 100-continue`, so that a client need not send a body that is too large. */
export function handleExpectContinue(server: Server, bodyLimitOf: (request: IncomingMessage) => number): void {
  server.on("checkContinue", (request: IncomingMessage, response: ServerResponse) => {
    if (Number(request.headers["content-length"] ?? 0) <= bodyLimitOf(request)) response.writeContinue();
    server.emit("request", request, response);
  });
  server.on("checkExpectation", (request, response) => server.emit("request", request, response));
}

/**
 * Handles a parser error. If a request is still open, the invalid bytes may be the rest of its body: it is rejected if
 * it has not started, and otherwise gets its real response, which is the last on the connection.
 */
export function handleParserError(error: ConnectionError, socket: Socket): void {
  if (error.code === "ECONNRESET" || !socket.writable) return void socket.destroy();
  const [status, detail] = describeParserError(error);
  const connection = connectionOf(socket);
  const { last } = connection;
  if (last === undefined) return writeProblem(socket, status, detail);
  last.response.once("close", () => socket.end());
  connection.markBroken(
    last.request.complete
      ? invalidRequestError(400, `${excessBytesMessage} (${detail})`)
      : invalidRequestError(status, detail),
  );
}

function describeParserError({ code, message }: ConnectionError): readonly [status: number, detail: string] {
  if (code === "HPE_HEADER_OVERFLOW") return [431, "the request line and headers must be at most 16 KiB"];
  if (code === "ERR_HTTP_REQUEST_TIMEOUT") return [408, "timed out waiting for the rest of the request"];
  return [400, message];
}

/** Writes a problem document directly to the socket. */
function writeProblem(socket: Socket, status: number, detail: string): void {
  const title = reasonPhraseOf(status);
  const facts = { type: "about:blank", title, status, detail, reason: "INVALID_ARGUMENT", outcome: "not-applied" };
  const body = JSON.stringify(facts);
  const head = `HTTP/1.1 ${status} ${title}\r\ncontent-type: ${problemType}\r\ncontent-length: ${Buffer.byteLength(body)}`;
  socket.end(`${head}\r\nconnection: close\r\n\r\n${body}`);
}
