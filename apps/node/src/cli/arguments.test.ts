import { describe, expect, it } from "vitest";
import {
  parseEndpointsArgument,
  parseEpochArgument,
  parseMembersArgument,
  parseUrlArgument,
  parseWriteOutArgument,
} from "./arguments.ts";

describe("argument parsers", () => {
  it("parse endpoints with or without a scheme and remove duplicates", () => {
    expect(parseEndpointsArgument("http://a:1, b:2,b:2")).toEqual(["http://a:1", "http://b:2"]);
    expect(parseEndpointsArgument("[::1]:4270")).toEqual(["http://[::1]:4270"]);
  });

  it.each(["", "a:1,", "ftp://a:1", "http://", "a:99999", "http://a:1/path", "http://user@a:1", "a"])(
    "reject the invalid endpoint list %j",
    (text) => {
      expect(() => parseEndpointsArgument(text)).toThrow(/http:\/\//);
    },
  );

  it("accept an HTTPS URL and normalize it", () => {
    expect(parseUrlArgument("HTTPS://a:1/")).toBe("https://a:1");
  });

  it("parse a list of NAME=URL members", () => {
    expect(parseMembersArgument("n1=http://a:1, n2=http://b:2")).toEqual([
      { name: "n1", peerUrl: "http://a:1" },
      { name: "n2", peerUrl: "http://b:2" },
    ]);
  });

  it.each([
    ["n1", /NAME=URL.*"n1"/],
    ["=http://a:1", /NAME=URL.*"=http:..a:1"/],
    ["n1=a", /"a"/],
    ["n1=http://a:1,n1=http://b:2", /"n1" twice/],
  ])("reject the member list %j with an error that names the problem", (text, message) => {
    expect(() => parseMembersArgument(text)).toThrow(message);
  });

  it.each(["0", "-1", "1.5", "x", ""])("reject the invalid epoch %j", (text) => {
    expect(() => parseEpochArgument(text)).toThrow(`integer, got "${text}"`);
  });

  it("reject an unknown output format", () => {
    expect(() => parseWriteOutArgument("yaml")).toThrow(/simple, json or table.*"yaml"/);
  });
});
