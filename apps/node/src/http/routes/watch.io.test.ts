import { connect } from "node:net";
import { eventually } from "@quorate/harness/wait";
import { OperationError, type Watch } from "@quorate/replica";
import { realClock } from "@quorate/services/testing/platform.test-support";
import { afterEach, describe, expect, it, vi } from "vitest";
import { notAppliedProblem, createRestFixture } from "../rest.test-support.ts";
import { createHttpServer } from "../server.ts";

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});

/** Shortens the wait for heartbeats, which are also how the server notices that a client has disconnected. */
const fastClock: typeof realClock = {
  ...realClock,
  after: (ms, task) => realClock.after(ms === 3_000 ? 30 : ms, task),
};

/** Serves the node on a real port, because injected requests cannot read an endless response. */
async function listenOnFreePort(served = createRestFixture({ clock: fastClock })) {
  const server = createHttpServer(served.node, served.options);
  const port = await server.listenAt({ host: "127.0.0.1", port: 0 });
  cleanups.push(() => server.stop(0));
  const url = `http://127.0.0.1:${port}`;
  /** Opens an event stream, and records the text received so far and whether the stream has ended. */
  const read = async (path: string, headers: Readonly<Record<string, string>> = {}) => {
    const abort = new AbortController();
    cleanups.push(() => abort.abort());
    const response = await fetch(url + path, { headers, signal: abort.signal });
    const stream = { response, text: "", isOver: false, leave: () => abort.abort() };
    const decoder = new TextDecoder();
    void (async () => {
      for await (const part of response.body ?? []) stream.text += decoder.decode(part, { stream: true });
      stream.isOver = true;
    })().catch(() => undefined);
    return stream;
  };
  return { ...served, port, read };
}

/** Parses the kind, ID and data of each event. */
function parseEvents(text: string) {
  const events = text.split("\n\n").filter((part) => part.startsWith("event: "));
  return events.map((event) => {
    const [, kind = "", id = "", data = ""] = /^event: (\w+)\nid: (\S+)\ndata: (.*)$/.exec(event) ?? [];
    return { kind, id, data: JSON.parse(data) as unknown };
  });
}

describe("GET /v1/watch", () => {
  it("streams the current keys and then their changes, as list entries with event IDs", async () => {
    const { request, read } = await listenOnFreePort();
    await request("PUT", "/v1/kv/a/1", { payload: "one" });
    const all = await read("/v1/watch?prefix=a/");
    const one = await read("/v1/watch?key=a/2&keys-only=true");
    expect(all.response.headers.get("content-type")).toBe("text/event-stream");
    await eventually(() => expect(one.text).toContain("synced"));
    await request("PUT", "/v1/kv/a/2", { payload: Buffer.from([0xff]) });
    await request("DELETE", "/v1/kv/a/1");
    await eventually(() => expect(parseEvents(all.text)).toHaveLength(4));
    const register = { revision: expect.any(String), version: 1 };
    expect(parseEvents(all.text)).toMatchObject([
      { kind: "put", data: { key: "a/1", value: "one", ...register } },
      { kind: "synced", data: {} },
      { kind: "put", data: { key: "a/2", valueBase64: "/w==", ...register } },
      { kind: "delete", data: { key: "a/1" } },
    ]);
    const ids = parseEvents(all.text).map(({ id }) => id);
    // The last event of the initial contents and `synced` may have the same position.
    expect(new Set(ids.slice(1)).size).toBe(3);
    expect(ids[0]).toBeTruthy();
    await eventually(() => expect(parseEvents(one.text)[1]?.data).toEqual({ key: "a/2", ...register }));
  });

  it("streams the states of a machine's instances", async () => {
    const { request, read } = await listenOnFreePort();
    const sign = { payload: JSON.stringify({ transition: "sign" }) };
    await request("POST", "/v1/machines/icbm/l1/execute", sign);
    const stream = await read("/v1/watch?machine=icbm");
    await request("POST", "/v1/machines/icbm/l2/execute", sign);
    await eventually(() => expect(parseEvents(stream.text)).toHaveLength(3));
    const content = { state: { signatures: 1 }, revision: expect.any(String), version: 1 };
    expect(parseEvents(stream.text).map(({ data }) => data)).toEqual([
      { id: "l1", ...content },
      {},
      { id: "l2", ...content },
    ]);
  });

  it("resumes from Last-Event-ID in preference to the `after` parameter", async () => {
    const served = createRestFixture();
    const watch = vi.spyOn(served.replica, "watch");
    const { read } = await listenOnFreePort(served);
    const stream = await read("/v1/watch?prefix=&after=p1", { "last-event-id": "p7" });
    expect(watch.mock.lastCall?.[0]).toMatchObject({ after: "p7" });
    await eventually(() => expect(parseEvents(stream.text).map(({ kind }) => kind)).toEqual(["reset", "synced"]));
    await read("/v1/watch?prefix=&after=p1");
    expect(watch.mock.lastCall?.[0]).toMatchObject({ after: "p1" });
  });

  it("sends heartbeat comments while idle, and forwards progress events", async () => {
    const after = vi.fn<typeof fastClock.after>(fastClock.after);
    const served = createRestFixture({ clock: { ...realClock, after } });
    const watch = vi.spyOn(served.replica, "watch");
    const { read } = await listenOnFreePort(served);
    const stream = await read("/v1/watch?prefix=");
    await eventually(() => expect(stream.text).toContain("\n:\n\n"));
    expect(after).toHaveBeenCalledWith(3_000, expect.any(Function));
    (watch.mock.results[0]?.value as Watch | undefined)?.progress();
    await eventually(() => expect(parseEvents(stream.text).at(-1)?.kind).toBe("progress"));
  });

  it("ends the stream when the node drains or the watch fails, and releases the watch of a client that disconnects", async () => {
    const { node, replica, read } = await listenOnFreePort();
    const [stays, leaves] = [await read("/v1/watch?prefix="), await read("/v1/watch?prefix=")];
    expect([node.watchers.streams, node.watchers.watches]).toEqual([2, 2]);
    leaves.leave();
    await eventually(() => expect([node.watchers.streams, node.watchers.watches]).toEqual([1, 1]));
    const watch = replica.watch.bind(replica);
    let failWatch = (): void => {};
    const next = () =>
      new Promise<never>((_, reject) => {
        failWatch = () => reject(new OperationError("NOT_A_MEMBER", "not-applied", "gone"));
      });
    replica.watch = (query) => ({ ...watch(query), next });
    const lost = await read("/v1/watch?prefix=");
    failWatch();
    await eventually(() => expect(lost.isOver).toBe(true));
    node.watchers.drain();
    await eventually(() => expect(stays.isOver).toBe(true));
    expect(stays.text).toMatch(/^retry: \d+\n\n/);
    expect(node.watchers.watches).toBe(0);
  });

  it("releases the watch if the connection is reset before the first event", async () => {
    const { node, replica, port } = await listenOnFreePort();
    const watch = replica.watch.bind(replica);
    replica.watch = (query) => ({ ...watch(query), next: () => new Promise(() => undefined) });
    const socket = connect(port, "127.0.0.1");
    cleanups.push(() => socket.destroy());
    socket.write("GET /v1/watch?prefix= HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
    await eventually(() => expect(node.watchers.watches).toBe(1));
    socket.resetAndDestroy();
    await eventually(() => expect([node.watchers.streams, node.watchers.watches]).toEqual([0, 0]));
  });

  it("ends open streams and rejects new ones while the node cannot reach a quorum", async () => {
    const { node, read, request } = await listenOnFreePort();
    const stream = await read("/v1/watch?prefix=");
    node.watchers.recordQuorum(false, 0);
    node.watchers.recordQuorum(false, 1_900);
    expect((await request("GET", "/v1/status")).status).toBe(200);
    expect(stream.isOver).toBe(false);
    node.watchers.recordQuorum(false, 2_100);
    await eventually(() => expect(stream.isOver).toBe(true));
    expect(await request("GET", "/v1/watch?prefix=")).toMatchObject(notAppliedProblem(503, "NO_QUORUM"));
    expect(node.watchers.watches).toBe(0);
    node.watchers.recordQuorum(true, 2_200);
    await read("/v1/watch?prefix=");
    expect(node.watchers.watches).toBe(1);
  });

  it("returns a problem document on errors, but an empty stream to a browser for a transient error, so that it reconnects", async () => {
    const { replica, request } = createRestFixture();
    replica.failure = new OperationError("DRAINING", "not-applied", "stopping");
    expect(await request("GET", "/v1/watch?prefix=")).toMatchObject(notAppliedProblem(503, "DRAINING"));
    const browser = { headers: { accept: "text/event-stream" } };
    const response = await request("GET", "/v1/watch?prefix=", browser);
    expect(response).toMatchObject({ status: 200, type: "text/event-stream" });
    expect(response.text).toBe("retry: 500\n\n: DRAINING\n\n");
    expect(await request("GET", "/v1/watch?machine=nobody", browser)).toMatchObject(
      notAppliedProblem(404, "UNKNOWN_MACHINE"),
    );
    const foreign = { headers: { ...browser.headers, host: "n1:4280", origin: "https://elsewhere.example" } };
    expect((await request("GET", "/v1/watch?prefix=", foreign)).status).toBeGreaterThanOrEqual(400);
  });

  it.each([
    "",
    "?key=",
    "?id=1",
    "?key=a&prefix=b",
    "?machine=icbm&key=a",
    "?machine=icbm&id=1&prefix=",
    "?prefix=&x=1",
  ])("rejects /v1/watch%s", async (query) => {
    expect(await createRestFixture().request("GET", `/v1/watch${query}`)).toMatchObject(
      notAppliedProblem(400, "INVALID_ARGUMENT"),
    );
  });
});
