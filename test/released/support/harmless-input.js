// A program full of input that has no effect. It prints its results as JSON.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { connect } from "@quorate/client";
import { defineMachine } from "@quorate/machine";
import { open } from "@quorate/node";

const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: { add: { apply: (state) => ({ state: state + 1, output: state + 1, audit: "added" }) } },
});
const [listen, http] = ["http://127.0.0.1:0", "http://127.0.0.1:0"];
const node = await open({ name: "a", dir: "data", listen, http, machines: [counter] });
const client = connect({ endpoints: [node.url], poolSize: 4, tls: { rejectUnauthorized: true } });
const shared = { ttlMs: 600_000, timeoutMs: 30_000 };
const text = (entry) => Buffer.from(entry.value).toString();

async function calls(name, api) {
  const keys = [`${name}/a`, `${name}/b`];
  for (const key of keys) await api.put(key, key, shared);
  const entry = await api.get(keys[0], shared);
  const lease = await api.lease({ ...shared, owner: "me" });
  const lock = await api.lock(name, { ...shared, retries: 3 });
  const leader = await api.election(`${name}/leader`).campaign("me", { ...shared, value: "other" });
  const results = {
    mapped: (await Promise.all(keys.map(api.get))).map(text),
    listed: (await Array.fromAsync(api.list({ prefix: `${name}/` }, { timeoutMs: 30_000 }))).length,
    swapped: (await api.compareAndSet(keys[0], { ...entry, timeoutMs: 5 }, "new")).version,
    executed: (await api.machine(counter, name, shared).execute("add")).output,
    state: (await api.machine(counter, name).get(shared)).state,
    alarms: await api.alarms(counter, name, shared),
    inTransaction: await api.transaction(async (tx) => {
      await tx.put(keys[1], "tx", { timeoutMs: 30_000 });
      return [text(await tx.get(keys[1], shared)), (await tx.machine(counter, name).get(0)).state];
    }),
    leader: (await api.election(`${name}/leader`).leader(shared)).proposal,
    renewed: await api.leases.keepAlive(lease.id, shared),
    revoked: await Promise.all([(await api.leases.grant(5_000, shared)).id].map(api.leases.revoke)),
    members: (await api.members({ dryRun: true })).members.length,
    statuses: (await Promise.all([node.url].map(api.status))).length,
    inspected: typeof (await api.inspect(node.url, { key: keys[0], ...entry })),
    isAuthEnabled: await api.auth.isEnabled(shared),
  };
  await Promise.all([lock.release(), leader.resign(), api.leases.revoke(lease.id)]);
  return results;
}

async function rest() {
  const statuses = [];
  const send = async (method, path, body, headers = {}) => {
    const response = await fetch(`${node.httpUrl}/v1/${path}`, { method, headers, body: JSON.stringify(body) });
    statuses.push(response.status);
    return JSON.parse((await response.text()) || "null");
  };
  const { lease } = await send("POST", "leases", { ttlMs: 60_000 });
  await send("POST", `leases/${lease}/keep-alive`);
  await send("POST", "locks/rest/acquire", { ttlMs: 10_000, waitMs: 5_000, lease });
  await send("POST", "locks/rest/release", { lease });
  await send("PUT", `kv/rest?lease=${lease}`, 1);
  await send("GET", "machines/counter/client", undefined, { "if-none-match": "unquoted" });
  await send("DELETE", `leases/${lease}`);
  await send("GET", "kv/rest");
  return statuses;
}

async function cli(...words) {
  const command = ["node_modules/@quorate/node/dist/main.js", "--endpoints", node.url, "--timeout", "30s", ...words];
  return (await promisify(execFile)(process.execPath, command)).stdout;
}

const results = { client: await calls("client", client), embedded: await calls("embedded", node) };
await cli("put", "cli", "v");
const { value } = JSON.parse(await cli("get", "cli", "--print-value-only", "-w", "json"));
const limited = await cli("get", "--prefix", "client/", "--keys-only", "--limit", "2", "--limit", "1");
console.log(JSON.stringify({ ...results, rest: await rest(), cli: [value, limited] }));
client.close();
await node.close();
