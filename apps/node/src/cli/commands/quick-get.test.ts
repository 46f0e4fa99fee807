import { createServer, type ServerHttp2Stream } from "node:http2";
import { once } from "node:events";
import { services, WireWriter } from "@quorate/protos/calls";
import { describe, expect, it } from "vitest";
import { ask, plainQuestion } from "./quick-get.ts";

/** A node that knows one call, and what it was asked. */
async function asked(key: string, answer: (stream: ServerHttp2Stream) => void): Promise<[unknown, string[]]> {
  const requests: string[] = [];
  const server = createServer().on("stream", (stream, headers) => {
    const pieces: Buffer[] = [];
    stream.on("error", () => undefined);
    stream.on("data", (piece: Buffer) => pieces.push(piece));
    stream.on("end", () => {
      requests.push(`${headers[":path"]} ${Buffer.concat(pieces).toString("hex")}`);
      answer(stream);
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  const port = typeof address === "object" && address !== null ? address.port : 0;
  const question = plainQuestion(["get", key], { QUORATE_ENDPOINTS: `http://127.0.0.1:${port}` });
  const found = question && (await ask(question, 9_000));
  server.close();
  return [found, requests];
}

function framed(message: Uint8Array): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/** A GetResponse as a node sends it, whose header and revision come before and after. */
function response(value: Uint8Array | undefined): Buffer {
  const writer = new WireWriter();
  writer.begin(1);
  writer.text(1, "cluster");
  writer.end();
  if (value !== undefined) writer.bytes(2, value);
  writer.text(3, "1.2.three.0");
  writer.varint(4, 300);
  return framed(writer.finish());
}

function answering(body: Buffer, status: string) {
  return (stream: ServerHttp2Stream): void => {
    stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": status }));
    stream.end(body);
  };
}

describe("a plain get", () => {
  it.each([0, 5, 200_000])("reads a value of %i bytes", async (bytes) => {
    const value = Buffer.alloc(bytes, "ü");
    const [found, requests] = await asked("a/ü", answering(response(value), "0"));
    expect(found).toEqual({ value });
    const request = framed(services.KV.Get.requestSerialize({ key: "a/ü" })).toString("hex");
    expect(requests).toEqual([`/quorate.v1.KV/Get ${request}`]);
  });

  it("tells that there is no such key", async () => {
    expect((await asked("k".repeat(1024), answering(response(undefined), "0")))[0]).toEqual({ value: undefined });
  });

  it("leaves an error, a broken answer and a page to the client", async () => {
    expect((await asked("k", answering(Buffer.alloc(0), "14")))[0]).toBeUndefined();
    expect((await asked("k", answering(response(Buffer.from("cut")).subarray(0, -1), "0")))[0]).toBeUndefined();
    expect((await asked("k", (stream) => stream.close(2)))[0]).toBeUndefined();
    expect((await asked("k", (stream) => stream.end("<html>")))[0]).toBeUndefined();
  });
});

describe("what is not plain", () => {
  it.each([
    [["get"], {}],
    [["get", ""], {}],
    [["get", "a", "b"], {}],
    [["get", "--help"], {}],
    [["get", "a", "-w", "json"], {}],
    [["get", "a", "--timeout", "1s"], {}],
    [["get", "a", "--endpoints"], {}],
    [["get", "a", "--endpoints", "http://127.0.0.1:1,http://127.0.0.1:2"], {}],
    [["get", "men\ufffd"], {}],
    [["get", "k".repeat(1025)], {}],
    [["get", "a"], { QUORATE_ENDPOINTS: "https://[::1]:4270" }],
    [["get", "a", "--insecure-skip-tls-verify"], {}],
    [["get", "a", "--cacert"], {}],
    [["get", "a", "--token-file", "-"], {}],
    [["get", "a"], { QUORATE_TOKEN_FILE: "/there/is/no/token" }],
    [["get", "a"], { QUORATE_TOKEN: "no token" }],
    [["get", "a"], { QUORATE_ENDPOINT: "http://127.0.0.1:4270" }],
  ])("%j with %j", (argv, env) => {
    expect(plainQuestion(argv, env)).toBeUndefined();
  });

  it("is none of the files for TLS, as flags or variables", () => {
    const files = ["--cacert", "ca.pem", "--cert", "a.pem"];
    const question = plainQuestion(["get", ...files, "a"], { QUORATE_KEY: "a.key" });
    const tls = { ca: "ca.pem", cert: "a.pem", key: "a.key" };
    expect(question).toEqual({ key: "a", valueOnly: false, host: "127.0.0.1", port: 4270, tls });
    expect(plainQuestion(["get", "a", "--endpoints", "https://n1:4270"], {})?.tls).toEqual({});
  });

  it("is no token", () => {
    const asked = (argv: string[], env: NodeJS.ProcessEnv) => plainQuestion(["get", "a", ...argv], env)?.token;
    expect([asked([], {}), asked([], { QUORATE_TOKEN: "t" }), asked(["--token", "s"], { QUORATE_TOKEN: "t" })]).toEqual(
      [undefined, "t", "s"],
    );
  });

  it("is neither an endpoint nor the value alone", () => {
    const question = plainQuestion(["get", "--endpoints", "http://n1:4270", "a", "--print-value-only"], {});
    expect(question).toEqual({ key: "a", valueOnly: true, host: "n1", port: 4270 });
  });
});
