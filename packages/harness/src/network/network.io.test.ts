import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { eventually } from "../wait.ts";
import { type Fault, type Impairment, noImpairment } from "./fault.ts";
import type { Link } from "./link.ts";
import { Network } from "./network.ts";
import { findSocketInode, OwnerResolver } from "./owner.ts";

const drop: Impairment = { kind: "drop" };
const hold: Impairment = { kind: "hold" };

/** One end of a connection and the data that it received. */
class Endpoint {
  readonly socket: Socket;
  readonly #received: Buffer[] = [];
  error: string | undefined;
  ended = false;

  constructor(socket: Socket) {
    this.socket = socket;
    socket.on("data", (bytes: Buffer) => this.#received.push(bytes));
    socket.on("end", () => {
      this.ended = true;
    });
    socket.on("error", (error: NodeJS.ErrnoException) => {
      this.error = error.code;
    });
  }

  text(): string {
    return Buffer.concat(this.#received).toString();
  }

  async waitForText(text: string): Promise<void> {
    await eventually(() => expect(this.text()).toBe(text));
  }

  async expectReset(): Promise<void> {
    await eventually("a reset", () => this.error);
    expect(this.error).toBe("ECONNRESET");
  }
}

let network: Network;
let server: Server;
let accepted: Endpoint[];
let url: URL;
let namesByPid: Map<number, string>;

beforeEach(async () => {
  accepted = [];
  server = createServer({ allowHalfOpen: true }, (socket) => accepted.push(new Endpoint(socket)));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  namesByPid = new Map([[process.pid, "a"]]);
  network = new Network({ namesByPid: () => namesByPid });
  url = new URL(await network.openProxy("b", (server.address() as AddressInfo).port));
});

afterEach(async () => {
  await network.close();
  for (const { socket } of accepted) socket.destroy();
  await new Promise((resolve) => server.close(resolve));
});

function link(): Link {
  return network.link("a", "b");
}

function impair(there: Impairment, back: Impairment): Fault {
  return { kind: "impair", there, back };
}

function dial(): Endpoint {
  return new Endpoint(connect({ port: Number(url.port), host: "127.0.0.1", allowHalfOpen: true }));
}

/** A connection that has carried data in both directions. */
async function openConnection(): Promise<{ readonly near: Endpoint; readonly far: Endpoint }> {
  const before = accepted.length;
  const near = dial();
  near.socket.write("a");
  const far = await eventually("the connection", () => accepted[before]);
  await far.waitForText("a");
  far.socket.write("b");
  await near.waitForText("b");
  return { near, far };
}

/** Makes round trips through another proxy, during which earlier bytes would arrive if they were forwarded. */
async function waitForSilence(): Promise<void> {
  const echo = createServer((socket) => socket.on("error", () => undefined).pipe(socket));
  await once(echo.listen(0, "127.0.0.1"), "listening");
  const { port } = new URL(await network.openProxy("echo", (echo.address() as AddressInfo).port));
  const socket = connect(Number(port), "127.0.0.1");
  for (let count = 0; count < 5; count++) {
    socket.write("ping");
    await once(socket, "data");
  }
  socket.destroy();
  echo.close();
}

describe("Link", () => {
  it("forwards data and half-closes in both directions, and is selected by the connecting process", async () => {
    const { near, far } = await openConnection();
    expect(link().connections).toBe(1);
    expect(network.link("somebody else", "b").connections).toBe(0);
    near.socket.end("bye");
    await far.waitForText("abye");
    await eventually("the end", () => far.ended);
    far.socket.end("so long");
    await near.waitForText("bso long");
    await eventually("the other end", () => near.ended);
    await eventually("the link to be free", () => link().connections === 0);
  });

  it("forwards megabytes unchanged to a slow reader", async () => {
    const { near, far } = await openConnection();
    far.socket.pause();
    const sent = Buffer.alloc(8 * 1024 * 1024, "0123456789abcdef");
    near.socket.write(sent);
    await waitForSilence();
    far.socket.resume();
    await eventually("all bytes", () => far.text().length === sent.length + 1);
    expect(far.text().slice(1) === sent.toString()).toBe(true);
  });

  it("delays data without reordering it", async () => {
    const { near, far } = await openConnection();
    link().set(impair({ kind: "delay", delayMs: 150, jitterMs: 50 }, noImpairment));
    const sentAt = performance.now();
    for (const word of ["1", "2", "3", "4"]) {
      near.socket.write(word);
      await new Promise((resolve) => setImmediate(resolve));
    }
    await far.waitForText("a1234");
    expect(performance.now() - sentAt).toBeGreaterThan(140);
    far.socket.write("!");
    await near.waitForText("b!");
  });

  it("throttles to the configured bytes per second", async () => {
    const { near, far } = await openConnection();
    link().set(impair({ kind: "throttle", bytesPerSecond: 10_000 }, noImpairment));
    const sentAt = performance.now();
    near.socket.write(Buffer.alloc(3_000, "x"));
    await eventually("all bytes", () => far.text().length === 3_001);
    expect(performance.now() - sentAt).toBeGreaterThan(280);
  });

  it("buffers one direction during a hold fault and delivers the data after healing", async () => {
    const { near, far } = await openConnection();
    link().set(impair(hold, noImpairment));
    near.socket.write("late");
    far.socket.write("now");
    await near.waitForText("bnow");
    await waitForSilence();
    expect(far.text()).toBe("a");
    link().heal();
    await far.waitForText("alate");
    expect(near.error).toBeUndefined();
  });

  it("discards one direction during a drop fault and resets the connection after healing", async () => {
    const { near, far } = await openConnection();
    link().set(impair(noImpairment, drop));
    near.socket.write("there");
    await far.waitForText("athere");
    far.socket.write("lost");
    await waitForSilence();
    expect(near.text()).toBe("b");
    link().heal();
    await Promise.all([near.expectReset(), far.expectReset()]);
    await openConnection();
  });

  it("does not propagate a reset during a drop fault, but does after healing", async () => {
    const { near, far } = await openConnection();
    link().set(impair(drop, drop));
    near.socket.resetAndDestroy();
    await waitForSilence();
    expect([far.ended, far.error]).toEqual([false, undefined]);
    link().heal();
    await far.expectReset();
  });

  it("accepts connections but forwards nothing while half-open, and resets them after healing", async () => {
    const { near: before, far } = await openConnection();
    link().set({ kind: "half-open" });
    const near = dial();
    await eventually("the connection", () => near.socket.readyState === "open");
    near.socket.write("hello?");
    before.socket.write("you?");
    await waitForSilence();
    expect(accepted).toHaveLength(1);
    expect(far.text()).toBe("a");
    expect([near.error, before.error]).toEqual([undefined, undefined]);
    link().heal();
    await Promise.all([near.expectReset(), before.expectReset()]);
    await openConnection();
  });

  it("resets existing and new connections after the configured number of bytes", async () => {
    const { near, far } = await openConnection();
    link().set({ kind: "reset", afterBytes: 3 });
    near.socket.write("12345");
    await Promise.all([near.expectReset(), far.expectReset()]);
    expect(far.text()).toBe("a123");
    const second = dial();
    second.socket.write("1234567");
    await second.expectReset();
    expect(accepted.at(-1)?.text()).toBe("123");
    link().heal();
    await openConnection();
  });

  it("resets existing and new connections during a refuse fault", async () => {
    const { near, far } = await openConnection();
    link().set({ kind: "refuse" });
    await Promise.all([near.expectReset(), far.expectReset()]);
    await dial().expectReset();
    expect(accepted).toHaveLength(1);
    link().heal();
    await openConnection();
  });

  it("keeps frozen connections open and silent after healing, and forwards new ones", async () => {
    const { near, far } = await openConnection();
    link().freeze();
    near.socket.write("lost");
    link().heal();
    await openConnection();
    far.socket.resetAndDestroy();
    await waitForSilence();
    expect([far.text(), near.ended, near.error]).toEqual(["a", false, undefined]);
  });

  it("is not affected by a fault on another link", async () => {
    const { near, far } = await openConnection();
    network.link("somebody else", "b").set({ kind: "refuse" });
    near.socket.write("still here");
    await far.waitForText("astill here");
  });
});

describe("Network", () => {
  it("does not delay or drop traffic from a process that is not a node", async () => {
    namesByPid = new Map([[process.ppid, "a"]]);
    network.delay("a", "b", 1_000_000);
    await openConnection();
    network.isolate("b");
    await openConnection();
    expect(network.link(Network.clients, "b").connections).toBe(2);
  });

  it("delays traffic between two nodes in both directions", async () => {
    const { near, far } = await openConnection();
    network.delay("b", "a", 40);
    for (const [from, to] of [
      [near, far],
      [far, near],
      [near, far],
    ] as const) {
      const sentAt = performance.now();
      from.socket.write("ping");
      await once(to.socket, "data");
      expect(performance.now() - sentAt).toBeGreaterThanOrEqual(40);
    }
  });

  it("shares the bandwidth between two nodes among their connections, and counts the bytes", async () => {
    const connections = [await openConnection(), await openConnection()];
    const wires = network.limit(["a", "b"], { bytesPerSecond: 1_000_000, delayMs: 20 });
    const sentAt = performance.now();
    for (const { near } of connections) near.socket.write(Buffer.alloc(200_000, "x"));
    await Promise.all(connections.map(({ far }) => far.waitForText(`a${"x".repeat(200_000)}`)));
    expect(performance.now() - sentAt).toBeGreaterThanOrEqual(420);
    expect(wires.map(({ sentBytes }) => sentBytes)).toEqual([0, 400_000]);
  });

  it("silently drops the traffic of an isolated node, and resets its connections when the partition heals", async () => {
    const { near, far } = await openConnection();
    network.isolate("b");
    for (const { socket } of [near, far]) socket.write("lost");
    await waitForSilence();
    network.heal();
    await Promise.all([near.expectReset(), far.expectReset()]);
    expect([near.text(), far.text()]).toEqual(["b", "a"]);
    await openConnection();
  });
});

describe("connection owner lookup", () => {
  it("reads /proc once for all waiting connections", async () => {
    let lookups = 0;
    const owners = new OwnerResolver(() => {
      lookups++;
      return [process.pid];
    });
    const dialled = [await openConnection(), await openConnection(), await openConnection()];
    const found = dialled.map(({ near }) => owners.findOwner(near.socket.localPort ?? 0, Number(url.port)));
    expect(new Set(await Promise.all(found))).toEqual(new Set([process.pid]));
    expect(lookups).toBe(1);
  });

  it("finds a socket's inode by its local and remote port", () => {
    const formatRow = (at: number, from: string, to: string, inode: number): string =>
      `   ${at}: 0100007F:${from} 0100007F:${to} 01 00000000:00000000 00:00000000 00000000     0        0 ${inode} 1 0`;
    const table = [
      "  sl  local_address rem_address",
      formatRow(0, "1F90", "C350", 11),
      formatRow(1, "C350", "1F90", 12),
    ].join("\n");
    expect(findSocketInode(table, 50_000, 8_080)).toBe("12");
    expect(findSocketInode(table, 8_080, 50_000)).toBe("11");
    expect(findSocketInode(table, 8_080, 50_001)).toBeUndefined();
  });
});

it("a delayed response arrives although the server has closed the connection", async () => {
  link().set(impair(noImpairment, { kind: "delay", delayMs: 100 }));
  const client = dial();
  client.socket.end();
  const { socket } = await eventually("the end of the request", () => accepted.find(({ ended }) => ended));
  socket.end("response");
  await eventually("the connection to close", () => client.socket.closed && link().connections === 0);
  expect([client.text(), client.error]).toEqual(["response", undefined]);
});
