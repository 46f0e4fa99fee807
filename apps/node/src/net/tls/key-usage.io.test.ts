import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { refusal } from "@quorate/client/tls";
import { pino } from "pino";
import { expect, it } from "vitest";
import { diagnoseMutualTrust } from "../../diagnostics/security.ts";
import { tlsSettingsFromFlags } from "../../start/settings/tls.ts";
import { Certificates } from "./certificates.ts";
import { findOwnCertificateProblems } from "./own-certificate.ts";
import { createTestPki } from "./pki.test-support.ts";

const both = ["serverAuth", "clientAuth"] as const;

it.each([
  [["serverAuth"], "its extended key usage lacks clientAuth"],
  [both, "the extended key usage of its issuer CN=servers or of a CA above it lacks clientAuth"],
  [[], "the extended key usage of its issuer CN=servers"],
] as const)(
  "a rejection names the certificate that forbids client authentication if the leaf has the usages %j",
  async (usages, cause) => {
    const { issue } = createTestPki();
    const issuer = await issue("ca", { subject: "CN=servers", isCa: true, usages: ["serverAuth"] });
    const { pem } = await issue("n1", { subject: "CN=n1", issuer, usages });
    const shown = { certificate: new X509Certificate(pem), authorities: "ca.pem", now: new Date() };
    expect(refusal("INVALID_PURPOSE", shown)).toContain(cause);
  },
);

it.each([
  [["serverAuth"], [], ["CN=n1 lacks clientAuth"]],
  [["clientAuth"], both, ["CN=n1 lacks serverAuth"]],
  [both, ["serverAuth"], ["CN=below lacks clientAuth"]],
  [both, both, []],
  [[], [], []],
] as const)(
  "the startup check and `quorate doctor` report missing key usages for a node certificate with %j from a CA with %j",
  async (usages, ofCa, causes) => {
    const { issue } = createTestPki();
    const root = await issue("root", { subject: "CN=root", isCa: true });
    const issuer = await issue("below", { subject: "CN=below", isCa: true, issuer: root, usages: ofCa });
    const { certFile, keyFile } = await issue("n1", { subject: "CN=n1", issuer, usages, chain: [issuer] });
    const expected = causes.map((cause): unknown => expect.stringContaining(cause));

    const settings = tlsSettingsFromFlags({
      "cert-file": certFile,
      "key-file": keyFile,
      "trusted-ca-file": root.certFile,
    });
    const { peers } = new Certificates(settings, undefined, pino({ level: "silent" })).now;
    expect(findOwnCertificateProblems(peers, "https://127.0.0.1:4270")).toEqual(expected);

    const n1 = { member: "n1", peerChain: readFileSync(certFile, "utf8"), peerAuthorities: root.pem };
    const n2 = { member: "n2", peerAuthorities: root.pem };
    expect(diagnoseMutualTrust(n1, [n1, n2]).map(({ found }) => found)).toEqual(expected);
    // A single node has no peers that could reject it.
    expect(diagnoseMutualTrust(n1, [n1])).toEqual([]);
  },
);
