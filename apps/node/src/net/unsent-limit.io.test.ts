import { once } from "node:events";
import { type AddressInfo, type Socket, connect, createServer } from "node:net";
import { pino } from "pino";
import { expect, it, onTestFinished } from "vitest";
import { ConnectionLimiter } from "./connection-limiter.ts";

it.runIf(process.platform === "linux")("R85: the kernel takes little for a client that does not read", async () => {
  const limiter = new ConnectionLimiter({ clients: 1, spare: 0, unsentBytes: 32 * 1024 }, pino({ level: "silent" }));
  await using server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1").on("error", () => {});
  onTestFinished(() => void client.destroy());
  const [socket] = (await once(server, "connection")) as [Socket];
  limiter.admit(socket);
  // Node.js passes a write to the kernel at once, and buffers only what that refuses.
  let takenBytes = 0;
  for (const chunk = Buffer.alloc(8_192); socket.writableLength === 0; takenBytes += chunk.length) socket.write(chunk);
  socket.destroy();
  expect(takenBytes).toBeLessThan(512 * 1024);
});
