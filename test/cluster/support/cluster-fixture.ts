import { type Client, type ConnectOptions, connect } from "@quorate/client";
import { type Cluster, type ClusterOptions, createCluster, startCluster } from "@quorate/harness";
import { hangMs, withTimeout } from "@quorate/harness/wait";

/** Runs a test body with a running cluster and closes it afterwards. If the body fails, prints the nodes' logs. */
export async function withCluster(
  options: ClusterOptions,
  body: (cluster: Cluster) => Promise<void>,
  withinMs: number = BODY_MS,
): Promise<void> {
  await runAndClose(await startCluster(options), body, withinMs);
}

/** Like `withCluster`, for a cluster that has no nodes yet. */
export async function withEmptyCluster(
  options: Omit<ClusterOptions, "names">,
  body: (cluster: Cluster) => Promise<void>,
  withinMs: number = BODY_MS,
): Promise<void> {
  await runAndClose(await createCluster(options), body, withinMs);
}

/** The flags that restart a node at its previous address. */
export function sameUrlFlags(cluster: Cluster, name: string): readonly string[] {
  return ["--listen-url", cluster.node(name).info.grpcUrl];
}

/** Restarts a node at its previous address, with the `script` of another release if one is given. */
export async function restartNode(cluster: Cluster, name: string, script?: string): Promise<void> {
  await cluster.node(name).stop();
  await cluster.start(name, sameUrlFlags(cluster, name), { script });
}

/** Adds the administrator `root`, and resolves with its token. */
export async function addAdministrator({ auth }: Pick<Client, "auth">): Promise<string> {
  await auth.change({ addUser: "root" });
  await auth.change({ giveRole: { user: "root", role: "admin" } });
  return (await auth.change({ addToken: "root" })).token ?? "";
}

/** Runs `use` with a new client, and closes the client afterwards. */
export async function withClient<Result>(
  options: ConnectOptions,
  use: (client: Client) => Promise<Result>,
): Promise<Result> {
  const client = connect(options);
  try {
    return await use(client);
  } finally {
    client.close();
  }
}

/** Shorter than the test runner's timeout, which would leave the nodes running. */
const BODY_MS = 8 * hangMs;

async function runAndClose(
  cluster: Cluster,
  body: (cluster: Cluster) => Promise<void>,
  withinMs: number,
): Promise<void> {
  try {
    await withTimeout("the test", withinMs, body(cluster));
  } catch (error) {
    console.error(cluster.logs());
    throw error;
  } finally {
    await cluster.close();
  }
}
