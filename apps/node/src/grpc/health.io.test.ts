import { Client, Server, credentials, status } from "@grpc/grpc-js";
import { expect, it, onTestFinished } from "vitest";
import { Health } from "./health.ts";
import { bindFreePort } from "./server.test-support.ts";

const identity = (bytes: Buffer): Buffer => bytes;
const serving = Buffer.of(0x08, 1);
const notServing = Buffer.of(0x08, 2);
const unknown = Buffer.of(0x08, 3);
/** Encodes a HealthCheckRequest, whose field 1 is the service name. */
const encodeCheckRequest = (service: string) => Buffer.concat([Buffer.of(0x0a, service.length), Buffer.from(service)]);

async function startServer(): Promise<{ health: Health; server: Server; client: Client }> {
  const [health, server] = [new Health(), new Server()];
  health.addTo(server);
  const port = await bindFreePort(server);
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
  onTestFinished(() => {
    client.close();
    server.forceShutdown();
  });
  return { health, server, client };
}

function call(client: Client, method: string, request: Buffer): Promise<Buffer | undefined> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(`/grpc.health.v1.Health/${method}`, identity, identity, request, (error, response) =>
      error === null ? resolve(response) : reject(error),
    );
  });
}

it("the health service returns the status of each service, and NOT_FOUND for an unknown one", async () => {
  const { health, client } = await startServer();
  health.setStatus("", "SERVING");
  health.setStatus("a", "NOT_SERVING");
  expect(await call(client, "Check", Buffer.alloc(0))).toEqual(serving);
  expect(await call(client, "Check", encodeCheckRequest("a"))).toEqual(notServing);
  await expect(call(client, "Check", encodeCheckRequest("b"))).rejects.toMatchObject({ code: status.NOT_FOUND });
  await expect(call(client, "Check", Buffer.of(0x0a, 9))).rejects.toMatchObject({ code: status.INVALID_ARGUMENT });
  // A name of 100,000 bytes would exceed the header size limit if the error quoted it in full.
  const long = Buffer.concat([Buffer.of(0x0a, 0xa0, 0x8d, 0x06), Buffer.alloc(100_000, "x")]);
  await expect(call(client, "Check", long)).rejects.toMatchObject({ code: status.NOT_FOUND });
  const all = [
    Buffer.of(0x0a, 6, 0x0a, 0, 0x12, 2),
    serving,
    Buffer.of(0x0a, 7, 0x0a, 1),
    Buffer.from("a"),
    Buffer.of(0x12, 2),
  ];
  expect(await call(client, "List", Buffer.alloc(0))).toEqual(Buffer.concat([...all, notServing]));
});

it("a health watch streams each status change and does not block a graceful shutdown", async () => {
  const { health, server, client } = await startServer();
  const watching = client.makeServerStreamRequest(
    "/grpc.health.v1.Health/Watch",
    identity,
    identity,
    encodeCheckRequest("a"),
  );
  const broken = client.makeServerStreamRequest("/grpc.health.v1.Health/Watch", identity, identity, Buffer.of(0x0a, 9));
  await expect(broken[Symbol.asyncIterator]().next()).rejects.toMatchObject({ code: status.INVALID_ARGUMENT });
  const updates = watching[Symbol.asyncIterator]();
  const nextStatus = async () => (await updates.next()).value as Buffer;
  expect(await nextStatus()).toEqual(unknown);
  health.setStatus("a", "SERVING");
  expect(await nextStatus()).toEqual(serving);
  health.setStatus("a", "SERVING");
  health.setStatus("a", "NOT_SERVING");
  expect(await nextStatus()).toEqual(notServing);
  const stopped = new Promise((resolve) => server.tryShutdown(resolve));
  health.end();
  expect(await updates.next()).toMatchObject({ done: true });
  client.close();
  await stopped;
});
