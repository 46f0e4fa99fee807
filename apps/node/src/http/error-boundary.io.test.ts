import { ServerResponse } from "node:http";
import { expect, it, vi } from "vitest";
import { createRestFixture, sendRawRequests } from "./rest.test-support.ts";

it("R28: an exception outside Fastify's handlers closes only its own connection", async () => {
  using _ = vi.spyOn(ServerResponse.prototype, "writeContinue").mockImplementationOnce(() => {
    throw new Error("injected");
  });
  const fixture = createRestFixture();
  using logged = vi.spyOn(fixture.node.log, "error");
  const head = "PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n";
  await sendRawRequests(fixture, [head], 1);
  expect(logged).toHaveBeenCalledExactlyOnceWith(
    { err: new Error("injected") },
    expect.stringContaining("aborted a request"),
  );
});
