import { type Cluster, startGateway } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";

// The log of the etcd gateway, added in release 0.4.0.

/** The gateway's responses. A restore keeps only `current`, because it starts a new range of revisions. */
export interface GatewayData {
  readonly current: object;
  readonly history: object;
}

type Call = (path: string, body: object) => Promise<Readonly<Record<string, unknown>>>;

const everything = { key: btoa("\0"), range_end: btoa("\0") };
/** The ids exceed 2^53. */
const leases = ["9007199254740993", "9007199254740995"] as const;

/** Stores each kind of write twice: in a checkpoint, and in the log entries after it. */
export async function writeGatewayData(cluster: Cluster): Promise<GatewayData> {
  const { call, kill } = await openGateway(cluster);
  await writeEachKind(call, leases[0], 3);
  // A checkpoint is written after every 128 entries.
  for (let index = 0; index < 270; index++)
    await call("kv/put", { key: btoa(`key/${index % 20}`), value: btoa(`${index}`) });
  await writeEachKind(call, leases[1], 4);
  await kill();
  return await readGatewayData(cluster);
}

async function writeEachKind(call: Call, lease: string, compactedRevision: number): Promise<void> {
  const value = btoa("\0\xff");
  for (const ID of [lease, "1"]) {
    await call("lease/grant", { ID, TTL: 86_400 });
    await call("kv/put", { key: btoa(`leased/${ID}`), value, lease: ID });
  }
  await call("lease/keepalive", { ID: lease });
  await call("lease/revoke", { ID: "1" });
  for (const key of ["again", "gone", `\xff${lease}`]) await call("kv/put", { key: btoa(key), value });
  await call("kv/deleterange", { key: btoa("again"), range_end: btoa("h") });
  await call("kv/txn", {
    compare: [{ key: btoa("again"), target: "CREATE", create_revision: 0 }],
    success: ["again", `txn/${lease}`].map((key) => ({ request_put: { key: btoa(key), value } })),
  });
  // An entry above 512 KiB is stored in parts.
  await call("kv/put", { key: btoa("large"), value: btoa(lease.repeat(33_000)) });
  await call("kv/compaction", { revision: compactedRevision });
}

/** Reads what `writeGatewayData` left, through a new gateway. */
export async function readGatewayData(cluster: Cluster, env?: NodeJS.ProcessEnv): Promise<GatewayData> {
  const { call, kill } = await openGateway(cluster, env);
  // The gateway's request timeout is not configurable, so reads are repeated on a slow host.
  const read: Call = (path, body) => eventually(() => call(path, body));
  const range = (revision: number) =>
    read("kv/range", { ...everything, revision }).then(({ kvs, code }) => kvs ?? code);
  const lease = (ID: string) =>
    read("lease/timetolive", { ID, keys: true }).then(({ grantedTTL, keys }) => [grantedTTL, keys]);
  const data = {
    current: { keys: await range(0), leases: await Promise.all(leases.map(lease)) },
    history: await Promise.all([3, 4, 9, 286].map(range)),
  };
  await kill();
  return data;
}

async function openGateway(
  cluster: Cluster,
  env?: NodeJS.ProcessEnv,
): Promise<{ call: Call; kill: () => Promise<unknown> }> {
  const gateway = await startGateway(cluster, { cwd: cluster.directory, flags: ["--token-file=root.token"], env });
  const call: Call = async (path, body) => {
    const response = await fetch(`${gateway.url}/v3/${path}`, { method: "POST", body: JSON.stringify(body) });
    const text = await response.text();
    if (!response.ok && !text.includes("compacted")) throw new Error(`${path}: ${text}`);
    return JSON.parse(text);
  };
  return { call, kill: () => gateway.kill() };
}
