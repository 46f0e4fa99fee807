import { once } from "node:events";
import { type ServerHttp2Session, connect } from "node:http2";
import { Server, type ServerDuplexStream } from "@grpc/grpc-js";
import { expect, it, onTestFinished } from "vitest";
import { adjustHttp2Servers } from "./http2-server.ts";
import { bindFreePort } from "./server.test-support.ts";

/** Throws if an upgrade of Node.js has removed the field. */
function streamsOf(session: ServerHttp2Session): ReadonlyMap<number, unknown> {
  const symbol = Object.getOwnPropertySymbols(session).find(({ description }) => description === "state");
  return Reflect.get(session, symbol as symbol).streams;
}

it("moves the open calls of a busy connection to a new table, where they go on and end with it", async () => {
  const server = new Server();
  onTestFinished(() => server.forceShutdown());
  const accepted = Promise.withResolvers<ServerHttp2Session>();
  adjustHttp2Servers(
    server,
    {},
    () => false,
    (created) => created.on("session", accepted.resolve),
  );
  const cancelled = Promise.withResolvers<void>();
  const asIs = (bytes: Buffer): Buffer => bytes;
  const echo = (call: ServerDuplexStream<Buffer, Buffer>) =>
    call.on("data", (message) => call.write(message)).on("cancelled", cancelled.resolve);
  server.register("/test/Echo", echo, asIs, asIs, "bidi");
  const client = connect(`http://127.0.0.1:${await bindFreePort(server)}`).on("error", () => {});
  onTestFinished(() => client.destroy());
  const call = (path: string) =>
    client.request({ ":method": "POST", ":path": path, "content-type": "application/grpc" }).on("error", () => {});
  const open = call("/test/Echo");
  const session = await accepted.promise;
  const first = streamsOf(session);

  for (let count = 0; count < 100; count++) await once(call("/test/Unknown").end().resume(), "close");

  expect(streamsOf(session)).not.toBe(first);
  const message = Buffer.of(0, 0, 0, 0, 1, 7);
  open.write(message);
  expect(await once(open, "data")).toEqual([message]);
  session.destroy();
  await cancelled.promise;
});
