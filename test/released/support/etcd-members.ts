import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createTempDirectory, planMember, startMembers } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { captureOutput } from "../../../tools/run.ts";
import { fetchJson } from "../../etcd/support/fetch-json.ts";
import { pack } from "./archive.ts";
import { itemsOf } from "./pending-work.ts";

// The data directories and snapshots of `quorate-etcd`, and format 2 of its log, added in release 0.5.0.

/** The peer URLs of the members by name, and the results of `readNamespace` and `readClusterState`. */
export interface EtcdMembers {
  readonly members: Readonly<Record<string, string>>;
  readonly namespace: object;
  readonly cluster: { readonly revision: number };
}

type Call = (path: string, body?: object) => Promise<Readonly<Record<string, unknown>>>;

export const snapshotFile = "snapshot.db";
export const witness = "m3";
export const lease = "9007199254740993";
export const alarm = { alarm: "NOSPACE", memberID: 1 };
const everything = { key: btoa("\0"), range_end: btoa("\0") };

/** Archives two killed members and a witness, and their snapshot. */
export async function archiveEtcdMembers(archive: string): Promise<void> {
  const directory = createTempDirectory("members").path;
  const members = await startMembers({ directory, witness, flags: ["--failover-timeout=10s"] });
  try {
    const url = members[0]?.url ?? "";
    await writeData(directory, url);
    const stored: EtcdMembers = {
      members: Object.fromEntries(members.map(({ name, peerUrl }) => [name, peerUrl])),
      namespace: await readNamespace(url),
      cluster: await readClusterState(url),
    };
    writeFileSync(join(directory, "expected.json"), JSON.stringify(stored));
  } finally {
    await Promise.all(members.map((member) => member.kill()));
  }
  await pack(directory, archive);
}

/** Changes the accounts both before and after a checkpoint, which is written after every 128 entries. */
async function writeData(directory: string, url: string): Promise<void> {
  const flags = [
    `--endpoints=${url}`,
    "--user=root:secret",
    `--dial-timeout=${hangMs}ms`,
    `--command-timeout=${hangMs}ms`,
  ];
  const etcdctl = async (...lines: readonly string[]): Promise<void> => {
    for (const line of lines) await captureOutput("etcdctl", [...flags, ...line.split(" ")]);
  };
  await etcdctl("user add root:secret", "user add app:old", "user add gone:gone", "role add app", "role add gone");
  await etcdctl("role grant-permission app readwrite app/ --prefix", "role grant-permission app read revoked");
  await etcdctl("user grant-role app app", "auth enable");
  const call = await logIn(url);
  for (let index = 0; index < 270; index++)
    await call("kv/put", { key: btoa(`app/${index % 10}`), value: btoa(`${index}`) });
  await call("auth/user/changepw", { name: "app", password: "new" });
  await call("lease/grant", { ID: lease, TTL: 86_400 });
  await call("lock/lock", { name: btoa("lock"), lease });
  await etcdctl("user add certified --no-password", "user grant-role certified app", "user delete gone");
  await etcdctl("role delete gone", "role revoke-permission app revoked", "compact 4");
  // A refused write is in the log too, and must stay refused when the log is replayed.
  await succeeds((await logIn(url, "app", "new"))("kv/put", { key: btoa("forbidden") }));
  const { peerUrl } = await planMember(directory, "m4");
  await etcdctl(`member add m4 --learner --peer-urls=${peerUrl}`, `snapshot save ${join(directory, snapshotFile)}`);
  await (await logIn(url))("maintenance/alarm", { action: "ACTIVATE", ...alarm });
}

/** Returns a function that calls the JSON API as a user. */
export async function logIn(url: string, name = "root", password = "secret"): Promise<Call> {
  const { token } = await fetchJson<{ token: string }>("POST", `${url}/v3/auth/authenticate`, { name, password });
  return (path, body = {}) => fetchJson("POST", `${url}/v3/${path}`, body, { authorization: token });
}

function succeeds(request: Promise<unknown>): Promise<boolean> {
  return request.then(
    () => true,
    () => false,
  );
}

/** Reads the state that a snapshot preserves. */
export async function readNamespace(url: string): Promise<object> {
  const [call, app] = [await logIn(url), await logIn(url, "app", "new")];
  const { grantedTTL, keys } = await call("lease/timetolive", { ID: lease, keys: true });
  return {
    keys: (await call("kv/range", everything))["kvs"],
    lease: { grantedTTL, keys },
    users: (await call("auth/user/list"))["users"],
    roles: (await call("auth/role/list"))["roles"],
    grantedRoles: (await call("auth/user/get", { name: "certified" }))["roles"],
    permissions: (await call("auth/role/get", { role: "app" }))["perm"],
    acceptsOldPassword: await succeeds(logIn(url, "app", "old")),
    mayRead: await Promise.all(["app/1", "revoked"].map((key) => succeeds(app("kv/range", { key: btoa(key) })))),
  };
}

/** Reads the state that only the data directories preserve. */
export async function readClusterState(url: string): Promise<EtcdMembers["cluster"] & Record<string, unknown>> {
  const call = await logIn(url);
  const { header, kvs } = await call("kv/range", { ...everything, revision: 9 });
  const { cluster_id: id, revision } = header as Record<string, string>;
  const members = itemsOf((await call("cluster/member/list"))["members"]);
  return {
    id,
    revision: Number(revision),
    oldKeys: kvs,
    members: members
      .map(({ ID, name, peerURLs, isLearner }) => JSON.stringify({ ID, name, peerURLs, isLearner }))
      .toSorted(),
    alarms: (await call("maintenance/alarm"))["alarms"],
  };
}

/** Reads the current revision. */
export async function readRevision(call: Call): Promise<number> {
  const { header } = await call("kv/range", { key: btoa("none") });
  return Number((header as Record<string, string>)["revision"]);
}
