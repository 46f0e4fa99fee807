import { readFileSync } from "node:fs";
import { httpRequest } from "./http.ts";
import type { ReadyNode } from "./node-process.ts";
import { eventually } from "./wait.ts";

interface Membership {
  readonly epoch: number;
  readonly joint: boolean;
  readonly members: readonly { readonly storeId: string }[];
}

/** A node may be paused while it is probed. The next attempt then leaves it out. */
const probeMs = 10_000;

const isLive = (node: ReadyNode): boolean => node.running() && !node.paused();

/** Waits until the live members of the cluster of `node` agree on the epoch and are healthy; see the README. */
export async function waitUntilSettled(node: ReadyNode, nodes: readonly ReadyNode[], token?: string): Promise<void> {
  await eventually(`the cluster of ${node.name} to settle`, async () => {
    if (isLive(node)) await assertSettled(node, nodes, token ?? node.options.env?.["QUORATE_TOKEN"]);
    return true;
  });
}

async function assertSettled(node: ReadyNode, nodes: readonly ReadyNode[], token: string | undefined): Promise<void> {
  const view = await fetchMembership(node, token);
  const stores = new Set((view?.members ?? nodes.map(({ info }) => info)).map(({ storeId }) => storeId));
  const live = nodes.filter((one) => isLive(one) && stores.has(one.info.storeId));
  if (2 * live.length <= stores.size) return;
  // A missing member or a failpoint can hold up a membership change or a repair indefinitely.
  const isIntact = live.length === stores.size && !live.some(({ options }) => options.env?.["QUORATE_FAILPOINT"]);
  if (isIntact && view?.joint === true) throw new Error("a membership change is in progress");
  for (const member of view === undefined ? [node] : live) {
    const { status, body } = await get(member, isIntact ? "/healthz" : "/readyz");
    if (status !== 200) throw new Error(`${member.name} is not healthy: ${body}`);
    const epoch = (await fetchMembership(member, token))?.epoch;
    if (epoch !== view?.epoch) throw new Error(`${member.name} is at epoch ${epoch}, ${node.name} at ${view?.epoch}`);
  }
}

/** Undefined if the node requires other credentials. */
async function fetchMembership(node: ReadyNode, token: string | undefined): Promise<Membership | undefined> {
  const { status, body } = await get(node, "/v1/members", token);
  if (status === 401 || status === 403) return undefined;
  if (status !== 200) throw new Error(`${node.name} does not list the members: ${body}`);
  return JSON.parse(body) as Membership;
}

async function get({ info, options: { flags } }: ReadyNode, path: string, token?: string) {
  const [ca, cert, key] = ["--trusted-ca-file", "--cert-file", "--key-file"].map((flag) =>
    flags.includes(flag) ? readFileSync(flags[flags.lastIndexOf(flag) + 1] ?? "") : undefined,
  );
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  // Without an agent no idle connection remains, which tests of limits and shutdown would notice.
  const options = { ca, cert, key, headers, agent: false, signal: AbortSignal.timeout(probeMs) };
  return await httpRequest(info.httpUrl + path, options);
}
