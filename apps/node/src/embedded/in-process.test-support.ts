import { type TransportConnection, connectWith } from "@quorate/client/local";
import { hangMs } from "@quorate/harness/wait";
import { RpcServer, type Services, inProcessConnection } from "@quorate/services/internal";
import { onTestFinished } from "vitest";

/** Connects to a node as the program that embeds it does. The client is closed after the test. */
export function connectAsEmbedder(node: Services): TransportConnection {
  const server = new RpcServer(node);
  const connect = () => ({ ready: Promise.resolve(inProcessConnection(server, { isEmbedder: true })), cancel() {} });
  const options = { endpoints: ["http://node:1"], timeoutMs: hangMs, discovery: false, isEmbedded: true };
  const connection = connectWith({ connect, diagnose: () => Promise.resolve("") }, options);
  onTestFinished(() => connection.close());
  return connection;
}
