import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { type Cluster, type GatewayProcess, startCluster, startGateway } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { type OpenOptions, open } from "@quorate/node";
import { expect, onTestFinished } from "vitest";
import type { Target } from "../request.ts";
import { type Interface, interfaces } from "./interfaces.ts";

export const roles = ["voter", "standby"] as const;

/** Processes of two voters, a standby and two gateways, and nodes that this process embeds. */
export interface Deployment extends AsyncDisposable {
  readonly cluster: Cluster;
  /** A client that reaches all keys. */
  readonly operator: Client;
  readonly memberToken: string;
  /** The gateway of the namespace `open`. Like `secured`, which has authentication, it has the key `pods/a`. */
  readonly gateway: GatewayProcess;
  /** Opens an interface until the test ends. */
  open(name: keyof typeof interfaces, role: (typeof roles)[number], options?: Partial<Target>): Interface;
}

/** Makes a call of etcd's JSON API. */
export async function callGateway({ url }: GatewayProcess, path: string, body: object): Promise<unknown> {
  const response = await fetch(`${url}/v3/${path}`, { method: "POST", body: JSON.stringify(body) });
  expect(response.status).toBe(200);
  return await response.json();
}

async function startGateways(cluster: Cluster): Promise<GatewayProcess> {
  const env = { XDG_STATE_HOME: cluster.directory };
  const start = (namespace: string) => startGateway(cluster, { env, flags: [`--namespace=${namespace}`] });
  const [gateway, secured] = await Promise.all([start("open"), start("secured")]);
  for (const each of [gateway, secured]) await callGateway(each, "kv/put", { key: btoa("pods/a"), value: btoa("1") });
  await callGateway(secured, "auth/user/add", { name: "root", password: "secret" });
  await callGateway(secured, "auth/user/grant", { user: "root", role: "root" });
  await callGateway(secured, "auth/enable", {});
  return gateway;
}

export async function startDeployment(): Promise<Deployment> {
  await using stack = new AsyncDisposableStack();
  const cluster = stack.adopt(await startCluster({ names: ["voter", "n2"], flags: [] }), (each) => each.close());
  const { grpcUrl } = cluster.node("voter").info;
  await cluster.start("standby", ["--role=standby", `--join=${grpcUrl}`]);
  const embed = async (name: string, options: OpenOptions) => {
    const common = { name, dir: join(cluster.directory, name), listen: "http://127.0.0.1:0", join: [grpcUrl] };
    return stack.adopt(await open({ ...common, log: () => {}, timeoutMs: hangMs, ...options }), (node) => node.close());
  };
  const embedded = {
    voter: await embed("e1", {}),
    standby: await embed("e2", { role: "standby" }),
    asking: await embed("e3", { role: "standby", allowEtcdKeys: true }),
  };
  const gateway = await startGateways(cluster);
  const memberToken = await eventually(() => readFileSync(join(cluster.directory, "n2/quorate-pass"), "utf8").trim());
  const options = { endpoints: [grpcUrl], token: memberToken, allowEtcdKeys: true, timeoutMs: hangMs };
  const operator = stack.adopt(connect(options), (client) => client.close());
  const resources = stack.move();
  return {
    cluster,
    operator,
    memberToken,
    gateway,
    open(name, role, given = {}) {
      const node = embedded[given.allowEtcdKeys ? "asking" : role];
      const { grpcUrl: url, httpUrl } = cluster.node(role).info;
      const opened = interfaces[name](
        { url: name === "embedded" ? node.url : url, httpUrl, discovery: false, ...given },
        node,
      );
      onTestFinished(() => opened.close());
      return opened;
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}
