import { mkdtempSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { initialAddress, advertisedAddressOf } from "../joining/address.ts";
import { type StartOptions, readOptions } from "./options.ts";
import { type CommandLine, UsageError, mergeFlagSources } from "./sources.ts";
import { requireBootstrapMode, requireBootstrapModeIfEmpty } from "./bootstrap-mode.ts";

function parseOptions(commandLine: CommandLine): StartOptions {
  return readOptions(mergeFlagSources(commandLine, {}), "host");
}

const wrong: readonly (readonly [CommandLine, string])[] = [
  [{ "listen-url": "http://0.0.0.0:1", insecure: true, form: true }, "add --advertise-url"],
  [{ form: true, "wait-to-join": true }, "--form and --wait-to-join cannot be combined"],
  [{ name: "n3", "initial-cluster": "n1=http://a:1" }, "must include this node, n3"],
  [{ name: "n1", "initial-cluster": "n1=http://a:1,n1=http://b:1" }, "n1 twice"],
  [{ name: "n1", "initial-cluster": "n1=http://a:1,n2=http://a:1" }, "http://a:1 twice"],
  [{ name: "n1", "initial-cluster": "n1=http://a:1", "advertise-url": "http://b:1" }, "http://a:1, got http://b:1"],
  [{}, "does not belong to a cluster"],
];

describe("bootstrap flags", () => {
  it.each(wrong)(
    "%o are parsed without an error, and rejected only when a bootstrap mode is required",
    (commandLine, message) => {
      const options = parseOptions(commandLine);
      expect(() => requireBootstrapMode(options)).toThrow(UsageError);
      expect(() => requireBootstrapMode(options)).toThrow(message);
    },
  );

  it("are required if the data directory is empty or contains only lost+found and hidden entries", () => {
    const directory = mkdtempSync(join(tmpdir(), "quorate-word-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const options = parseOptions({ "data-dir": directory });
    expect(() => requireBootstrapModeIfEmpty(options)).toThrow(UsageError);
    mkdirSync(join(directory, "lost+found"));
    writeFileSync(join(directory, ".gitkeep"), "");
    expect(() => requireBootstrapModeIfEmpty(options)).toThrow(UsageError);
    writeFileSync(join(directory, "CURRENT"), "");
    requireBootstrapModeIfEmpty(options);
  });
});

describe("a node's advertised address", () => {
  const cluster = "n1=http://a:1,n2=http://b:2";
  const listen = "http://127.0.0.1:4270";

  it.each<[CommandLine, string]>([
    [{ form: true }, listen],
    [{ "initial-cluster": cluster }, "http://b:2"],
    [{ form: true, "advertise-url": "http://c:3" }, "http://c:3"],
  ])("is derived from the flags %o as %s if the node is not a member yet", (flags, address) => {
    expect(initialAddress(parseOptions({ name: "n2", ...flags }))).toBe(address);
  });

  it.each<[string, CommandLine, string, string]>([
    ["the listen URL by default", {}, "http://b:2", listen],
    ["--advertise-url if it is given", { "advertise-url": "http://c:3" }, "http://b:2", "http://c:3"],
    [
      "the listen URL if it has moved from its --initial-cluster URL",
      { "initial-cluster": cluster },
      "http://c:3",
      listen,
    ],
    ["its --initial-cluster URL if it has not moved", { "initial-cluster": cluster }, "http://b:2", "http://b:2"],
    [
      "its address in the configuration if it listens on a wildcard address",
      { "listen-url": "http://0.0.0.0:1", insecure: true },
      "http://b:2",
      "http://b:2",
    ],
  ])("is, for an existing member, %s", (_, flags, address, expected) => {
    const member = { node: "n2", store: "s2", address };
    const status = {
      stage: { kind: "member" },
      store: "s2",
      configuration: { kind: "stable", epoch: 1, members: [member] },
    };
    expect(advertisedAddressOf(parseOptions({ name: "n2", ...flags }), status as never)).toBe(expected);
  });
});
