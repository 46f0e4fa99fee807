import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { connect } from "../client.ts";
import { connectTo, rejectionOf, startFakeNodes } from "../harness.test-support.ts";
import { EndpointPool } from "../operations/pool.ts";
import { http2Transport } from "./http2-transport.ts";

beforeEach(useEventLoopClock);

function createPool(seeds: readonly string[], discovery = true): EndpointPool {
  const pool = new EndpointPool(seeds, http2Transport(), discovery);
  onTestFinished(() => pool.close());
  pool.setMembers(["http://member:1", "https://member:2"], ["http://joining:1"]);
  pool.addFallbackUrls(["http://hinted:1", "https://hinted:2"]);
  return pool;
}

const advertised = ["http://member:1", "https://member:2", "http://joining:1", "http://hinted:1", "https://hinted:2"];
const advertisedUrlsIn = (pool: EndpointPool): string[] => advertised.filter((url) => pool.find(url) !== undefined);

describe("the URLs that members advertise", () => {
  it("are all used by a client with plaintext endpoints", () => {
    expect(advertisedUrlsIn(createPool(["http://seed:1"]))).toEqual(advertised);
  });

  it("are used only if they are https:// or listed as endpoints, when any endpoint uses TLS", () => {
    expect(advertisedUrlsIn(createPool(["https://seed:1"]))).toEqual(["https://member:2", "https://hinted:2"]);
    const mixed = createPool(["https://seed:1", "http://member:1"]);
    expect(advertisedUrlsIn(mixed)).toEqual(["http://member:1", "https://member:2", "https://hinted:2"]);
  });

  it("are ignored if discovery is disabled", async () => {
    expect(advertisedUrlsIn(createPool(["http://seed:1"], false))).toEqual([]);
    const [first, second] = await startFakeNodes(2);
    first.members = [first, second].map(({ name, url }) => ({ name, peerUrl: url }));
    const client = connectTo([first], { discovery: false });
    await client.put("k", "v");
    await client.get("k");
    expect(first.callCount("MemberList")).toBe(0);
    first.kill();
    await rejectionOf(client.get("k", { timeoutMs: 300 }));
    expect(second.calls).toEqual([]);
  });
});

it("the client rejects a TLS serverName that is not a host name", () => {
  const endpoints = ["https://seed:1"];
  expect(() => connect({ endpoints, tls: { serverName: "10.0.0.1" } })).toThrow("serverName must be a host name");
});
