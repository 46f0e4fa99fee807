import { mapConcurrently } from "@quorate/primitives";
import type { StoredFeatures } from "./features.ts";
import type { GatewayData } from "./gateway-log.ts";
import type { PendingWork } from "./pending-work.ts";

/** The responses of a cluster's nodes for all of their data. */
export interface Contents {
  /** By key: the bytes in base64 and the revision as an ETag; null where the key was deleted. */
  readonly keys: Readonly<Record<string, { readonly value: string; readonly etag: string | null } | null>>;
  /** The state, revision and version of the instance `visits` of the machine `tally`. */
  readonly tally: unknown;
}

/** A cluster's contents, with the information that is needed to restart its nodes. */
export interface Stored extends Contents {
  /** The peer URL of each member, as the others have stored it. */
  readonly members: Readonly<Record<string, string>>;
  /** Absent in release 0.1.0. Where it is present, authentication is enabled. */
  readonly features?: StoredFeatures;
  /** Absent before release 0.3.0. */
  readonly pendingWork?: PendingWork;
  /** Absent before release 0.4.0. Where it is present, the nodes were killed during transactions. */
  readonly level5?: object;
  /** Absent before release 0.4.0. */
  readonly gateway?: GatewayData;
}

const readers = 16;

/** Reads these keys from the nodes round-robin, and the machine instance from the first node. */
export async function readContents(
  urls: readonly string[],
  keys: readonly string[],
  headers: Readonly<Record<string, string>> = {},
): Promise<Contents> {
  const found: Record<string, Contents["keys"][string]> = {};
  await mapConcurrently(keys.entries(), readers, async ([index, key]) => {
    const response = await fetch(`${urls[index % urls.length]}/v1/kv/${encodeURIComponent(key)}`, { headers });
    const bytes = Buffer.from(await response.arrayBuffer());
    if (!response.ok && response.status !== 404) throw new Error(`${key}: ${response.status} ${bytes.toString()}`);
    found[key] = response.ok ? { value: bytes.toString("base64"), etag: response.headers.get("etag") } : null;
  });
  return { keys: found, tally: await (await fetch(`${urls[0]}/v1/machines/tally/visits`, { headers })).json() };
}
