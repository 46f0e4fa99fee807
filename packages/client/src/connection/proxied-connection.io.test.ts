import { once } from "node:events";
import { type ServerHttp2Session, type ServerHttp2Stream, createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { eventually } from "@quorate/harness/wait";
import { operatePath, services } from "@quorate/protos/calls";
import { expect, it, onTestFinished } from "vitest";
import { proxiedSessionsMax } from "../limits.ts";
import type { Ended } from "./call.ts";
import { http2Transport } from "./http2-transport.ts";

const { Lock, Lease, Effect } = services;

/** Connects to a server that responds at once to renewals, and to other calls when the test lets it. */
async function connectToServer(maxConcurrentStreams?: number) {
  const server = createServer(maxConcurrentStreams === undefined ? {} : { settings: { maxConcurrentStreams } });
  const [sessions, waiting] = [new Set<ServerHttp2Session>(), [] as ServerHttp2Stream[]];
  const respond = (stream: ServerHttp2Stream) => stream.respond({ "grpc-status": "0" }, { endStream: true });
  server.on("session", (session) => sessions.add(session.on("close", () => sessions.delete(session))));
  server.on("stream", (stream: ServerHttp2Stream, headers) => {
    stream.on("error", () => {}).resume();
    stream.on("end", () => (headers[":path"] === Lease.KeepAlive.path ? respond(stream) : waiting.push(stream)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const connection = (await http2Transport().connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
    .ready)!;
  onTestFinished(() => {
    connection.destroy();
    server.close();
  });
  const call = ({ path }: { readonly path: string }) =>
    new Promise<Ended["kind"]>((resolve) => {
      const started = connection.call(path, undefined, { message: () => {}, ended: ({ kind }) => resolve(kind) });
      started.write(new Uint8Array(1));
      started.end();
    });
  return { server, connection, sessions, waiting, call, respond };
}

it("behind a limit on streams, all blocking calls reach the server, and a renewal does not wait for them", async () => {
  const { connection, sessions, waiting, call, respond } = await connectToServer(8);
  const blocked = [Lock.Acquire, Lock.Holder, Effect.Poll].flatMap((each) =>
    Array.from({ length: 10 }, () => call(each)),
  );
  await eventually(() => expect(waiting).toHaveLength(30));
  expect([await call(Lease.KeepAlive), connection.isProxied, sessions.size]).toEqual(["ok", true, 5]);
  connection.retire();
  for (const stream of waiting) respond(stream);
  expect(new Set(await Promise.all(blocked))).toEqual(new Set(["ok"]));
  await eventually(() => expect(sessions.size).toBe(0));
});

it("sessions take turns, so that a burst leaves streams for a renewal", async () => {
  const { connection, waiting, call, respond } = await connectToServer(proxiedSessionsMax + 1);
  const first = Array.from({ length: proxiedSessionsMax }, () => call({ path: operatePath }));
  const turn = Promise.withResolvers<void>();
  const last = connection.call(operatePath, undefined, { message() {}, drained: turn.resolve, ended() {} });
  expect([last.startsBlocked, await call(Lease.KeepAlive)]).toEqual([true, "ok"]);
  await eventually(() => expect(waiting).toHaveLength(proxiedSessionsMax));
  for (const stream of waiting.splice(0)) respond(stream);
  await Promise.all([...first, turn.promise]);
  last.end();
  await eventually(() => expect(waiting).toHaveLength(1));
});

it("if a proxy accepts no further connection, the excess calls are unsent and renewals continue", async () => {
  const { server, call } = await connectToServer(4);
  server.maxConnections = 1;
  const [, , excess] = [call(Lock.Acquire), call(Lock.Acquire), call(Lock.Acquire)];
  expect([await excess, await call(Lease.KeepAlive)]).toEqual(["unsent", "ok"]);
});

it("closing the connection ends the blocking calls on the further ones, also while they open", async () => {
  const { connection, sessions, waiting, call } = await connectToServer(2);
  const blocked = [call(Lock.Acquire), call(Lock.Acquire), call(Lock.Acquire)];
  await eventually(() => expect(waiting).toHaveLength(3));
  blocked.push(call(Lock.Acquire));
  connection.destroy();
  expect(await Promise.all(blocked)).toEqual(["error", "error", "error", "unsent"]);
  await eventually(() => expect(sessions.size).toBe(0));
});

it("a server without a limit on streams gets one connection, and is not taken for a proxy", async () => {
  const { connection, sessions, waiting, call } = await connectToServer();
  for (let index = 0; index < 200; index++) void call(Lock.Acquire);
  await eventually(() => expect(waiting).toHaveLength(200));
  expect([connection.isProxied, sessions.size]).toEqual([false, 1]);
});
