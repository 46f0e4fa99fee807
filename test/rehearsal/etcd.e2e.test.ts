import { join } from "node:path";
import { beforeAll, expect, it, type TestContext } from "vitest";
import { etcdctl } from "../etcd/support/etcd.ts";
import { type Application, hosts, runWithHostFailures } from "../etcd/support/host-failures.ts";
import { startKubeApiserver } from "../etcd/support/kube-apiserver.ts";
import { startLocks } from "../etcd/support/locks.ts";
import { disruptKubernetes, disruptPatroni } from "../etcd/support/member-failures.ts";
import { startPatroni } from "../etcd/support/patroni.ts";
import { ensureCondaPrograms, ensureDebianPrograms } from "./support/programs.ts";
import { startVault } from "./support/vault.ts";

let programs: string;

beforeAll(async () => {
  await ensureDebianPrograms(["etcdctl"], ["etcd-client"]);
  await ensureDebianPrograms(["patroni", "pg_ctlcluster"], ["patroni", "python3-etcd", "postgresql"]);
  programs = await ensureCondaPrograms(["kube-apiserver", "vault"], ["kubernetes-server", "vault"]);
});

// The TTLs are the defaults of the programs.
const applications: Record<string, (urls: readonly string[], context: TestContext) => Promise<Application>> = {
  "etcdctl lock": (urls, context) => startLocks(etcdctl(context, urls), 10),
  Patroni: (urls, context) => startPatroni(context, urls, 30),
  Vault: (urls) => startVault(join(programs, "vault"), urls),
  "kube-apiserver": (urls) => startKubeApiserver(join(programs, "kube-apiserver"), urls),
};

const failures = [false, true].flatMap((withGateway) => hosts.map((host) => ({ host, withGateway })));

for (const [name, start] of Object.entries(applications)) {
  it(`${name} continues within 3 s when any node is killed, alone or with its gateway`, async (context) => {
    const impacts = await runWithHostFailures(failures, (urls) => [start(urls, context)]);
    console.table(impacts.map((impact) => ({ ...impact, errors: impact.errors.length })));
    for (const error of new Set(impacts.flatMap(({ errors }) => errors))) console.log(error);
    expect(impacts.filter(({ pauseMs }) => pauseMs > 3_000)).toEqual([]);
  });
}

it("kube-apiserver continues within 3 s when a member is killed or replaced", async (context) => {
  const pauses = await disruptKubernetes(context, join(programs, "kube-apiserver"));
  expect(pauses.filter(({ pauseMs }) => pauseMs > 3_000)).toEqual([]);
});

it("Patroni with a password continues within 3 s when a member is killed or replaced", async (context) => {
  expect((await disruptPatroni(context, 30)).filter(({ pauseMs }) => pauseMs > 3_000)).toEqual([]);
});
