import { once } from "node:events";
import { type ClientHttp2Session, type ServerHttp2Stream, connect, constants, createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { limitStreamsPerTurn } from "./stream-limits.ts";

async function request(session: ClientHttp2Session): Promise<number> {
  const stream = session.request({ ":path": "/" }).on("error", () => {});
  await new Promise((resolve) => stream.resume().on("close", resolve));
  return stream.rstCode;
}

it("R89: refuses the streams that exceed the limit on all connections together, and serves them when repeated", async () => {
  const server = createServer().on("session", limitStreamsPerTurn(20));
  let served = 0;
  server.on("stream", (stream: ServerHttp2Stream) => {
    served++;
    stream.respond({}, { endStream: true });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const sessions = Array.from({ length: 5 }, () =>
    connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`),
  );
  onTestFinished(() => {
    for (const session of sessions) session.destroy();
    server.close();
  });
  await Promise.all(sessions.map((session) => once(session, "localSettings")));
  await Promise.all(sessions.map((session) => new Promise((resolve) => session.ping(resolve))));

  const codes = await Promise.all(sessions.flatMap((session) => Array.from({ length: 20 }, () => request(session))));
  // Each further connection gets one stream in before it is held.
  expect(served).toBe(24);
  expect(codes.filter((code) => code === constants.NGHTTP2_REFUSED_STREAM)).toHaveLength(76);
  for (const session of sessions) expect(await request(session)).toBe(constants.NGHTTP2_NO_ERROR);
  // The connection that was never held has received no limit, which Node.js reports as 2³²−1.
  const limits = sessions.map(({ remoteSettings }) => remoteSettings.maxConcurrentStreams ?? 0);
  expect(limits.toSorted((one, other) => one - other)).toEqual([...Array(4).fill(2 ** 31 - 1), 2 ** 32 - 1]);
});
