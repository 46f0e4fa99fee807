import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { type Cluster, createCluster, resolveCliScript } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createCli } from "../../deploy/src/pod/command.ts";
import type { Context } from "../../deploy/src/pod/context.ts";
import { prepareStart } from "../../deploy/src/pod/start.ts";
import { prepareStop } from "../../deploy/src/pod/stop.ts";

// Tests the start and stop logic of the Kubernetes pods with real nodes and the real CLI. The test acts as the kubelet.

describe.each([
  { name: "TLS and authentication", tls: true },
  { name: "authentication without TLS", tls: false },
])("pods with $name", ({ tls }) => {
  let cluster: Cluster;
  let admin: Client;
  let token: string;
  let replicas = 3;
  const urls: string[] = [];
  const logs: string[] = [];
  const adminTokenFile = (): string => join(cluster.directory, "admin.token");
  const memberNames = async (): Promise<string[]> => (await admin.members()).members.map(({ name }) => name).toSorted();

  function podContext(ordinal: number): Context {
    const pod = { name: `quorate-${ordinal}`, url: urls[ordinal] ?? "" };
    const directory = join(cluster.directory, pod.name);
    const certificates = {
      QUORATE_TRUSTED_CA_FILE: join(cluster.directory, "certs/ca.pem"),
      QUORATE_CERT_FILE: join(cluster.directory, "certs/node.pem"),
      QUORATE_KEY_FILE: join(cluster.directory, "certs/node.key"),
    };
    const env = tls ? certificates : {};
    return {
      pod,
      directory,
      quorate: createCli({ program: resolveCliScript(), env, directory, adminTokenFile: adminTokenFile() }),
      readStatefulSet: async () => ({ first: 0, replicas }),
      otherPodUrls: (set) => urls.slice(0, set.replicas).filter((url) => url !== pod.url),
      log: (message) => logs.push(message),
    };
  }

  async function start(ordinal: number): Promise<void> {
    const context = podContext(ordinal);
    const flags = await prepareStart(context);
    const env = existsSync(adminTokenFile()) ? { QUORATE_TOKEN_FILE: adminTokenFile() } : {};
    await cluster.start(context.pod.name, ["--listen-url", context.pod.url, ...flags], { env, settle: false });
  }

  async function stop(ordinal: number): Promise<void> {
    const node = cluster.node(`quorate-${ordinal}`);
    await prepareStop(podContext(ordinal));
    await node.stop();
  }

  beforeAll(async () => {
    cluster = await createCluster({ flags: [], tls });
    while (urls.length < 3) urls.push(`${tls ? "https" : "http"}://127.0.0.1:${await freePort()}`);
    await cluster.form(...urls.map((url, ordinal) => ({ name: `quorate-${ordinal}`, flags: ["--listen-url", url] })));
    const { quorate } = podContext(0);
    const file = join(cluster.directory, "alice.token");
    expect(await quorate(["user", "add", "alice", "--role", "admin", "--out", file], urls, hangMs)).toMatchObject({
      code: 0,
    });
    token = readFileSync(file, "utf8").trim();
    admin = connect({ endpoints: urls, tls: cluster.tls, token, timeoutMs: hangMs });
    await admin.auth.change({ enabled: true });
    await admin.put("greeting", "hello");
  });

  afterAll(async () => {
    admin?.close();
    await cluster?.close();
  });

  it("a pod's restart waits while pod 0 is down, and continues when pod 0 is back", async () => {
    await cluster.node("quorate-0").kill();
    const stopping = stop(2);
    await eventually(() => expect(logs.join("\n")).toContain("needs quorate-2 until quorate-0 is healthy"));
    await admin.put("during", "rollout");
    expect(cluster.node("quorate-2").running()).toBe(true);
    await start(0);
    await stopping;
    await admin.get("greeting");
    await start(2);
  });

  it("a pod with an empty volume rejoins", async () => {
    const lost = cluster.node("quorate-0");
    await lost.kill();
    rmSync(lost.directory, { recursive: true });
    const starting = start(0);
    if (!tls) {
      await eventually(() => expect(logs.join("\n")).toContain("secret generic quorate-admin"));
      writeFileSync(adminTokenFile(), token);
    }
    await starting;
    rmSync(adminTokenFile(), { force: true });
    for (const url of urls)
      await eventually(async () => expect(await admin.status(url)).toMatchObject({ joint: false, members: 3 }));
    const { members } = await admin.members();
    expect(members).toHaveLength(3);
    expect(members.map(({ storeId }) => storeId)).not.toContain(lost.info.storeId);
  });

  it(`scaling from 3 to 1 keeps the quorum${tls ? ", even if a surplus pod is down" : ""}`, async () => {
    replicas = 1;
    if (tls) await cluster.node("quorate-1").kill();
    await Promise.all((tls ? [2] : [1, 2]).map(stop));
    await admin.put("alone", "yes");
    expect(await memberNames()).toEqual(["quorate-0"]);
    expect(Buffer.from((await admin.get("greeting"))?.value ?? []).toString()).toBe("hello");
  });
});
