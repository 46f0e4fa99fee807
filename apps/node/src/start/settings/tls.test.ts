import { describe, expect, it } from "vitest";
import { hasPeerCa, effectiveClientSettings, effectivePeerSettings } from "../../net/tls/settings.ts";
import { readOptions } from "./options.ts";
import { UsageError, mergeFlagSources } from "./sources.ts";

const parseOptions = (commandLine: Readonly<Record<string, unknown>>) =>
  readOptions(mergeFlagSources(commandLine, {}), "n1");
const pair = { "cert-file": "/n1.pem", "key-file": "/n1.key" };
const everywhere = "0.0.0.0:4270";

describe("TLS flags", () => {
  it("make https the default scheme, which needs no --insecure on a public address", () => {
    const { listen, listenHttp } = parseOptions(pair);
    expect([listen.secure, listenHttp?.secure]).toEqual([true, true]);
    const open = { "listen-url": `https://${everywhere}`, "advertise-url": "https://n1:4270" };
    expect(parseOptions({ ...pair, ...open }).insecure).toBe(false);
    expect(() => parseOptions({ ...pair, "listen-url": `http://${everywhere}` })).toThrow("or --insecure");
  });

  it("do not override an explicit http:// listen URL", () => {
    expect(parseOptions({ ...pair, "listen-url": "http://127.0.0.1:4270" }).listen.secure).toBeUndefined();
  });

  it("default the peer settings to the client settings, and the client certificate to the peer certificate", () => {
    const { tls } = parseOptions({ ...pair, "trusted-ca-file": "/ca.pem" });
    expect([effectivePeerSettings(tls), hasPeerCa(tls)]).toEqual([tls.clients, true]);
    const own = parseOptions({ ...pair, "peer-trusted-ca-file": "/nodes.pem" }).tls;
    expect(effectivePeerSettings(own)).toMatchObject({ certFile: "/n1.pem", trustedCaFile: "/nodes.pem" });
    expect(effectiveClientSettings(own).trustedCaFile).toBeUndefined();
    const shown = parseOptions({
      ...pair,
      "trusted-ca-file": "/ca.pem",
      "peer-cert-file": "/p.pem",
      "peer-key-file": "/p.key",
    });
    expect(effectivePeerSettings(shown.tls)).toMatchObject({ certFile: "/p.pem", trustedCaFile: "/ca.pem" });
    const alone = parseOptions({ "peer-cert-file": "/p.pem", "peer-key-file": "/p.key" }).tls;
    expect([effectiveClientSettings(alone).certFile, hasPeerCa(alone)]).toEqual(["/p.pem", false]);
  });

  it("allow --auto-tls together with a trusted CA", () => {
    expect(hasPeerCa(parseOptions({ "auto-tls": true, "trusted-ca-file": "/ca.pem" }).tls)).toBe(true);
  });

  it.each([
    [{ "listen-url": "https://127.0.0.1:1" }, "https://127.0.0.1:1 requires a certificate"],
    [{ "cert-file": "a" }, "--cert-file requires --key-file"],
    [{ "peer-key-file": "a" }, "--peer-key-file requires --peer-cert-file"],
    [{ ...pair, "client-cert-auth": true }, "--client-cert-auth requires --trusted-ca-file"],
    [
      { ...pair, "trusted-ca-file": "ca", "client-cert-auth": true, "peer-auto-tls": true },
      "--client-cert-auth requires --peer-trusted-ca-file",
    ],
    [{ ...pair, "auto-tls": true }, "cannot be combined"],
    [{ ...pair, "peer-cert-allowed-cn": "n1" }, "requires --peer-trusted-ca-file"],
    [
      { ...pair, "trusted-ca-file": "ca", "peer-auto-tls": true, "peer-cert-allowed-cn": "n1" },
      "requires --peer-trusted-ca-file",
    ],
    [{ "tls-min-version": "TLS1.1" }, "must be one of tls1.2, tls1.3"],
  ])("are rejected for the combination %o", (commandLine, message) => {
    expect(() => parseOptions(commandLine)).toThrow(UsageError);
    expect(() => parseOptions(commandLine)).toThrow(message);
  });
});
