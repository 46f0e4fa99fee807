import { type MemberPlan, type MemberProcess, planMember, quorate } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import type { TestContext } from "vitest";
import { type TestCertificate, createTestPki } from "../../../apps/node/src/net/tls/pki.test-support.ts";
import { type Etcdctl, etcdctl } from "./etcd.ts";
import { type Application, Probe } from "./host-failures.ts";
import { startKubeApiserver } from "./kube-apiserver.ts";
import { addMember, memberId, removeMember, startThreeMembers } from "./member-cluster.ts";
import { startPatroni } from "./patroni.ts";
import { endWithTest, temporaryDirectory } from "./server-process.ts";

/** What an application saw from an event until the cluster was healthy again. */
interface Pause {
  readonly event: string;
  /** The longest time between two successful steps. */
  readonly pauseMs: number;
  readonly errors: number;
}

interface Deployment {
  readonly members: MemberProcess[];
  /** Connected to the second member, which is never replaced. */
  readonly client: Etcdctl;
  /** The credentials for the peer ports. */
  readonly peerFlags: readonly string[];
  readonly join: (plan: MemberPlan) => Promise<MemberProcess>;
}

/** Runs kube-apiserver on three members that have kubeadm's flags and certificates, and join as learners. */
export async function disruptKubernetes(context: TestContext, program: string): Promise<readonly Pause[]> {
  const { folder, issue } = createTestPki();
  const ca = await issue("ca", { subject: "CN=etcd-ca", isCa: true });
  const leaf = { issuer: ca, rsaBits: 2_048 };
  for (const name of ["m1", "m2", "m3", "m4"]) {
    for (const use of ["server", "peer"]) await issue(`${name}-${use}`, { ...leaf, subject: `CN=${name}` });
  }
  const user = await issue("client", { ...leaf, subject: "CN=kube-apiserver-etcd-client", usages: ["clientAuth"] });
  const flags = (plan: MemberPlan) => kubeadmFlags(plan, folder);
  const members = await startThreeMembers({ scheme: "https", flags });
  const client = etcdctl(context, [members[1].url], ...tlsFlags(ca, user));
  const credentials = [
    `--etcd-cafile=${ca.certFile}`,
    `--etcd-certfile=${user.certFile}`,
    `--etcd-keyfile=${user.keyFile}`,
  ];
  return await disrupt(
    await startKubeApiserver(
      program,
      members.map(({ url }) => url),
      credentials,
    ),
    {
      members,
      client,
      peerFlags: tlsFlags(ca, { certFile: `${folder}/m2-peer.pem`, keyFile: `${folder}/m2-peer.key` }),
      async join(plan) {
        const member = await (await addMember(client, plan, "--learner"))(...flags(plan)).ready();
        await client.run("member", "promote", await memberId(client, plan));
        return member;
      },
    },
  );
}

/** Runs Patroni with a password on two members and a witness. */
export async function disruptPatroni(context: TestContext, ttlSeconds: number): Promise<readonly Pause[]> {
  const members = await startThreeMembers({ witness: "m3" });
  const urls = [members[0].url, members[1].url];
  for (const command of [
    "user add root:secret",
    "user add patroni:word",
    "role add patroni",
    "role grant-permission patroni readwrite /service/ --prefix",
    "user grant-role patroni patroni",
    "auth enable",
  ]) {
    await etcdctl(context, urls).run(...command.split(" "));
  }
  const client = etcdctl(context, [members[1].url], "--user=root:secret");
  const patroni = await startPatroni(context, urls, ttlSeconds, { username: "patroni", password: "word" });
  const join = async (plan: MemberPlan) => (await addMember(client, plan))().ready();
  return await disrupt(patroni, { members, client, peerFlags: [], join });
}

/** The TLS flags of etcdctl and quorate. */
export function tlsFlags(ca: TestCertificate, own: Pick<TestCertificate, "certFile" | "keyFile">): string[] {
  return [`--cacert=${ca.certFile}`, `--cert=${own.certFile}`, `--key=${own.keyFile}`];
}

/** Kills and restarts each member, and then replaces the first. */
async function disrupt(application: Application, { members, client, peerFlags, join }: Deployment) {
  const [first, second] = members as [MemberProcess, MemberProcess];
  const probe = new Probe(application);
  const pauses: Pause[] = [];
  const health = ["endpoint", "health", "--cluster", `--endpoints=${second.peerUrl}`, ...peerFlags];
  const settle = async (): Promise<void> => {
    await probe.progress();
    await eventually("a healthy cluster", async () => (await quorate(health)).code === 0);
  };
  const record = async (event: string): Promise<void> => {
    await settle();
    pauses.push({ event, pauseMs: probe.pauseMs, errors: probe.errors.length });
    probe.reset();
  };
  try {
    await record("none");
    for (const member of members) {
      await member.kill();
      await probe.progress();
      await endWithTest(await member.respawn()).ready();
      await record(`kill ${member.name}`);
    }
    await join(await planMember(temporaryDirectory(), "m4", first.url.split(":")[0]));
    await removeMember(client, first);
    await record("replace m1");
  } finally {
    await probe.stop();
    console.table(pauses);
  }
  await application.verify(probe.succeeded);
  return pauses;
}

/** The flags of kubeadm's static pod besides the name, directory and listen URLs, in their old and new spellings. */
function kubeadmFlags({ name, url, peerUrl }: MemberPlan, pki: string): readonly string[] {
  return [
    `--advertise-client-urls=${url}`,
    `--cert-file=${pki}/${name}-server.pem`,
    "--client-cert-auth=true",
    "--experimental-initial-corrupt-check=true",
    "--experimental-watch-progress-notify-interval=5s",
    "--feature-gates=InitialCorruptCheck=true",
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--key-file=${pki}/${name}-server.key`,
    "--listen-metrics-urls=http://127.0.0.1:0",
    `--peer-cert-file=${pki}/${name}-peer.pem`,
    "--peer-client-cert-auth=true",
    `--peer-key-file=${pki}/${name}-peer.key`,
    `--peer-trusted-ca-file=${pki}/ca.pem`,
    "--snapshot-count=10000",
    `--trusted-ca-file=${pki}/ca.pem`,
    "--watch-progress-notify-interval=5s",
  ];
}
