import { extname } from "node:path";
import { fileURLToPath } from "node:url";
import { type Cluster, createCluster, waitUntilReady } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import type { System } from "../systems.ts";
import {
  type StoreCluster,
  type StoreNode,
  type ClusterOptions,
  defaultMembers,
  getNodeByName,
  toStoreNode,
} from "./cluster.ts";

export interface QuorateOptions extends ClusterOptions {
  /** Whether the last member is a witness. */
  readonly hasWitness?: boolean;
  /** The state machine that the nodes load. Default: none. */
  readonly machine?: "tally" | "mailbox" | "actors" | "audited";
  /** Added to the environment of every node. */
  readonly env?: Readonly<Record<string, string>>;
}

export interface QuorateCluster extends StoreCluster {
  readonly adopt: Cluster["adopt"];
  /** Starts one more node that waits to be added. */
  startStandby(name: string): Promise<StoreNode & { readonly peerUrl: string }>;
  /** Restarts a killed member on its old port. Unless `isRepaired` is set, its catch-up is delayed by ten minutes. */
  restart(node: StoreNode, isRepaired: boolean): Promise<StoreNode>;
}

const DELAY_REPAIR_ENV = { QUORATE_UNSAFE_FAILPOINTS: "1", QUORATE_FAILPOINT: "repair-begin=sleep:600000" };

/** Starts node processes n1, n2, … with default settings. Resolves when all are members. */
export async function startQuorate({ script }: System, options: QuorateOptions = {}): Promise<QuorateCluster> {
  const { members = defaultMembers, hasWitness = false, proxies, machine } = options;
  const file = fileURLToPath(new URL(`../machines/${machine}${extname(import.meta.url)}`, import.meta.url));
  const flags = [...(machine === undefined ? [] : ["--machines", file]), "--log-level", "warn"];
  const cluster = await createCluster({ flags, env: options.env ?? {} });
  const nodes: StoreNode[] = [];
  const peerUrls = new Map<string, string>();
  const start = async (
    name: string,
    bootstrapFlags: readonly string[],
    knownPort?: number,
    env: Readonly<Record<string, string>> = {},
  ): ReturnType<QuorateCluster["startStandby"]> => {
    const port = knownPort ?? (await freePort());
    const url = `http://127.0.0.1:${port}`;
    const peerUrl = peerUrls.get(name) ?? (await proxies?.openProxy(name, port)) ?? url;
    peerUrls.set(name, peerUrl);
    const urlFlags = ["--listen-url", url, "--advertise-url", peerUrl];
    const node = cluster.spawn(name, [...bootstrapFlags, ...urlFlags], { env, script });
    if (node.pid !== undefined) proxies?.registerProcess(name, node.pid);
    // Benchmark clients connect to the listen address, bypassing the proxy at the advertised address.
    return { ...toStoreNode(node, url, (await waitUntilReady(node)).info.httpUrl), peerUrl };
  };
  try {
    for (let index = 0; index < members; index++) {
      const [first] = nodes;
      const role = hasWitness && index === members - 1 ? ["--role", "witness"] : [];
      nodes.push(await start(`n${index + 1}`, first === undefined ? ["--form"] : ["--join", first.endpoint, ...role]));
    }
  } catch (error) {
    await cluster.close();
    throw new Error(`quorate did not start: ${String(error)}\n${cluster.logs()}`, { cause: error });
  }
  return {
    system: "quorate",
    nodes,
    leader: async () => getNodeByName({ system: "quorate", nodes }, "n1"),
    adopt: (started) => cluster.adopt(started),
    startStandby: (name) => start(name, ["--standby"]),
    restart: ({ name, endpoint }, isRepaired) =>
      start(name, [], Number(new URL(endpoint).port), isRepaired ? {} : DELAY_REPAIR_ENV),
    close: () => cluster.close(),
    [Symbol.asyncDispose]: () => cluster.close(),
  };
}
