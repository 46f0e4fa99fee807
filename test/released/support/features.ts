import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { quorate } from "@quorate/harness";

// The stored formats added after release 0.1.0: leases, TTL keys, locks, alarms, idempotency records, users and
// backups.

/** A node's addresses, and the folder that holds the token files, the passphrase and the backup. */
export interface Target {
  readonly directory: string;
  readonly grpcUrl: string;
  readonly httpUrl: string;
}

/**
 * The responses that a release gave for each stored feature, and the lease id and fencing token that a later release
 * must still honor.
 */
export interface StoredFeatures {
  /** The lease that holds the lock `held` and the key `leased`. */
  readonly lease: string;
  /** The last fencing token of the lock `free`. */
  readonly fence: number;
  readonly observed: Readonly<Record<string, unknown>>;
}

interface RestResponse {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

const dayMs = 86_400_000;
export const backupFile = "backup";
export const passphraseFile = "passphrase";

/** The header that authenticates a user whose token file is in the folder. */
export function authHeaders(directory: string, user = "root"): Readonly<Record<string, string>> {
  return { authorization: `Bearer ${readFileSync(join(directory, `${user}.token`), "utf8").trim()}` };
}

/** Makes a REST call as `root`, unless `headers` authenticate another user. A string body is sent as it is. */
export async function callRest(
  { directory, httpUrl }: Target,
  method: string,
  path: string,
  body?: object | string,
  headers: Readonly<Record<string, string>> = {},
): Promise<RestResponse> {
  const isJson = typeof body === "object";
  const response = await fetch(`${httpUrl}/v1/${path}`, {
    method,
    body: isJson ? JSON.stringify(body) : (body ?? null),
    headers: { ...authHeaders(directory), ...(isJson && { "content-type": "application/json" }), ...headers },
  });
  const text = await response.text();
  const hasJson = response.headers.get("content-type")?.includes("json") === true;
  return { status: response.status, body: hasJson ? JSON.parse(text) : { text } };
}

/** Makes a POST request that must succeed, and resolves with the body of the response. */
export async function post(target: Target, path: string, body: object): Promise<RestResponse["body"]> {
  const response = await callRest(target, "POST", path, body);
  if (response.status >= 300) throw new Error(`POST ${path} answered ${JSON.stringify(response)}`);
  return response.body;
}

/** Runs a `quorate` command that must succeed, in the folder of the target. */
export async function runCli(target: Target, line: string): Promise<void> {
  const env = { QUORATE_ENDPOINTS: target.grpcUrl };
  const { code, stderr } = await quorate(line.split(" "), { cwd: target.directory, env });
  if (code !== 0) throw new Error(`quorate ${line} exited with ${code}: ${stderr}`);
}

/** Saves an encrypted backup as `root`. */
export async function saveBackup(target: Target): Promise<void> {
  writeFileSync(join(target.directory, passphraseFile), "test data");
  await runCli(target, `backup save ${backupFile} --passphrase-file ${passphraseFile} --token-file root.token`);
}

/** Enables authentication and uses each feature. */
export async function writeFeatureData(target: Target): Promise<StoredFeatures> {
  const cli = (line: string): Promise<void> => runCli(target, line);
  await cli("user add root --role admin --out root.token");
  await cli("role add app");
  await cli("role grant app readwrite --prefix config/");
  await cli("user add app --role app --out app.token");
  await cli("auth enable --token-file root.token");

  await cli("put expiring for-a-day --ttl 24h --token-file root.token");
  const lease = String((await post(target, "locks/held/acquire", { ttlMs: dayMs }))["lease"]);
  await cli(`put leased with-the-lock --lease ${lease} --token-file root.token`);
  let fence = 0;
  for (let turn = 0; turn < 5; turn++) {
    const acquired = await post(target, "locks/free/acquire", { ttlMs: 5_000 });
    fence = Number(acquired["fence"]);
    await post(target, "locks/free/release", { lease: acquired["lease"], fence });
  }
  await addIdempotently(target);
  await post(target, "machines/order/o1/execute", { transition: "add" });
  return { lease, fence, observed: await readFeatureData(target, lease) };
}

/** Reads what `writeFeatureData` left, without changing it. */
export async function readFeatureData(target: Target, lease: string): Promise<StoredFeatures["observed"]> {
  const get = async (path: string): Promise<RestResponse["body"]> => (await callRest(target, "GET", path)).body;
  const statusFor = async (headers: Readonly<Record<string, string>>, key: string): Promise<number> =>
    (await callRest(target, "GET", `kv/${key}`, undefined, headers)).status;
  const app = authHeaders(target.directory, "app");
  const { ttlMs, keys } = await get(`leases/${lease}`);
  const holder = await get("locks/held");
  return {
    repeatedExecute: (await addIdempotently(target)).body["output"],
    order: (await get("machines/order/o1"))["state"],
    alarms: (await get("machines/order/o1/alarms"))["alarms"],
    values: [await get("kv/expiring"), await get("kv/leased")],
    lease: { ttlMs, keys },
    holder: { fence: holder["fence"] },
    permissions: [
      await statusFor(app, "config/service-1"),
      await statusFor(app, "expiring"),
      await statusFor({ authorization: "" }, "config/service-1"),
    ],
  };
}

function addIdempotently(target: Target): Promise<RestResponse> {
  return callRest(target, "POST", "machines/order/o1/execute", { transition: "add" }, { "idempotency-key": "first" });
}
