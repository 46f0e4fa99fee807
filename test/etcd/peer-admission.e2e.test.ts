import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { planMember, quorate, spawnMember } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { type TestContext, expect, it } from "vitest";
import { peerServerName } from "../../apps/node/src/net/tls/names.ts";
import {
  type CertificateRequest,
  type TestCertificate,
  createTestPki,
  revoke,
} from "../../apps/node/src/net/tls/pki.test-support.ts";
import { etcdctl, startEtcd } from "./support/etcd.ts";
import { startThreeMembers } from "./support/member-cluster.ts";
import { tlsFlags } from "./support/member-failures.ts";
import { endWithTest, temporaryDirectory } from "./support/server-process.ts";

const skipFlag = "--experimental-peer-skip-client-san-verification";

async function createPki() {
  const { issue, folder } = createTestPki();
  const ca = await issue("ca", { subject: "CN=ca", isCa: true });
  const leaf = (name: string, request: Partial<CertificateRequest> = {}) =>
    issue(name, { subject: `CN=${name}`, issuer: ca, ...request });
  const [peerCrl, clientCrl] = [join(folder, "peer.crl"), join(folder, "client.crl")];
  for (const file of [peerCrl, clientCrl]) writeFileSync(file, await revoke(ca));
  const flagsOf = (name: string, side = "peer-"): string[] => [
    `--${side}cert-file=${folder}/${name}.pem`,
    `--${side}key-file=${folder}/${name}.key`,
    `--${side}trusted-ca-file=${ca.certFile}`,
    `--${side}client-cert-auth`,
    side === "" ? `--client-crl-file=${clientCrl}` : `--peer-crl-file=${peerCrl}`,
  ];
  return { ca, issue, leaf, peerCrl, clientCrl, flagsOf };
}

type Caller = Partial<TestCertificate> & { readonly localAddress?: string };

/** Whether a port sends anything after the handshake. Both servers close a rejected connection in silence. */
function isAdmitted(
  url: string,
  ca: TestCertificate,
  caller: Caller,
  as: "etcd" | "node" | "client",
): Promise<boolean> {
  const { certFile, keyFile, localAddress } = caller;
  const socket = connect({
    host: "127.0.0.1",
    port: Number(new URL(url).port),
    ca: ca.pem,
    ...(localAddress && { localAddress }),
    ...(certFile && keyFile && { cert: readFileSync(certFile), key: readFileSync(keyFile) }),
    ...(as === "node" && { servername: peerServerName, checkServerIdentity: () => undefined }),
    ...(as !== "etcd" && { ALPNProtocols: ["h2"] }),
  });
  if (as === "etcd") socket.write("GET /version HTTP/1.0\r\n\r\n");
  return new Promise<boolean>((resolve) => {
    socket
      .on("error", () => undefined)
      .once("data", () => resolve(true))
      .once("close", () => resolve(false));
  }).finally(() => socket.destroy());
}

/** Starts etcd and a member with the same flags. `admits` has the results of etcd, the peer service and the native API. */
async function startBoth(context: TestContext, extraFlags: readonly string[] = []) {
  const pki = await createPki();
  const own = await pki.leaf("m1");
  const flags = [...pki.flagsOf("m1"), ...pki.flagsOf("m1", ""), ...extraFlags];
  const { peerUrl } = await planMember(temporaryDirectory(), "e1", "https");
  const urls = [
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=e1=${peerUrl}`,
  ];
  await startEtcd(context, [...flags, ...urls]);
  const member = await endWithTest(spawnMember(await planMember(temporaryDirectory(), "m1", "https"), flags)).ready();
  const admits = (caller: Caller) =>
    Promise.all(
      (["etcd", "node", "client"] as const).map((as) =>
        isAdmitted(as === "etcd" ? peerUrl : member.peerUrl, pki.ca, caller, as),
      ),
    );
  return { ...pki, own, member, admits };
}

const atOwnAddress = ["member", "peer", "byName", "withoutHosts", "belowIntermediate", "atSecondAddress"];

it.for([
  { flags: [], admitted: atOwnAddress, warns: true },
  {
    flags: [skipFlag],
    admitted: [...atOwnAddress, "forOtherAddress", "peerElsewhere", "memberElsewhere"],
    warns: true,
  },
  { flags: [`${skipFlag}=false`, "--peer-cert-allowed-cn=m1"], admitted: ["member"], warns: false },
])("admits the same peers as etcd with the flags $flags", async ({ flags, admitted, warns }, context) => {
  const { ca, issue, leaf, peerCrl, own, member, admits } = await startBoth(context, flags);
  const [intermediate, revokedCa] = [await leaf("good-ca", { isCa: true }), await leaf("bad-ca", { isCa: true })];
  const forOtherAddress = await leaf("other", { hosts: ["127.0.0.2"] });
  const callers = {
    member: own,
    peer: await leaf("peer"),
    byName: await leaf("name", { hosts: ["127.0.0.2", "localhost"] }),
    withoutHosts: await leaf("bare", { hosts: [] }),
    belowIntermediate: await leaf("below", { issuer: intermediate, chain: [intermediate, ca] }),
    atSecondAddress: { ...forOtherAddress, localAddress: "127.0.0.2" },
    forOtherAddress,
    peerElsewhere: { ...(await leaf("moved", { subject: "CN=m1" })), localAddress: "127.0.0.2" },
    memberElsewhere: { ...own, localAddress: "127.0.0.2" },
    revoked: await leaf("revoked", { subject: "CN=m1" }),
    belowRevokedCa: await leaf("orphan", { issuer: revokedCa, chain: [revokedCa] }),
    expired: await leaf("expired", { lifetimeMs: -30_000 }),
    serverOnly: await leaf("server", { usages: ["serverAuth"] }),
    selfSigned: await issue("self", { subject: "CN=m1" }),
    anonymous: {},
  };
  expect(await admits(callers.revoked)).toEqual([true, true, true]);
  writeFileSync(peerCrl, await revoke(ca, callers.revoked, revokedCa));
  for (const [name, caller] of Object.entries(callers)) {
    const expected = admitted.includes(name);
    expect.soft(await admits(caller), name).toEqual([expected, expected, expected]);
  }
  expect(member.stderr().includes("can act as a peer")).toBe(warns);
});

it("differs from etcd for client certificates and an invalid revocation list", async (context) => {
  const { ca, leaf, peerCrl, clientCrl, own, member, admits } = await startBoth(context);
  const [local, remote] = [await leaf("local"), await leaf("remote", { hosts: ["127.0.0.2"] })];
  writeFileSync(clientCrl, await revoke(ca, local, remote));
  expect(await admits(remote)).toEqual([false, false, false]);
  expect(await admits(local)).toEqual([true, false, false]);
  expect(await admits(await leaf("client", { usages: ["clientAuth"] }))).toEqual([true, false, false]);

  writeFileSync(peerCrl, "");
  expect(await admits(own)).toEqual([false, true, true]);
  const { stdout } = await quorate(["doctor", `--endpoints=${member.peerUrl}`, ...tlsFlags(ca, own)]);
  expect(stdout).toMatch(/--peer-crl-file\s+\S+\s+cannot\s+be\s+read/);
  const restarted = endWithTest(await member.respawn());
  await restarted.waitFor(/--peer-crl-file \S+ cannot be read/);
  expect(await restarted.exited).toMatchObject({ code: 2 });
});

it("admits a member that it has dialed from another address, but only as a node", async () => {
  const { ca, leaf, flagsOf } = await createPki();
  const [, second] = [await leaf("m1"), await leaf("m2"), await leaf("m3")];
  const [{ peerUrl }] = await startThreeMembers({
    scheme: "https",
    flags: ({ name }) => [...flagsOf(name), ...flagsOf("m1", "")],
  });
  const caller = { ...second, localAddress: "127.0.0.2" };
  expect([await isAdmitted(peerUrl, ca, caller, "node"), await isAdmitted(peerUrl, ca, caller, "client")]).toEqual([
    true,
    false,
  ]);
});

it("disconnects a running member whose certificate is revoked, until it has a new one", async (context) => {
  const { ca, leaf, peerCrl, flagsOf } = await createPki();
  const [own, , revoked] = [await leaf("m1"), await leaf("m2"), await leaf("m3")];
  const [first, second, third] = await startThreeMembers({
    scheme: "https",
    flags: ({ name }) => [...flagsOf(name), ...flagsOf("m1", "")],
  });
  const write = () =>
    quorate(["put", "a", "1", `--endpoints=${third.peerUrl}`, "--no-discovery", "--timeout=2s", ...tlsFlags(ca, own)]);
  writeFileSync(peerCrl, await revoke(ca, revoked));
  for (const member of [first, second]) await member.waitFor(/closed a connection: the certificate CN=m3 is revoked/);
  expect((await write()).code).not.toBe(0);
  await eventually("a write of the majority", () =>
    etcdctl(context, [first.url], ...tlsFlags(ca, own)).run("put", "a", "1"),
  );
  await leaf("m3");
  await eventually(async () => expect(await write()).toMatchObject({ code: 0 }));
});

it("keeps members connected whose source addresses are not in their certificates when the check is enabled", async (context) => {
  const { leaf, flagsOf } = await createPki();
  // Linux connects to these addresses from 127.0.0.1.
  const plans = await Promise.all(
    ["127.0.0.2", "127.0.0.3"].map(async (host, index) => {
      const plan = await planMember(temporaryDirectory(), `m${index + 1}`);
      await leaf(plan.name, { hosts: [host] });
      return { ...plan, peerUrl: plan.peerUrl.replace("http://127.0.0.1", `https://${host}`) };
    }),
  );
  const cluster = `--initial-cluster=${plans.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join()}`;
  const start = (...flags: string[]) =>
    plans.map((plan) => endWithTest(spawnMember(plan, [cluster, ...flagsOf(plan.name), ...flags])));
  for (const member of await Promise.all(start(skipFlag).map((each) => each.ready()))) await member.kill();
  const members = await Promise.all(start().map((member) => member.ready()));
  for (const { url } of members) expect(await etcdctl(context, [url]).run("put", "a", "1")).toBe("OK");
  await eventually(() =>
    expect(members.map((member) => member.stderr()).join()).toContain("admitted a member although"),
  );
});
