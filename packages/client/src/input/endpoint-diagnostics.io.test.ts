import { once } from "node:events";
import { type AddressInfo, type Server, type Socket, createServer } from "node:net";
import { useEventLoopClock } from "@quorate/harness/clock";
import { eventually } from "@quorate/harness/wait";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ReloadingCredentials } from "../tls/renewal.ts";
import { diagnoseUrls } from "./endpoint-diagnostics.ts";

let server: Server;
let address: string;
let accepted: Socket[];

beforeEach(async () => {
  useEventLoopClock();
  accepted = [];
  server = createServer((socket) => accepted.push(socket.on("error", () => undefined)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterEach(() => {
  for (const socket of accepted) socket.destroy();
  server.close();
});

it("diagnoseUrls shares one TLS probe between callers with the same credentials, and probes again for others", async () => {
  const [own, other] = [new ReloadingCredentials({ insecureSkipVerify: true }), new ReloadingCredentials({})];
  const seen = [diagnoseUrls([`https://${address}`], own), diagnoseUrls([`https://${address}`], own)];
  await eventually(() => expect(accepted.length).toBe(1));
  const seenByOther = diagnoseUrls([`https://${address}`], other);
  await eventually(() => expect(accepted.length).toBe(2));
  accepted[0]?.end("HTTP/1.1 400 Bad Request\r\n\r\n");
  accepted[1]?.end();
  const [first, second] = await Promise.all(seen);
  expect(first).toContain("use http://");
  expect(second).toBe(first);
  expect(await seenByOther).toContain("TLS handshake");
});

it("diagnoseUrls shares one plaintext probe between all callers", async () => {
  const seen = [new ReloadingCredentials({ insecureSkipVerify: true }), new ReloadingCredentials({})].map(
    (encryption) => diagnoseUrls([`http://${address}`], encryption),
  );
  await eventually(() => expect(accepted.length).toBe(1));
  accepted[0]?.end("HTTP/1.1 200 OK\r\n\r\n");
  const why = expect.stringContaining("HTTP/1.1, not gRPC");
  expect(await Promise.all(seen)).toEqual([why, why]);
  expect(accepted).toHaveLength(1);
});
