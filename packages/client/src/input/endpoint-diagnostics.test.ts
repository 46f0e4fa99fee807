import { once } from "node:events";
import { type AddressInfo, type Server, type Socket, createServer } from "node:net";
import { afterEach, beforeEach, expect, it } from "vitest";
import { useEventLoopClock } from "../clock.test-support.ts";
import { Renewal } from "../tls/renewal.ts";
import { mistakenUrls } from "./endpoint-diagnostics.ts";

let server: Server;
let place: string;
let came: Socket[];

beforeEach(async () => {
  useEventLoopClock();
  came = [];
  server = createServer((socket) => came.push(socket.on("error", () => undefined)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  place = `127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterEach(() => {
  for (const socket of came) socket.destroy();
  server.close();
});

it("shares one TLS probe between callers with the same credentials, and probes again for other credentials", async () => {
  const [own, other] = [new Renewal({ insecureSkipVerify: true }), new Renewal({})];
  const seen = [mistakenUrls([`https://${place}`], own), mistakenUrls([`https://${place}`], own)];
  await expect.poll(() => came.length, { interval: 1 }).toBe(1);
  const seenByOther = mistakenUrls([`https://${place}`], other);
  await expect.poll(() => came.length, { interval: 1 }).toBe(2);
  came[0]?.end("HTTP/1.1 400 Bad Request\r\n\r\n");
  came[1]?.end();
  const [first, second] = await Promise.all(seen);
  expect(first).toContain("use http://");
  expect(second).toBe(first);
  expect(await seenByOther).toContain("TLS handshake");
});

it("shares one plaintext probe between all callers", async () => {
  const seen = [new Renewal({ insecureSkipVerify: true }), new Renewal({})].map((encryption) =>
    mistakenUrls([`http://${place}`], encryption),
  );
  await expect.poll(() => came.length, { interval: 1 }).toBe(1);
  came[0]?.end("HTTP/1.1 200 OK\r\n\r\n");
  const why = expect.stringContaining("HTTP/1.1, not gRPC");
  expect(await Promise.all(seen)).toEqual([why, why]);
  expect(came).toHaveLength(1);
});
