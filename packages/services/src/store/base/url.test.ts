import { describe, expect, it } from "vitest";
import { isLoopback, parseListenUrl, parsePeerUrl, UrlError } from "./url.ts";

describe("parseListenUrl", () => {
  it.each([
    ["http://127.0.0.1:4270", "127.0.0.1", 4270],
    ["http://127.0.0.1:0", "127.0.0.1", 0],
    ["http://Example.ORG:80/", "example.org", 80],
    ["http://[::1]:4270", "[::1]", 4270],
  ])("parses the host and port of %s", (text, host, port) => {
    expect(parseListenUrl(text)).toEqual({ host, port });
  });

  it.each([
    "",
    "127.0.0.1:4270",
    "http://127.0.0.1",
    "http://:4270",
    "http://a:70000",
    "http://a:1/path",
    "http://a:1?x",
    "http://u@a:1",
    "ftp://a:1",
    "http://a b:1",
  ])("rejects %j with an error that quotes the value", (text) => {
    expect(() => parseListenUrl(text)).toThrow(UrlError);
    expect(() => parseListenUrl(text)).toThrow(`"${text}"`);
  });

  it("marks an https URL as secure", () => {
    expect(parseListenUrl("HTTPS://a:1")).toEqual({ host: "a", port: 1, secure: true });
    expect(parsePeerUrl("https://[::1]:4270/")).toBe("https://[::1]:4270");
  });
});

describe("parsePeerUrl", () => {
  it("returns the URL in canonical form", () => {
    expect(parsePeerUrl("HTTP://N1.example:4270/")).toBe("http://n1.example:4270");
  });

  it.each([
    ["http://[0:0:0:0:0:0:0:1]:80", "http://[::1]:80"],
    ["https://[2001:0DB8::0001]:443", "https://[2001:db8::1]:443"],
    ["http://127.1:04270", "http://127.0.0.1:4270"],
    ["http://my_host.1:4270", "http://my_host.1:4270"],
  ])("spells %s as %s", (text, canonical) => {
    expect(parsePeerUrl(text)).toBe(canonical);
  });

  it.each(["http://n1:0", "http://0.0.0.0:4270", "http://[::]:4270", "http://[0::0]:4270"])(
    "rejects %s because other nodes cannot connect to it",
    (text) => {
      expect(() => parsePeerUrl(text)).toThrow(UrlError);
    },
  );
});

describe("isLoopback", () => {
  it.each([
    ["http://127.0.0.1:1", true],
    ["http://127.9.9.9:1", true],
    ["http://localhost:1", true],
    ["http://[::1]:1", true],
    ["http://[0:0:0:0:0:0:0:1]:1", true],
    ["http://[::ffff:127.0.0.1]:1", true],
    ["http://[::ffff:10.0.0.1]:1", false],
    ["http://0.0.0.0:1", false],
    ["http://10.0.0.1:1", false],
    ["http://127.example.com:1", false],
  ])("for %s returns %s", (url, expected) => {
    expect(isLoopback(parseListenUrl(url))).toBe(expected);
  });
});
