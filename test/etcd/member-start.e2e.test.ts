import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  planMember,
  quorate,
  resolveCliScript,
  resolveGatewayScript,
  runCommand,
  spawnMember,
  spawnProcess,
  startMembers,
} from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { readMemberFlags } from "../../apps/etcd/src/cli/member-flags.ts";
import { createTestPki } from "../../apps/node/src/net/tls/pki.test-support.ts";
import { requireNetworkNamespace, requireProgram } from "../support/programs.ts";
import { etcdctl } from "./support/etcd.ts";
import { tlsFlags } from "./support/member-failures.ts";
import { endWithTest, temporaryDirectory } from "./support/server-process.ts";

const plan = () => planMember(temporaryDirectory(), "m1");

it("knows every flag that etcd lists", async (context) => {
  const { stdout, stderr } = await runCommand(requireProgram(context, "etcd"), ["--help"]);
  const flags = (stdout + stderr).match(/(?<=^\s+)--[\w-]+/gm) ?? [];
  expect(flags.length).toBeGreaterThan(80);
  const results = flags.map((flag) => readMemberFlags([`${flag}=1`], {}, () => undefined).then(() => "", String));
  expect((await Promise.all(results)).filter((error) => error.includes("not a flag"))).toEqual([]);
});

it("changes nothing if the gateway's flags are invalid, or the directory is etcd's", async () => {
  const planned = await plan();
  expect((await spawnMember(planned, ["--client-cert-auth"]).waitForExit()).code).toBe(2);
  expect(existsSync(planned.dataDir)).toBe(false);
  mkdirSync(join(planned.dataDir, "member/wal"), { recursive: true });
  const member = endWithTest(spawnMember(planned));
  expect((await member.waitForExit()).code).toBe(2);
  expect(member.stderr()).toContain("quorate-etcd migrate");
  expect(readdirSync(planned.dataDir, { recursive: true })).toEqual(["member", "member/wal"]);
});

it("reports a peer port that is in use, and stops while it waits for the other members", async () => {
  const [planned, absent] = [await plan(), await plan()];
  const flags = [`--initial-cluster=m1=${planned.peerUrl},m2=${absent.peerUrl}`];
  const member = endWithTest(spawnMember(planned, flags));
  await member.waitFor(/waiting for all members/);
  const second = endWithTest(spawnMember({ ...absent, peerUrl: planned.url }));
  expect((await second.waitForExit()).code).toBe(1);
  expect(second.stderr()).toContain(`error: --listen-peer-urls ${planned.url}`);
  expect((await member.stop()).code).toBe(0);
});

it("takes over the data directory of `quorate start`", async () => {
  const planned = await plan();
  const { dataDir, peerUrl } = planned;
  const flags = ["--form", "--name=m1", `--data-dir=${dataDir}`, `--listen-url=${peerUrl}`];
  const node = endWithTest(
    spawnProcess(process.execPath, [resolveCliScript(), "start", ...flags, "--listen-http-url=http://127.0.0.1:0"]),
  );
  await node.waitFor(/"ready"/);
  await quorate(["put", "a", "kept", "--endpoints", peerUrl]);
  await node.stop();
  await endWithTest(spawnMember(planned)).ready();
  expect((await quorate(["get", "a", "--endpoints", peerUrl])).stdout).toContain("kept");
});

it("starts from variables alone, unless it would hide the node at the default endpoint, which may start later", async (context) => {
  const script = `${requireProgram(context, "ip")} link set lo up
    ready() { until grep -qs ready $1; do kill -0 $! || exit 1; sleep 0.1; done; }
    other=ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2479
    env $other ETCD_DATA_DIR=first "$0" "$1" >member & ready member; kill $!; wait
    ETCD_DATA_DIR=first "$0" "$1" >restarted & ready restarted; kill $!; wait
    ETCD_DATA_DIR=second "$0" "$1" &>early & early=$!
    until [ -s early ]; do sleep 0.1; done
    "$0" "$2" start --form >node & ready early; kill $early; wait $early
    env $other ETCD_DATA_DIR=second "$0" "$1" >gateway & ready gateway; kill $(jobs -p); wait`;
  const args = ["bash", "-c", script, process.execPath, resolveGatewayScript(), resolveCliScript()];
  const cwd = temporaryDirectory();
  const { stderr } = await runCommand("unshare", [...requireNetworkNamespace(context), ...args], {
    cwd,
    detached: true,
  });
  expect(stderr).toMatch(/ignoring .*ETCD_DATA_DIR.*pass --data-dir/);
  expect(["first", "second"].map((name) => existsSync(join(cwd, name)))).toEqual([true, false]);
});

it("refuses a snapshot that was restored under another name", async (context) => {
  const [source, target] = [await endWithTest(spawnMember(await plan())).ready(), await plan()];
  const file = join(temporaryDirectory(), "snapshot");
  await etcdctl(context, [source.url]).run("snapshot", "save", file);
  const restore = ["snapshot", "restore", file, `--data-dir=${target.dataDir}`, "--name=other"];
  expect(await runCommand(process.execPath, [resolveGatewayScript(), ...restore])).toMatchObject({ code: 0 });
  await endWithTest(spawnMember(target)).waitFor(/error: .*start with --name other/);
  await endWithTest(spawnMember({ ...target, name: "other" })).ready();
});

it("forms a cluster with --peer-auto-tls", async (context) => {
  const plans = [await plan(), { ...(await plan()), name: "m2" }].map((each) => ({
    ...each,
    peerUrl: each.peerUrl.replace("http", "https"),
  }));
  const flags = [
    "--peer-auto-tls",
    `--initial-cluster=${plans.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join()}`,
  ];
  await Promise.all(plans.map((each) => endWithTest(spawnMember(each, flags)).ready()));
  expect(
    await etcdctl(
      context,
      plans.map(({ url }) => url),
    ).run("put", "a", "1"),
  ).toBe("OK");
});

it("shares one certificate of a separate CA among the peers, and admits only peers to their ports", async (context) => {
  const { issue } = createTestPki();
  const ca = await issue("ca", { subject: "CN=clients", isCa: true });
  const peerCa = await issue("peer-ca", { subject: "CN=peers", isCa: true });
  const server = await issue("server", { subject: "CN=peer", issuer: ca });
  const peer = await issue("peer", { subject: "CN=peer", issuer: peerCa });
  const flags = [
    `--cert-file=${server.certFile}`,
    `--key-file=${server.keyFile}`,
    `--trusted-ca-file=${ca.certFile}`,
    `--peer-cert-file=${peer.certFile}`,
    `--peer-key-file=${peer.keyFile}`,
    `--peer-trusted-ca-file=${peerCa.certFile}`,
    "--peer-cert-allowed-cn=peer",
  ];
  const members = await startMembers({ directory: temporaryDirectory(), members: 2, scheme: "https", flags });
  for (const { url } of members.map(endWithTest))
    await etcdctl(context, [url], ...tlsFlags(ca, server)).run("put", "a", "1");
  expect(members.map((member) => member.stderr()).join()).not.toMatch(/handshake|certificate/);

  const isAdmitted = async (own: typeof peer): Promise<boolean> =>
    (await quorate(["member", "list", `--endpoints=${members[0]?.peerUrl}`, ...tlsFlags(peerCa, own)])).code === 0;
  const otherName = await issue("other", { subject: "CN=other", issuer: peerCa });
  const clientOnly = await issue("client", { subject: "CN=peer", issuer: peerCa, usages: ["clientAuth"] });
  expect(await Promise.all([peer, server, otherName, clientOnly].map(isAdmitted))).toEqual([true, false, false, false]);
});

it("starts from ETCD_CONFIG_FILE, and resumes a watch whose token has expired during a restart", async (context) => {
  const [{ dataDir, url, peerUrl }, file] = [await plan(), join(temporaryDirectory(), "etcd.json")];
  const start = async (state: string, ttl: number) => {
    const urls = { "listen-client-urls": url, "listen-peer-urls": peerUrl };
    writeFileSync(
      file,
      JSON.stringify({
        ...urls,
        "initial-cluster-state": state,
        "data-dir": dataDir,
        "quota-backend-bytes": -1,
        "auth-token-ttl": ttl,
      }),
    );
    const member = endWithTest(
      spawnProcess(process.execPath, [resolveGatewayScript()], { env: { ETCD_CONFIG_FILE: file } }),
    );
    await member.waitFor(/is ready/);
    return member;
  };
  const [first, client] = [await start("new", 0), etcdctl(context, [url], "--user=root:p")];
  for (const command of ["user add root:p", "auth enable", "put a before"]) await client.run(...command.split(" "));
  const watch = client.start("watch", "a", "--rev=1");
  await watch.waitFor(/^before$/m);
  const expiresAt = Date.now() + 5_000;
  await first.kill();
  await eventually("the token to expire", () => Date.now() > expiresAt);
  await start("existing", 5);
  await client.run("put", "a", "after");
  await watch.waitFor(/^after$/m);
});
