import type { GatewayOptions } from "./api.ts";
import { shortRevisionsKey } from "./namespace.ts";

/** The cluster that last adopted a namespace, and a revision after that. An empty marker has neither. */
export interface AdoptionMarker {
  readonly clusterId: string;
  readonly revision: number;
}

type Options = Pick<GatewayOptions, "client" | "namespace" | "signal">;

export async function readMarker({ client, namespace, signal }: Options): Promise<AdoptionMarker | undefined> {
  const entry = await client.get(shortRevisionsKey(namespace), { signal });
  if (entry === undefined) return undefined;
  const [clusterId = "", revision] = Buffer.from(entry.value).toString().split(" ");
  return { clusterId, revision: Number(revision) || 0 };
}

export async function writeMarker(
  { client, namespace, signal }: Options,
  { clusterId, revision }: AdoptionMarker,
): Promise<void> {
  await client.put(shortRevisionsKey(namespace), `${clusterId} ${revision}`, { signal });
}
