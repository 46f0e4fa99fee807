import type { IncomingMessage, ServerResponse } from "node:http";
import { Socket } from "node:net";
import { eventually } from "@quorate/harness/wait";
import { systemClock } from "@quorate/transport-grpc/system";
import { describe, expect, it, vi } from "vitest";
import { Connection } from "./connection.ts";
import { createRestFixture, sendRawRequests } from "./rest.test-support.ts";

const putRequest = (key: string, value: string, length = Buffer.byteLength(value)) =>
  `PUT /v1/kv/${key} HTTP/1.1\r\nhost: localhost\r\ncontent-length: ${length}\r\n\r\n${value}`;
const requestHead = (method: string, key: string, headers = "") =>
  `${method} /v1/kv/${key} HTTP/1.1\r\nhost: localhost\r\n${headers}\r\n`;

describe("HTTP request framing", () => {
  it.each([
    ["a Content-Length that counts characters instead of bytes", putRequest("k", "café", 4)],
    ["a short Content-Length whose excess bytes could start another request", putRequest("k", "Müller GmbH", 11)],
    ["a body but no Content-Length", `${requestHead("PUT", "k")}HELLO`],
    [
      "excess bytes and Connection: close",
      requestHead("PUT", "k", "connection: close\r\ncontent-length: 4\r\n") + "hello",
    ],
  ])("rejects a PUT with %s, and stores nothing", async (_, request) => {
    const node = createRestFixture();
    const [response, ...more] = await sendRawRequests(node, [request], 1);
    expect(response).toMatch(/^400 /);
    expect(response).toContain("Content-Length must count");
    expect(response).toContain('"outcome":"not-applied"');
    expect(more).toEqual([]);
    expect(node.replica.registers.size).toBe(0);
  });

  it("rejects a DELETE that is followed by excess bytes, and keeps the key", async () => {
    const node = createRestFixture();
    const [created, rejected] = await sendRawRequests(
      node,
      [putRequest("k", "v"), `${requestHead("DELETE", "k")}é`],
      2,
    );
    expect([created?.slice(0, 3), rejected?.slice(0, 3)]).toEqual(["201", "400"]);
    expect(node.replica.registers.get("kv/k")?.payload).toEqual(new Uint8Array(Buffer.from("v")));
  });

  it("returns the real response of a write that had already started when excess bytes arrived", async () => {
    const node = createRestFixture();
    const change = node.replica.change.bind(node.replica);
    const begun = Promise.withResolvers<string>();
    const excessReceived = Promise.withResolvers<void>();
    node.replica.change = async (...operation) => {
      begun.resolve("é");
      await excessReceived.promise;
      return change(...operation) as never;
    };
    using markBroken = vi.spyOn(Connection.prototype, "markBroken");
    const responses = sendRawRequests(node, [putRequest("k", "v"), begun.promise], 2);
    await eventually(() => expect(markBroken).toHaveBeenCalled());
    excessReceived.resolve();
    expect((await responses).map((response) => response.slice(0, 3))).toEqual(["201"]);
  });

  it.each([
    ["HTTP/1.0 and no Content-Length", "PUT /v1/kv/k HTTP/1.0\r\n\r\nhello", 411],
    ["a malformed chunk size", `${requestHead("PUT", "k", "transfer-encoding: chunked\r\n")}5\r\nhello\r\nzz\r\n`, 400],
    [
      "an unsupported Transfer-Encoding",
      `${requestHead("PUT", "k", "transfer-encoding: gzip, chunked\r\n")}1\r\nx\r\n0\r\n\r\n`,
      501,
    ],
    ["two Host headers", requestHead("PUT", "k", "host: b\r\ncontent-length: 0\r\n"), 400],
    ["an unknown Expect header", `${requestHead("PUT", "k", "expect: more\r\ncontent-length: 1\r\n")}x`, 417],
  ])("rejects a PUT with %s as not applied", async (_, request, status) => {
    const node = createRestFixture();
    const [response] = await sendRawRequests(node, [request], 1);
    expect(response?.slice(0, 3)).toBe(String(status));
    expect(response).toContain('"outcome":"not-applied"');
    expect(node.replica.registers.size).toBe(0);
  });
});

describe("pipelined requests", () => {
  it("take effect in order for the same key", async () => {
    const node = createRestFixture();
    const change = node.replica.change.bind(node.replica);
    // Make each write slower than the read that follows it.
    node.replica.change = async (...operation) => {
      await new Promise((resolve) => setTimeout(resolve, 30));
      return change(...operation) as never;
    };
    const requests = [
      putRequest("k", "one"),
      requestHead("GET", "k"),
      putRequest("%6b", "two"),
      requestHead("GET", "k"),
      requestHead("DELETE", "k"),
      requestHead("GET", "k"),
    ];
    const responses = await sendRawRequests(node, [requests.join("")], 6);
    const brief = responses.map(
      (response) => `${response.slice(0, 3)} ${/^\w*$/.exec(response.split("\r\n\r\n")[1] ?? "")?.[0] ?? ""}`,
    );
    expect(brief).toEqual(["201 ", "200 one", "204 ", "200 two", "204 ", "404 "]);
  });

  it("are matched to earlier requests for the same key in linear total time", () => {
    const connection = new Connection(new Socket());
    let urlReads = 0;
    const registerRequest = (method: string, key: number) => {
      const request = {
        method,
        get url() {
          urlReads++;
          return `/v1/kv/${key}`;
        },
      };
      const response = { writableFinished: false, destroyed: false };
      return connection.register(request as IncomingMessage, response as ServerResponse)?.request;
    };
    for (let key = 0; key < 1_000; key++) expect(registerRequest("PUT", key)).toBeUndefined();
    expect(registerRequest("GET", 5)).toMatchObject({ method: "PUT", url: "/v1/kv/5" });
    expect(urlReads).toBeLessThan(3_000);
  });

  it("may be split across TCP segments", async () => {
    // The server would wait only one second for the second segment.
    using _ = vi.spyOn(systemClock, "after").mockReturnValueOnce(() => {});
    const node = createRestFixture();
    const responses = await sendRawRequests(node, [`${putRequest("k", "one")}GE`, requestHead("GET", "k").slice(2)], 2);
    expect(responses.map((response) => response.slice(0, 3))).toEqual(["201", "200"]);
  });
});

it("the HTTP server responds to a client that half-closes after its last request, as nc does", async () => {
  const responses = await sendRawRequests(
    createRestFixture(),
    [putRequest("k", "v") + requestHead("GET", "k")],
    2,
    "end",
  );
  expect(responses.map((response) => response.slice(0, 3))).toEqual(["201", "200"]);
  const [truncated] = await sendRawRequests(createRestFixture(), [putRequest("k", "v", 2)], 1, "end");
  expect(truncated).toMatch(/^400 /);
});

describe("a value above the size limit", () => {
  it("is rejected before it is sent if the client uses Expect: 100-continue", async () => {
    const head = requestHead("PUT", "k", "expect: 100-continue\r\ncontent-length: 2000\r\n");
    expect((await sendRawRequests(createRestFixture(), [head], 1))[0]).toMatch(/^413 /);
    const small = [requestHead("PUT", "k", "expect: 100-continue\r\ncontent-length: 2\r\n"), "ab"];
    expect((await sendRawRequests(createRestFixture(), small, 2)).map((response) => response.slice(0, 3))).toEqual([
      "100",
      "201",
    ]);
  });

  it("is rejected early only in a PUT, so a transaction body of the same size gets 100 Continue", async () => {
    const head = "POST /v1/txn HTTP/1.1\r\nhost: localhost\r\nexpect: 100-continue\r\ncontent-length: 2000\r\n\r\n";
    const responses = await sendRawRequests(
      createRestFixture(),
      [head, '{"then":[{"get":{"key":"a"}}]}'.padEnd(2_000)],
      2,
    );
    expect(responses.map((response) => response.slice(0, 3))).toEqual(["100", "200"]);
  });

  it("is rejected with 413 while it is still being sent, and the connection stays usable", async () => {
    const large = putRequest("k", "v".repeat(3_000_000));
    const responses = await sendRawRequests(
      createRestFixture(),
      [large.slice(0, 1_000), large.slice(1_000), putRequest("k", "v")],
      2,
    );
    expect(responses.map((response) => response.slice(0, 3))).toEqual(["413", "201"]);
  });
});
