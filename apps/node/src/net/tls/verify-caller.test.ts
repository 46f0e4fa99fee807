// @isolated: replaces globals
import { X509Certificate } from "node:crypto";
import { TlsError, type Pem, hostsOf, pairOf, readPem, refusal, untimely } from "@quorate/client/tls";
import { beforeAll, describe, expect, it, vi } from "vitest";
import {
  type Authority,
  type IssuedCertificate,
  issueCertificate,
  makeAuthority,
  readAuthority,
} from "./certificate-authority.ts";
import { verifyClient, verifyPeer } from "./verify-caller.ts";
import { explainHandshakeFailure } from "./handshake-failures.ts";

const dayMs = 86_400_000;
const now = new Date();
let authority: Authority;
let node: IssuedCertificate;
let client: IssuedCertificate;
let foreign: IssuedCertificate;
let old: IssuedCertificate;

/** Runs `make` with the clock set back by the given number of days. */
async function runDaysAgo<Result>(days: number, make: () => Promise<Result>): Promise<Result> {
  const past = vi.spyOn(Date, "now").mockReturnValue(now.getTime() - days * dayMs);
  try {
    return await make();
  } finally {
    past.mockRestore();
  }
}

beforeAll(async () => {
  authority = await makeAuthority("ours", 30);
  const hosts = ["n1.example", "*.db.example", "10.0.0.1", "fd00::1"];
  node = await issueCertificate(authority, { name: "n1", hosts, days: 9 });
  client = await issueCertificate(authority, { name: "alice", hosts: [], days: 9 });
  foreign = await issueCertificate(await makeAuthority("theirs", 30), { name: "n9", hosts, days: 9 });
  old = await runDaysAgo(3, () => issueCertificate(authority, { name: "n0", hosts, days: 2 }));
});

const toPem = (text: string, origin = "file.pem"): Pem => ({ text, origin });
const parseCertificate = (issued: IssuedCertificate): X509Certificate => new X509Certificate(issued.cert);

describe("loading a certificate and its key", () => {
  it("accepts a byte order mark, CRLF and indentation", () => {
    const { cert, key } = node;
    const marked = Buffer.from(`\ufeff${cert.replaceAll("\n", "\r\n")}`);
    const indented = cert.replaceAll(/^/gm, "    ");
    for (const form of [marked, indented]) {
      expect(pairOf(readPem(form, "cert"), readPem(key, "key")).certificate.subject).toBe("CN=n1");
    }
  });

  it("finds the certificate among CA certificates and puts it first in the chain", () => {
    const { chain } = pairOf(toPem(`${authority.cert}${node.cert}`), toPem(node.key));
    expect(new X509Certificate(chain).subject).toBe("CN=n1");
    expect(chain.match(/BEGIN/g)).toHaveLength(2);
  });

  it.each([
    [
      "a key of another certificate",
      () => pairOf(toPem(node.cert), toPem(client.key, "b.key")),
      /b\.key does not match .*CN=n1 \(file\.pem\)/,
    ],
    ["swapped certificate and key files", () => pairOf(toPem(node.key), toPem(node.cert)), /private key.*swapped/],
    [
      "a truncated certificate",
      () => pairOf(toPem(node.cert.slice(0, 200)), toPem(node.key)),
      /file\.pem .*truncated certificate/,
    ],
    ["a truncated key", () => pairOf(toPem(node.cert), toPem(node.key.slice(0, 100))), /key .*truncated/],
    ["a missing file", () => readPem("/there/is/none.pem", "--cert"), /--cert \/there\/is\/none\.pem cannot be read/],
    ["data that is not PEM", () => readPem(Buffer.from([48, 130]), "cert"), /not in PEM format/],
  ])("throws a descriptive TlsError: %s", (_, read, message) => {
    expect(read).toThrow(TlsError);
    expect(read).toThrow(message);
  });
});

it("an issued certificate expires no later than its CA, and an expired CA cannot be loaded", async () => {
  const brief = await makeAuthority("brief", 3);
  const { validTo } = parseCertificate(await issueCertificate(brief, { name: "n1", hosts: [], days: 9 }));
  expect(validTo).toBe(parseCertificate(brief).validTo);
  const over = await runDaysAgo(9, () => makeAuthority("over", 3));
  await expect(readAuthority(over)).rejects.toThrow(/CN=over \(ca\.pem\) expired on .*another --out/);
});

describe("the explanation of a rejected certificate", () => {
  const createRejectionContext = (issued: IssuedCertificate) => ({
    certificate: parseCertificate(issued),
    authorities: "/ca.pem",
    now,
  });

  it("gives the expiry date, or points to the clock if the certificate is not valid yet", () => {
    expect(refusal("CERT_HAS_EXPIRED", createRejectionContext(old))).toMatch(
      /CN=n0 expired on \d{4}-\d\d-\d\d .*renew it/,
    );
    const early = new Date(now.getTime() - 5 * dayMs);
    expect(untimely(parseCertificate(node), early)).toMatch(/not valid until .*clock/);
    expect(untimely(parseCertificate(node), now)).toBeUndefined();
  });

  it("lists the valid host names on a host mismatch", () => {
    const text = refusal("ERR_TLS_CERT_ALTNAME_INVALID", { ...createRejectionContext(node), host: "n2.example" });
    expect(text).toMatch(/CN=n1 is valid for n1\.example, \*\.db\.example, 10\.0\.0\.1, .*not match n2\.example/);
    expect(hostsOf(parseCertificate(client))).toEqual([]);
  });

  it("names the unknown issuer and the trusted CA file", () => {
    expect(refusal("UNABLE_TO_VERIFY_LEAF_SIGNATURE", createRejectionContext(foreign))).toMatch(
      /CN=n9 was issued by CN=theirs, .*\/ca\.pem/,
    );
  });
});

describe("verifying a TLS caller", () => {
  const known = { authorities: toPem("", "/ca.pem") };
  const callerWith = (issued: IssuedCertificate | undefined, problem?: string) => ({
    certificate: issued && parseCertificate(issued),
    isAuthorized: issued !== undefined && problem === undefined,
    problem: String(problem),
  });
  const reasonMatching = (why: RegExp) => expect.stringMatching(why) as string;

  it("requires a client certificate only if configured, and always rejects an invalid one", () => {
    expect(verifyClient(callerWith(undefined), known, true)).toEqual(reasonMatching(/--client-cert-auth/));
    expect(verifyClient(callerWith(undefined), known, false)).toBeUndefined();
    expect(verifyClient(callerWith(client), known, true)).toBeUndefined();
    expect(verifyClient(callerWith(old, "CERT_HAS_EXPIRED"), known, false)).toEqual(reasonMatching(/CN=n0 expired/));
  });

  it("accepts a peer only with a server certificate whose common name is allowed", () => {
    expect(verifyPeer(callerWith(node), known, undefined)).toBeUndefined();
    expect(verifyPeer(callerWith(client), known, undefined)).toEqual(
      reasonMatching(/CN=alice is a client certificate/),
    );
    expect(verifyPeer(callerWith(undefined), known, undefined)).toEqual(reasonMatching(/no certificate/));
    expect(verifyPeer(callerWith(node), known, ["n2", "n3"])).toEqual(reasonMatching(/CN=n1 .*--peer-cert-allowed-cn/));
    expect(verifyPeer(callerWith(node), known, ["n1"])).toBeUndefined();
  });

  it("reports the verification error of a failed handshake even if the certificate is unavailable", () => {
    const failed = { code: "ECONNRESET", problem: "CERT_HAS_EXPIRED", certificate: undefined };
    const identity = { authorities: undefined } as unknown as Parameters<typeof explainHandshakeFailure>[1];
    expect(explainHandshakeFailure(failed, identity)).toBe("its certificate is not valid (CERT_HAS_EXPIRED)");
  });

  it("does not report a plain connection reset, but reports a TLS alert from the caller", () => {
    const own = pairOf(toPem(node.cert), toPem(node.key));
    const identity = { credentials: { own }, authorities: undefined } as unknown as Parameters<
      typeof explainHandshakeFailure
    >[1];
    const explainCode = (code: string) =>
      explainHandshakeFailure({ code, problem: undefined, certificate: undefined }, identity);
    expect(explainCode("ECONNRESET")).toBeUndefined();
    expect(explainCode("ERR_SSL_TLSV1_ALERT_UNKNOWN_CA")).toMatch(/rejected the certificate CN=n1 .*"unknown ca"/);
  });
});
