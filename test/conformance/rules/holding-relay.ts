import { once } from "node:events";
import { type AddressInfo, type Socket, connect, createServer } from "node:net";
import { onTestFinished } from "vitest";

const headerBytes = 9;
const dataFrame = 0;

/** Relays connections to a node, and stalls the first one that carries a marker, from those bytes on. */
export interface HoldingRelay {
  readonly url: string;
  /** Delivers the bytes that carried the marker, although their sender has left. Resolves when the node responds. */
  release(): Promise<void>;
}

/** Calls the listener for each HTTP/2 frame with data that a server sends. */
function onDataFrame(socket: Socket, listener: () => void): void {
  let rest = Buffer.alloc(0);
  socket.on("data", (chunk: Buffer) => {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= headerBytes && rest.length >= headerBytes + rest.readUIntBE(0, 3)) {
      if (rest[3] === dataFrame) listener();
      rest = rest.subarray(headerBytes + rest.readUIntBE(0, 3));
    }
  });
}

/** Listens until the test ends. */
export async function startHoldingRelay(target: string, marker: string): Promise<HoldingRelay> {
  const sockets: Socket[] = [];
  let held: { readonly node: Socket; readonly bytes: Buffer; onResponse?: () => void } | undefined;
  const server = createServer((client) => {
    const node = connect(Number(new URL(target).port), "127.0.0.1");
    sockets.push(...[client, node].map((socket) => socket.on("error", () => {})));
    const isHeld = (): boolean => held?.node === node;
    client.on("data", (bytes: Buffer) => {
      if (bytes.includes(marker)) held ??= { node, bytes };
      if (!isHeld()) node.write(bytes);
    });
    client.on("close", () => isHeld() || node.destroy());
    node.on("data", (bytes: Buffer) => isHeld() || client.write(bytes));
    onDataFrame(node, () => isHeld() && held?.onResponse?.());
  }).listen(0, "127.0.0.1");
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server, "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    release: () =>
      new Promise((resolve, reject) => {
        if (held === undefined) return reject(new Error("no connection has carried the marker"));
        held.onResponse = resolve;
        // A node closes a connection that has been silent for long, and the request can then no longer apply.
        if (held.node.destroyed) resolve();
        else held.node.once("close", resolve).write(held.bytes);
      }),
  };
}
