import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { pino } from "pino";
import { expect, it } from "vitest";
import { createTestNodes } from "../embedded/cluster.test-support.ts";
import { tlsSettingsFromFlags } from "../start/settings/tls.ts";
import { Certificates } from "../net/tls/certificates.ts";
import { type TestCertificate, createTestPki } from "../net/tls/pki.test-support.ts";
import { diagnoseCluster } from "./cluster-findings.ts";
import { surveyCluster } from "./survey.ts";
import { type TrustFacts, diagnoseMutualTrust, describeTrust } from "./security.ts";
import { connectClient } from "../integration/client.test-support.ts";

const hourMs = 3_600_000;
const named = { "peer-cert-allowed-cn": ["n1"] };

function buildTrustFacts(
  own: TestCertificate,
  caFile: string,
  flags: Parameters<typeof tlsSettingsFromFlags>[0] = named,
): TrustFacts {
  const settings = tlsSettingsFromFlags({
    "cert-file": own.certFile,
    "key-file": own.keyFile,
    "trusted-ca-file": caFile,
    ...flags,
  });
  return describeTrust(new Certificates(settings, undefined, pino({ level: "silent" })), Date.now());
}

function findingMatching(urgent: boolean, found: RegExp): unknown {
  return expect.objectContaining({ urgent, found: expect.stringMatching(found) });
}

it("diagnostics warn about a CA shared by clients and peers, unless the allowed peer names are listed", async () => {
  const { issue } = createTestPki();
  const ca = await issue("ca", { subject: "CN=ca", isCa: true });
  const below = await issue("below", { subject: "CN=below", isCa: true, issuer: ca });
  const other = await issue("other", { subject: "CN=other", isCa: true });
  const n1 = await issue("n1", { subject: "CN=n1", issuer: ca });
  const forPeers = { "peer-trusted-ca-file": ca.certFile };
  const shared = [findingMatching(false, /share a CA/)];
  expect(buildTrustFacts(n1, ca.certFile, {}).security).toEqual(shared);
  expect(buildTrustFacts(n1, below.certFile, forPeers).security).toEqual(shared);
  expect(buildTrustFacts(n1, other.certFile, forPeers).security).toEqual([]);
  expect(buildTrustFacts(n1, ca.certFile).security).toEqual([]);
});

it("diagnostics report a certificate from a different CA with the same name, whether or not its node trusts that CA", async () => {
  const { issue } = createTestPki();
  const ca = await issue("ca", { subject: "CN=ca", isCa: true });
  const namesake = await issue("namesake", { subject: "CN=ca", isCa: true });
  const n1 = await issue("n1", { subject: "CN=n1", issuer: namesake, chain: [namesake] });
  const n2 = await issue("n2", { subject: "CN=n2", issuer: ca });
  expect(buildTrustFacts(n1, ca.certFile).security).toEqual([
    findingMatching(true, /CN=n1.*not issued by a CA in .*ca\.pem/),
  ]);
  const [one, two] = [
    { member: "n1", ...buildTrustFacts(n1, namesake.certFile) },
    { member: "n2", ...buildTrustFacts(n2, ca.certFile) },
  ];
  expect(diagnoseMutualTrust(one, [one, two])).toMatchObject([
    { urgency: "must", found: expect.stringContaining("not trusted by n2") },
  ]);
  expect(diagnoseMutualTrust(two, [two, { ...two, member: "n3" }])).toEqual([]);
});

it("diagnostics report a CA in use that expires within an hour, but not one that was rotated out", async () => {
  const { issue, folder } = createTestPki();
  const root = await issue("root", { subject: "CN=root", isCa: true });
  const old = await issue("old", { subject: "CN=old", isCa: true, issuer: root, lifetimeMs: hourMs });
  const ofOld = await issue("a", { subject: "CN=n1", issuer: old, chain: [old] });
  const ofRoot = await issue("b", { subject: "CN=n1", issuer: root });
  const both = join(folder, "both.pem");
  writeFileSync(both, [old, root].map(({ certFile }) => readFileSync(certFile, "utf8")).join(""));
  const expiring = [findingMatching(true, /CN=old.*expires on/)];
  for (const trusted of [old.certFile, root.certFile, both])
    expect(buildTrustFacts(ofOld, trusted).security).toEqual(expiring);
  expect(buildTrustFacts(ofRoot, old.certFile, { ...named, "peer-trusted-ca-file": root.certFile }).security).toEqual(
    expiring,
  );
  expect(buildTrustFacts(ofRoot, both).security).toEqual([]);
});

it("diagnostics require action if a running node's certificate was renewed by an untrusted CA", async () => {
  const { issue } = createTestPki();
  const { start, logOf } = createTestNodes();
  const ca = await issue("ca", { subject: "CN=ca", isCa: true });
  const issueTlsOptions = async (name: string, issuer: TestCertificate) => {
    const { certFile, keyFile } = await issue(name, { subject: `CN=${name}`, issuer });
    return { certFile, keyFile, trustedCaFile: ca.certFile };
  };
  const n1 = await start("n1", { tls: await issueTlsOptions("n1", ca) });
  await start("n2", { tls: await issueTlsOptions("n2", ca), join: [n1.url] });
  await issueTlsOptions("n2", await issue("other", { subject: "CN=other", isCa: true }));
  await eventually(() => expect(logOf("n2")).toContain("is not signed by"));
  const { certFile: cert, keyFile: key } = await issue("user", { subject: "CN=user", issuer: ca });
  const findProblems = async (insecureSkipVerify: boolean) => {
    const client = connectClient(n1.url, { tls: { ca: ca.certFile, cert, key, insecureSkipVerify } });
    const surveyed = await surveyCluster([n1.url], async (endpoint) => {
      const [examined, status] = await Promise.all([client.examine(endpoint), client.status(endpoint)]);
      return { ...examined, status, isServing: true, aheadMs: 0, unsureMs: 0 };
    });
    const findings = diagnoseCluster(surveyed).filter(
      ({ urgency, check }) => urgency === "must" && check === "certificate",
    );
    return findings.map(({ found }) => found).join("\n");
  };
  expect(await findProblems(false)).toMatch(/n2 presents a certificate that is not accepted.*CN=other/);
  expect(await findProblems(true)).toMatch(/CN=n2.*was not issued by a CA in/);
});
