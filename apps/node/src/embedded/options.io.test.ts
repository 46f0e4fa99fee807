import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { replaceFlagsWithOptions, type OpenOptions } from "./options.ts";
import { open } from "./open.ts";

const dir = join(tmpdir(), "quorate-never-opened");
const anObject = /^`tls` must be an object/;

it.each([
  [{ tls: true }, anObject],
  [{ tls: false }, anObject],
  [{ tls: { peerAdmission: {} } }, /^tls.peerAdmission requires `peersOnly`/],
  [{ peersOnly: true }, /^`peersOnly` requires an https/],
  [{ tls: null }, anObject],
  [{ tls: [] }, anObject],
  [{ tls: "a.pem" }, anObject],
  // Accepting a promise would start a node without TLS if the caller forgot an `await`.
  [{ tls: Promise.resolve({ autoTls: true }) }, anObject],
  [{ token: 5 }, /^token .*printable ASCII/],
  [{ token: "secret\n" }, /^token [a-z -]*ASCII characters without spaces$/],
  [{ name: 5n }, /^name: must be a string, got "5"$/],
  [{ tls: { certFile: "/no/a.pem", keyFile: "/no/a.key" } }, /^tls\.certFile \/no\/a\.pem cannot be read/],
  [{ tls: { peerTrustedCaFile: "/no/ca.pem" } }, /^tls\.peerTrustedCaFile \/no\/ca\.pem cannot be read/],
])("open(%o) rejects with a TypeError that names the option", async (options, message) => {
  const opening = open({ name: "a", dir, ...options } as OpenOptions);
  await expect(opening).rejects.toThrow(TypeError);
  await expect(opening).rejects.toThrow(message);
});

it.each([[null], [true], [5], ["a"], [[]], [new Map()]])("open() rejects %o as its options object", async (options) => {
  await expect(open(options as OpenOptions)).rejects.toThrow(/^options must be an object/);
});

it("replaceFlagsWithOptions rewrites command-line flags in a message as options of open()", () => {
  const message = replaceFlagsWithOptions(
    "make a new cluster in an empty --data-dir with --form, or name another --listen-url or --machines",
  );
  expect(message).toBe(
    "make a new cluster in an empty dir with neither peers, join nor waitToJoin, or name another listen or machines",
  );
});
