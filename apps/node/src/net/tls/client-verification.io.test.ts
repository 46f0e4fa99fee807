// @isolated: replaces globals
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, type Server, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { readCredentials, secure } from "@quorate/client/tls";
import { eventually } from "@quorate/harness/wait";
import { pino } from "pino";
import { afterAll, beforeAll, beforeEach, expect, it, vi } from "vitest";
import { systemClock } from "@quorate/transport-grpc/system";
import { Certificates } from "./certificates.ts";
import { createPeerEncrypter } from "./dial.ts";
import { terminateTls } from "./client-verification.ts";
import { writeCertificates } from "./issuing.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-door-"));
const pathOf = (name: string): string => join(folder, name);
const nodes = [{ name: "n1", hosts: [] }];
let lines: string[] = [];
let certificates: Certificates;
let server: Server;
let port: number;

function loadCertificates(name: string): Certificates {
  const side = {
    certFile: pathOf(`${name}.pem`),
    keyFile: pathOf(`${name}.key`),
    trustedCaFile: pathOf("ca.pem"),
    certAuth: true,
    auto: false,
  };
  const none = { certFile: undefined, keyFile: undefined, trustedCaFile: undefined, certAuth: false, auto: false };
  const log = pino({ base: null }, { write: (line: string) => void lines.push(line) });
  return new Certificates(
    { clients: side, peers: { ...none, allowedNames: undefined }, minVersion: "TLSv1.2" },
    undefined,
    log,
  );
}

beforeAll(async () => {
  await writeCertificates({ folder, nodes, clients: ["alice", "old"], days: 9 });
  const past = vi.spyOn(Date, "now").mockReturnValue(Date.now() - 5 * 86_400_000);
  await writeCertificates({ folder, nodes: [], clients: ["old"], days: 2 });
  past.mockRestore();
  certificates = loadCertificates("n1");
  const log = pino({ base: null }, { write: (line: string) => void lines.push(line) });
  // The server writes first, as an HTTP/2 server does, and reports which kind of caller it accepted.
  const enter = terminateTls(certificates, log, (socket: TLSSocket, isNode) => {
    socket.on("error", () => undefined);
    socket.write(isNode ? "a node" : "a client");
  });
  server = createServer(enter).listen(0, "127.0.0.1");
  await once(server, "listening");
  ({ port } = server.address() as AddressInfo);
});
beforeEach(() => {
  lines = [];
});
afterAll(() => {
  server.close();
  rmSync(folder, { recursive: true });
});

/** Connects as a client with this certificate, and returns the server's greeting or the error message. */
async function connectAsClient(name: string | undefined, host = "127.0.0.1"): Promise<string> {
  const own = name === undefined ? {} : { cert: pathOf(`${name}.pem`), key: pathOf(`${name}.key`) };
  return await readGreeting(secure({ host, port }, readCredentials({ ca: pathOf("ca.pem"), ...own })).ready);
}

async function readGreeting(ready: Promise<TLSSocket>): Promise<string> {
  try {
    const socket = await ready;
    const greeting = String(socket.read());
    socket.destroy();
    return greeting;
  } catch (error) {
    return (error as Error).message;
  }
}

/** Connects as a peer with this certificate, and returns the server's greeting or the error message. */
async function connectAsPeer(name: string): Promise<string> {
  const place = { host: "127.0.0.1", port, secure: true };
  return await readGreeting(createPeerEncrypter(loadCertificates(name))(connect(port, "127.0.0.1"), place));
}

it("the TLS listener distinguishes clients from peers, and rejects a client certificate on a peer connection", async () => {
  expect(await connectAsClient("alice")).toBe("a client");
  expect(await connectAsPeer("n1")).toBe("a node");
  expect(await connectAsPeer("alice")).toMatch(/rejected the certificate CN=alice/);
  expect(lines.join("")).toMatch(/CN=alice is a client certificate/);
});

it("a missing or expired client certificate is rejected, and both ends report the cause", async () => {
  expect(await connectAsClient(undefined)).toMatch(/requires a client certificate/);
  expect(await connectAsClient("old")).toMatch(/the certificate CN=old \(.*old\.pem\) expired on/);
  await eventually(() => expect(lines.join("")).toMatch(/sent no certificate(.|\n)*the certificate CN=old expired on/));
});

it("a plaintext request to a TLS port receives an HTTP 400 that suggests https://", async () => {
  const socket = connect(port, "127.0.0.1", () => socket.write("GET / HTTP/1.1\r\n\r\n"));
  const [response] = (await once(socket, "data")) as [Buffer];
  expect(String(response)).toMatch(/^HTTP\/1\.1 400 .*write https:\/\//s);
  socket.destroy();
});

it("the TLS listener reloads a renewed certificate, but keeps the old one while the file is truncated", async () => {
  const readServerSerial = async (): Promise<string | undefined> => {
    const own = { ca: pathOf("ca.pem"), cert: pathOf("alice.pem"), key: pathOf("alice.key") };
    const socket = await secure({ host: "localhost", port }, readCredentials(own)).ready;
    const serialNumber = socket.getPeerX509Certificate()?.serialNumber;
    socket.destroy();
    return serialNumber;
  };
  const after = vi.fn<typeof systemClock.after>((_, task) => systemClock.after(10, task));
  const stop = certificates.watch({ ...systemClock, after });
  expect(after).toHaveBeenCalledWith(1_000, expect.any(Function));
  const before = await readServerSerial();
  const pem = readFileSync(pathOf("n1.pem"), "utf8");
  writeFileSync(pathOf("n1.pem"), pem.slice(0, 300));
  await eventually(() => expect(lines.join("")).toMatch(/cannot reload.*truncated certificate/));
  expect(await readServerSerial()).toBe(before);
  await writeCertificates({ folder, nodes, clients: [], days: 9 });
  await eventually(async () => expect(await readServerSerial()).not.toBe(before));
  stop();
});
