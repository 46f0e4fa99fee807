import { describe, expect, it } from "vitest";
import { connect } from "../client.ts";
import { parseMembers, requireEndpoint } from "./url.ts";

describe("requireEndpoint", () => {
  it.each([
    ["http://127.0.0.1:4270", "http://127.0.0.1:4270"],
    ["127.0.0.1:4270", "http://127.0.0.1:4270"],
    ["HTTP://Node-1.Example:80/", "http://node-1.example:80"],
    ["[::1]:4270", "http://[::1]:4270"],
    ["HTTPS://[::1]:4270", "https://[::1]:4270"],
  ])("normalizes %s to %s", (text, url) => {
    expect(requireEndpoint(text)).toBe(url);
  });

  it.each(["", "n1", "http://n1", "ftp://n1:1", "n1:0", "n1:65536", "n1:1/path", "a b:1", "u@n1:1", 4270, undefined])(
    "throws a TypeError for %s",
    (text) => {
      expect(() => requireEndpoint(text)).toThrow(TypeError);
    },
  );
});

describe("parseMembers", () => {
  it("parses URLs with or without names, skips invalid entries, and returns at most 64", () => {
    expect(parseMembers("n1=http://h:1, h:2,n3=,n4=ftp://h:4,")).toEqual(["http://h:1", "http://h:2"]);
    expect(parseMembers("")).toEqual([]);
    expect(parseMembers("h:1,".repeat(1000))).toHaveLength(64);
  });
});

describe("connect", () => {
  it.each([
    [undefined, /endpoints must be a non-empty array/],
    [{ endpoints: [] }, /endpoints must be a non-empty array/],
    [{ endpoints: "http://h:1" }, /endpoints must be a non-empty array/],
    [{ endpoints: ["h"] }, /got "h"/],
    [{ endpoints: ["h:1"], timeoutMs: 0 }, /timeoutMs .*got 0/],
    [{ endpoints: ["h:1"], clusterId: "" }, /clusterId/],
    [{ endpoints: ["h:1"], tls: true }, /^`tls` must be an object/],
    [{ endpoints: ["h:1"], tls: null }, /^`tls` must be an object/],
    [{ endpoints: ["h:1"], tls: ["ca.pem"] }, /^`tls` must be an object/],
    [{ endpoints: ["h:1"], token: null }, /^token must be/],
  ])("rejects %j with a TypeError", (options, message) => {
    expect(() => connect(options as never)).toThrow(TypeError);
    expect(() => connect(options as never)).toThrow(message);
  });

  it("normalizes and deduplicates the endpoints without connecting", () => {
    const client = connect({ endpoints: ["h:1", "h:2", "http://h:1"] });
    expect(client.endpoints).toEqual(["http://h:1", "http://h:2"]);
    client.close();
  });
});
