import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { Http2Connection } from "./http2-connection.ts";

it("closes the socket of a connection attempt that is cancelled before the host answers", () => {
  const sockets: Socket[] = [];
  const onSocket = (message: unknown) => void sockets.push((message as { socket: Socket }).socket);
  subscribe("net.client.socket", onSocket);
  onTestFinished(() => void unsubscribe("net.client.socket", onSocket));
  const neverResolve = (): void => {};
  Http2Connection.open(
    "http://localhost:1",
    { isGiven: false, current: () => expect.unreachable() },
    neverResolve,
  ).cancel();
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true]);
});
