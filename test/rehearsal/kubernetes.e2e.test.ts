import { mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "@quorate/harness/wait";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { root } from "../../tools/workspace.ts";
import { type Credentials, Kubernetes, type LoadResult } from "./support/cluster.ts";
import { findReadmeBlock, readmeCommands } from "./support/readme.ts";

// Tests the manifests on a real single-node Kubernetes, with its scheduler, controllers and kubelet, and pods that run
// the image.

const folder = mkdtempSync(join(tmpdir(), "quorate-kubernetes-"));
let kubernetes: Kubernetes;
/** Set once the cluster has TLS and authentication. */
let credentials: Credentials | undefined;

beforeAll(async () => {
  kubernetes = await Kubernetes.start(folder);
}, 900_000);

afterAll(async () => {
  await kubernetes?.stop();
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

const kubectl = (...args: readonly string[]): Promise<string> => kubernetes.kubectl(...args);
const waitForRollout = (): Promise<string> => kubectl("rollout", "status", "statefulset/quorate", "--timeout=200s");

const quorateIn = (pod: string, ...args: readonly string[]): Promise<string> =>
  kubectl("exec", pod, "--", "quorate", ...args, ...(credentials === undefined ? [] : ["--token", credentials.token]));

/** Runs the README's commands for TLS on the Kubernetes host. */
async function createTlsSecret(): Promise<void> {
  const cli = join(root, "apps/node/dist/main.js");
  const quorate = `quorate() { ${process.execPath} ${cli} "$@"; }`;
  await kubernetes.shell(`cd ${folder}; ${quorate}\n${readmeCommands("kubernetes")}`);
}

async function listMembers(): Promise<readonly string[]> {
  const list = await quorateIn("quorate-0", "member", "list");
  return list
    .trim()
    .split("\n")
    .map((line) => line.split(",")[0] ?? "")
    .toSorted();
}

async function scale(replicas: number): Promise<void> {
  await kubectl("scale", "statefulset/quorate", `--replicas=${replicas}`);
  const pods = (await kubectl("get", "pods", "--output=name")).trim().split("\n");
  const gone = pods.filter((pod) => Number(pod.split("-").at(-1)) >= replicas);
  if (gone.length > 0) await kubectl("wait", "--for=delete", ...gone, "--timeout=200s");
  if (replicas > 0) await waitForRollout();
}

function expectNoFailedWrites({ reports, wrong }: LoadResult): void {
  expect(wrong).toEqual([]);
  for (const report of reports) {
    expect(report).toMatchObject({ notApplied: [], unknown: [] });
    expect(report.acknowledged).toBeGreaterThan(100);
  }
  console.log(
    reports.map(({ acknowledged, longestPauseMs }) => `${acknowledged} writes, ${longestPauseMs | 0} ms`).join("; "),
  );
}

it("three pods form one cluster", async () => {
  await kubernetes.deploy();
  await waitForRollout();
  expect(await listMembers()).toEqual(["quorate-0", "quorate-1", "quorate-2"]);
});

it("a rollout restarts the pods one at a time without a failed write", async () => {
  const loadResult = await kubernetes.runUnderLoad(async () => {
    await kubectl("rollout", "restart", "statefulset/quorate");
    await waitForRollout();
  });
  expectNoFailedWrites(loadResult);
  expect(await listMembers()).toHaveLength(3);
});

it("the cluster scales to 5, 1 and 3 pods without a failed write", async () => {
  const loadResult = await kubernetes.runUnderLoad(async () => {
    await scale(5);
    expect(await listMembers()).toHaveLength(5);
    await scale(1);
    expect(await listMembers()).toEqual(["quorate-0"]);
    await scale(3);
    expect(await listMembers()).toHaveLength(3);
  });
  expectNoFailedWrites(loadResult);
});

it("the cluster keeps its data after being scaled to zero and back", async () => {
  await kubectl("exec", "quorate-0", "--", "quorate", "put", "greeting", "hello");
  await scale(0);
  await scale(3);
  expect(await kubectl("exec", "quorate-1", "--", "quorate", "get", "greeting")).toBe("greeting\nhello\n");
});

it("pod 0 with an empty volume copies the data from the others instead of forming a second cluster", async () => {
  await kubectl("cordon", "machine");
  await kubectl("delete", "pod/quorate-0");
  rmSync(join(kubernetes.volumeOf(0), "store"), { recursive: true });
  await kubectl("uncordon", "machine");
  await waitForRollout();
  expect(await listMembers()).toHaveLength(3);
  expect(await kubectl("exec", "quorate-0", "--", "quorate", "get", "greeting")).toBe("greeting\nhello\n");
  expect(readdirSync(kubernetes.volumeOf(0))).toEqual(["store"]);
});

it("a drain evicts only one pod, and a pod without a quorum is not restarted", async () => {
  await expect(kubectl("drain", "machine", "--ignore-daemonsets", "--timeout=30s")).rejects.toThrow(
    "disruption budget",
  );
  const left = (await kubectl("get", "pods", "--field-selector=status.phase=Running", "--output=name"))
    .trim()
    .split("\n");
  expect(left).toHaveLength(2);
  const [lone = "", other = ""] = left;
  // The deleted pod waits for the drained one, so stop it with the README's command. The pod's exit may interrupt that
  // command.
  await kubectl("delete", other, "--wait=false");
  await kubernetes.shell(findReadmeBlock("sh", "process.kill").replace("quorate-2", other)).catch(() => undefined);
  await eventually("the end of the second pod", async () => {
    const running = await kubectl("get", "pods", "--field-selector=status.phase=Running", "--output=name");
    return running.trim() === lone;
  });
  // Wait longer than the liveness probe takes to restart a failing pod.
  await sleep(75_000);
  const state = "jsonpath={.status.containerStatuses[0].restartCount} {.status.containerStatuses[0].ready}";
  expect(await kubectl("get", lone, `--output=${state}`)).toBe("0 false");
  await kubectl("uncordon", "machine");
  await waitForRollout();
  expect(await kubectl("get", lone, `--output=${state}`)).toBe("0 true");
});

it("the README's command stores the administrator's token in a secret", async () => {
  await kubernetes.shell(`cd ${folder}; printf secret >alice.token\n${findReadmeBlock("sh", "generic quorate-admin")}`);
  expect(await kubectl("get", "secret/quorate-admin", "--output=jsonpath={.data.token}")).toBe(btoa("secret"));
  await kubectl("delete", "secret/quorate-admin");
});

describe("a Kubernetes deployment with TLS and authentication", () => {
  beforeAll(async () => {
    await createTlsSecret();
    await kubernetes.deploy(["../kubernetes/tls"]);
    await waitForRollout();
    await quorateIn("quorate-0", "user", "add", "alice", "--role", "admin", "--out", "/data/alice.token");
    await quorateIn("quorate-0", "auth", "enable", "--token-file", "/data/alice.token");
    const file = join(kubernetes.volumeOf(0), "alice.token");
    credentials = { tls: { ca: join(folder, "certs/ca.pem") }, token: readFileSync(file, "utf8").trim() };
    rmSync(file);
    await quorateIn("quorate-0", "put", "greeting", "hello");
  });

  it("advertises https:// URLs and rejects a client without a token", async () => {
    const list = await quorateIn("quorate-0", "member", "list");
    expect(list.match(/https:\/\/quorate-\d\.quorate-peers\.default\.svc:4270/g)).toHaveLength(3);
    await expect(kubectl("exec", "quorate-0", "--", "quorate", "get", "greeting")).rejects.toThrow("UNAUTHENTICATED");
  });

  it("keeps its quorum when it is scaled to 1 and back to 3", async () => {
    await scale(1);
    expect(await listMembers()).toEqual(["quorate-0"]);
    await quorateIn("quorate-0", "put", "alone", "yes");
    await scale(3);
    expect(await listMembers()).toHaveLength(3);
  });

  it("lets a pod with an empty volume rejoin", async () => {
    await kubectl("cordon", "machine");
    await kubectl("delete", "pod/quorate-0");
    rmSync(join(kubernetes.volumeOf(0), "store"), { recursive: true });
    await kubectl("uncordon", "machine");
    await waitForRollout();
    expect(await listMembers()).toHaveLength(3);
    expect(await quorateIn("quorate-0", "get", "greeting")).toBe("greeting\nhello\n");
  });

  it("stops no second pod in a rollout while pod 0 is down, and fails no write", { timeout: 600_000 }, async () => {
    await kubectl("cordon", "machine");
    await kubectl("delete", "pod/quorate-0");
    const loadResult = await kubernetes.runUnderLoad(async () => {
      await kubectl("rollout", "restart", "statefulset/quorate");
      // Depending on its version and feature gates, Kubernetes itself holds the rollout back.
      await kubectl("delete", "pod/quorate-2", "--wait=false");
      const isWaiting = async () => {
        return (await kubectl("logs", "quorate-2")).includes("the quorum needs quorate-2 until quorate-0");
      };
      await eventually("pod 2 waiting for pod 0", isWaiting, 2 * 60_000);
      await quorateIn("quorate-1", "put", "during", "rollout");
      await kubectl("uncordon", "machine");
      await waitForRollout();
    }, credentials);
    expectNoFailedWrites(loadResult);
    expect(await listMembers()).toHaveLength(3);
  });
});
