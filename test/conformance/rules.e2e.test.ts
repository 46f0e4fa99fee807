// oxlint-disable unicorn/no-thenable -- `then` is a field of the transaction document.
import { randomBytes, randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Request, Step, Target } from "./request.ts";
import { type Deployment, callGateway, roles, startDeployment } from "./rules/deployment.ts";
import { startHoldingRelay } from "./rules/holding-relay.ts";
import { type Interface, type KeyWithTtl, interfaces } from "./rules/interfaces.ts";

// The rules that must hold in every interface, each at a voter and through a standby.

interface Subject extends Pick<Deployment, "operator" | "memberToken" | "cluster"> {
  /** The interface under test, for a caller without credentials. */
  readonly api: Interface;
  readonly openWith: (options: Partial<Target>) => Interface;
  /** The URL of the voter or standby. */
  readonly url: string;
  /** Unique to the test. */
  readonly id: string;
}

interface Rule {
  readonly name: string;
  /** The interfaces that lack the call. */
  readonly except?: readonly (keyof typeof interfaces)[];
  readonly prepare?: (deployment: Deployment) => Promise<unknown>;
  readonly check: (subject: Subject) => Promise<void>;
}

const stored = "etcd/open/short-revisions";
const sealed = "etcd/secured/short-revisions";
const refused = { reason: "INVALID_ARGUMENT", outcome: "not-applied" };
const denied = { reason: "PERMISSION_DENIED" };
const hourMs = 3_600_000;

const txn = (then: readonly Step[], rest: object = {}): Request => ({
  kind: "txn",
  compare: [],
  then,
  else: [],
  ...rest,
});

async function listKeys(api: Interface, prefix: string): Promise<readonly string[]> {
  const { entries } = await api.send({ kind: "list", prefix });
  return (entries as readonly KeyWithTtl[]).map(({ key }) => key);
}

const keysOf = (entries: AsyncIterable<{ readonly key: string }>) => Array.fromAsync(entries, ({ key }) => key);

/** Collects the keys of a watch up to `last`, which it writes after `first` once the watch has started. */
async function watchUntil(operator: Client, events: AsyncIterable<string>, first: string, last: string) {
  const keys: string[] = [];
  await operator.put("etc/hosts", "x");
  for await (const key of events) {
    if (keys.push(key) === 1) for (const each of [first, last]) await operator.put(each, "x");
    if (key === last) break;
  }
  return keys;
}

const etcdKeyRules: readonly Rule[] = [
  {
    name: "R78: a request that names a key of quorate-etcd is refused",
    async check({ api, operator, id }) {
      const [key, value, { id: lease }] = [stored, "x", await operator.leases.grant(hourMs)];
      const before = await operator.get(key);
      const requests: readonly Request[] = [
        { kind: "get", key },
        { kind: "list", prefix: "etcd/" },
        { kind: "put", key, value },
        { kind: "put", key, value, ttlMs: 1_000 },
        { kind: "put", key, value, lease },
        { kind: "delete", key },
        txn([{ put: { key: id, value } }, { delete: { key } }]),
        txn([{ get: { key } }]),
        txn([], { else: [{ put: { key, value } }], idempotencyKey: id }),
        txn([], { compare: [{ key, absent: true }] }),
      ];
      for (const request of requests) expect(await api.send(request), JSON.stringify(request)).toEqual(refused);
      await operator.leases.revoke(lease);
      expect([await operator.get(key), await operator.get(id)]).toEqual([before, undefined]);
    },
  },
  {
    name: "R78: a caller that asks reads and changes these keys",
    async check({ openWith, id }) {
      const [api, key] = [openWith({ allowEtcdKeys: true }), `etcd/own/${id}`];
      expect(await api.send({ kind: "put", key, value: "1" })).not.toHaveProperty("reason");
      expect(await api.send({ kind: "get", key })).toMatchObject({ value: "1" });
      expect(await listKeys(api, "etc")).toEqual(expect.arrayContaining([key, stored]));
      expect(await api.send({ kind: "delete", key })).toEqual({ deleted: 1 });
    },
  },
  {
    name: "R78: a list of a shorter prefix leaves them out",
    async check({ api, operator }) {
      for (const key of ["etc/hosts", "etcd0"]) await operator.put(key, "x");
      expect(await listKeys(api, "etc")).toEqual(["etc/hosts", "etcd0"]);
      expect((await listKeys(api, "")).filter((key) => key.startsWith("et"))).toEqual(["etc/hosts", "etcd0"]);
    },
  },
  {
    name: "R78: the deletion of a prefix spares them",
    except: ["session"],
    async check({ api, openWith, operator, id }) {
      for (const key of ["etc/hosts", "etcd0", `etcd/own/${id}`]) await operator.put(key, "x");
      await api.deletePrefix!("etc");
      await expect(api.deletePrefix!("etcd/")).rejects.toMatchObject({ reason: refused.reason });
      const left = await Array.fromAsync(operator.listKeys({ prefix: "etc" }));
      expect(left).toEqual(expect.arrayContaining([stored, sealed, `etcd/own/${id}`]));
      expect(left.filter((key) => !key.startsWith("etcd/"))).toEqual([]);
      await openWith({ allowEtcdKeys: true }).deletePrefix!("etcd/own/");
      expect(await operator.get(`etcd/own/${id}`)).toBeUndefined();
    },
  },
  {
    name: "R78: a watch does not report them",
    except: ["session"],
    async check({ api, operator, id }) {
      const keys = await watchUntil(operator, api.watch!("etc"), `etcd/own/${id}`, `etcz/${id}`);
      expect(keys.filter((key) => key.startsWith("etcd/"))).toEqual([]);
      await expect(Array.fromAsync(api.watch!("etcd/"))).rejects.toMatchObject({ reason: refused.reason });
      await operator.delete(`etcz/${id}`);
    },
  },
  {
    name: "R78: an export leaves them out",
    except: ["REST"],
    async check({ api, openWith }) {
      expect(await keysOf(api.export!("etc"))).not.toContain(stored);
      await expect(keysOf(api.export!("etcd/"))).rejects.toMatchObject({ reason: refused.reason });
      expect(await keysOf(openWith({ allowEtcdKeys: true }).export!("etc"))).toContain(stored);
    },
  },
  {
    name: "R78: they cannot be inspected",
    except: ["session", "REST"],
    check: ({ api }) => expect(api.inspect!(stored)).rejects.toMatchObject({ reason: refused.reason }),
  },
  {
    name: "R78: a transaction function neither reads nor changes them",
    except: ["gRPC", "session", "REST", "CLI"],
    async check({ api }) {
      await expect(api.transaction!((tx) => tx.get(stored))).rejects.toMatchObject(refused);
      await expect(api.transaction!((tx) => tx.delete(stored))).rejects.toMatchObject(refused);
    },
  },
  {
    name: "R78: an import does not overwrite them",
    except: ["client", "gRPC", "session", "REST", "embedded"],
    async check({ api, operator, cluster, id }) {
      const [file, before] = [join(cluster.directory, id), await operator.get(stored)];
      writeFileSync(file, `${JSON.stringify({ key: stored, value: "x" })}\n`);
      await expect(api.import!(file)).rejects.toThrow("quorate-etcd");
      expect(await operator.get(stored)).toEqual(before);
    },
  },
  {
    name: "R79: a namespace with authentication needs a member's token",
    // The program that embeds a node has its files, and counts as that member.
    except: ["embedded"],
    async check({ openWith, operator, memberToken, id }) {
      const api = openWith({ allowEtcdKeys: true });
      const requests: readonly Request[] = [
        { kind: "get", key: sealed },
        { kind: "list", prefix: "etcd/secured/log/" },
        { kind: "delete", key: sealed },
        txn([{ get: { key: sealed } }]),
      ];
      for (const request of requests) expect(await api.send(request)).toMatchObject(denied);
      const seen = [...(await listKeys(api, "etcd/")), ...(api.export ? await keysOf(api.export("etc")) : [])];
      if (api.watch) seen.push(...(await watchUntil(operator, api.watch("etc"), `etcd/secured/${id}`, `etcz/${id}`)));
      expect(seen).toContain(stored);
      expect(seen.filter((key) => key.startsWith("etcd/secured/"))).toEqual([]);
      expect(await listKeys(openWith({ allowEtcdKeys: true, token: memberToken }), "etcd/secured/")).toContain(sealed);
    },
  },
  {
    name: "R79: a backup without a member's token is refused",
    except: ["session", "REST", "embedded"],
    async check({ api, openWith }) {
      for (const each of [api, openWith({ allowEtcdKeys: true })])
        await expect(keysOf(each.backup!())).rejects.toMatchObject(denied);
    },
  },
  {
    name: "R79: a member's backup has all namespaces",
    except: ["session", "REST"],
    async check({ openWith, memberToken: token }) {
      expect(await keysOf(openWith({ token }).backup!())).toEqual(
        expect.arrayContaining([`kv/${stored}`, `kv/${sealed}`]),
      );
    },
  },
];

/** Runs `rewrite` on a key with a TTL and on one with a lease, and requires that both keep their expiry. */
async function expectKeptExpiry({ operator, id }: Subject, rewrite: (key: string, life: object) => Promise<unknown>) {
  const { id: lease } = await operator.leases.grant(hourMs);
  await rewrite(`${id}/lease`, { lease });
  await rewrite(`${id}/ttl`, { ttlMs: hourMs });
  const entries = await Array.fromAsync(operator.list({ prefix: id, withTtl: true }));
  const expected = { value: "new", ttlMs: expect.any(Number) as number };
  expect(entries.map(({ value, ttlMs }) => ({ value: Buffer.from(value).toString(), ttlMs }))).toEqual([
    expected,
    expected,
  ]);
  await operator.leases.revoke(lease);
  expect(await Array.fromAsync(operator.listKeys({ prefix: id }))).toEqual([`${id}/ttl`]);
}

const keptExpiryRules: readonly Rule[] = (["get, put", "put, get", "put with an expiry, get, put"] as const).flatMap(
  (order): readonly Rule[] => {
    const stepsOf = (key: string, life: object): readonly Step[] =>
      order
        .split(", ")
        .map((step) =>
          step === "get" ? { get: { key } } : { put: { key, value: "new", ...(step !== "put" && life) } },
        );
    const create = (operator: Client, key: string, life: object) =>
      operator.put(key, "old", order.includes("expiry") ? {} : life);
    return [
      {
        name: `R70: a transaction keeps the expiry with ${order}`,
        check: (subject) =>
          expectKeptExpiry(subject, async (key, life) => {
            await create(subject.operator, key, life);
            await subject.api.send(txn(stepsOf(key, life)));
          }),
      },
      {
        name: `R70: a transaction function keeps the expiry with ${order}`,
        except: ["gRPC", "session", "REST", "CLI"],
        check: (subject) =>
          expectKeptExpiry(subject, async (key, life) => {
            await create(subject.operator, key, life);
            await subject.api.transaction!(async (tx) => {
              for (const step of order.split(", "))
                await (step === "get" ? tx.get(key) : tx.put(key, "new", step === "put" ? {} : life));
            });
          }),
      },
    ];
  },
);

/** More data than the pipes and the flow control windows hold, so that a reader can stop before the last key. */
const fillSlowPrefix = ({ operator }: Deployment) =>
  mapConcurrently(
    Array.from({ length: 60 }, (_, index) => index),
    4,
    (index) => operator.put(`slow/${index}`, randomBytes(500_000)),
  );

/** Lets a key expire between the snapshot and its page, and requires that it has at most the time that it had left. */
async function expectNotRevived({ operator, id }: Subject, read: () => AsyncIterable<KeyWithTtl>): Promise<void> {
  const [key, ttlMs, elapsedMs] = [`slow/z${id}`, 4_000, 1_000];
  await operator.put(key, "x", { ttlMs });
  await sleep(elapsedMs);
  const entries: KeyWithTtl[] = [];
  for await (const { key: name, ttlMs: leftMs } of read()) {
    if (entries.push({ key: name, ttlMs: leftMs }) === 1)
      await eventually(async () => expect(await operator.get(key)).toBeUndefined());
  }
  // On a slow host, the key expires before the snapshot.
  const { ttlMs: leftMs = Infinity } = entries.find((entry) => entry.key.endsWith(key)) ?? { ttlMs: 0 };
  expect(leftMs).toBeLessThanOrEqual(ttlMs - elapsedMs / 2);
}

const remainingTimeRules: readonly Rule[] = [
  {
    name: "R80: an export does not revive a key that expires before its page",
    except: ["REST"],
    prepare: fillSlowPrefix,
    check: (subject) => expectNotRevived(subject, () => subject.api.export!("slow/")),
  },
  {
    name: "R80: a backup does not revive a key that expires before its page",
    except: ["session", "REST"],
    prepare: fillSlowPrefix,
    check: (subject) => expectNotRevived(subject, () => subject.openWith({ token: subject.memberToken }).backup!()),
  },
];

const lateWriteRules: readonly Rule[] = [
  {
    name: "R81: a page that a stalled connection delivers after its import overwrites nothing",
    except: ["client", "gRPC", "session", "REST", "embedded"],
    async check({ openWith, operator, cluster, id, url }) {
      const [file, relay] = [join(cluster.directory, id), await startHoldingRelay(url, "imported")];
      // The import first probes the limit with its largest value, which the relay must pass.
      const entries = [
        { key: `${id}a`, value: "the largest value" },
        { key: `${id}b`, value: "imported" },
      ];
      writeFileSync(file, entries.map((entry) => `${JSON.stringify(entry)}\n`).join(""));
      await openWith({ url: relay.url }).import!(file);
      for (const name of ["a", "b"]) await operator.put(id + name, "newer");
      await relay.release();
      const values = await Array.fromAsync(operator.list({ prefix: id }), ({ value }) => Buffer.from(value).toString());
      expect(values).toEqual(["newer", "newer"]);
    },
  },
  {
    name: "R82: the deletion of a prefix ends at the last key that existed when it began",
    except: ["session"],
    async check({ api, operator, id }) {
      // The deletion needs a call for every few of these values.
      await mapConcurrently("abcdefghijkl".split(""), 4, (name) =>
        operator.put(`${id}/${name}`, new Uint8Array(500_000)),
      );
      const append = async (): Promise<void> => {
        await eventually(async () => expect(await operator.get(`${id}/a`)).toBeUndefined());
        await operator.put(`${id}/z`, "x");
      };
      await Promise.all([append(), api.deletePrefix!(id)]);
      expect(await Array.fromAsync(operator.listKeys({ prefix: id }))).toEqual([`${id}/z`]);
    },
  },
];

const rules = [...etcdKeyRules, ...keptExpiryRules, ...lateWriteRules, ...remainingTimeRules];

let deployment: Deployment;
beforeAll(async () => {
  deployment = await startDeployment();
});
afterAll(() => deployment?.[Symbol.asyncDispose]());

describe.each(rules.map((rule) => [rule.name, rule] as const))("%s", (_, { except = [], prepare, check }) => {
  const names = (Object.keys(interfaces) as (keyof typeof interfaces)[]).filter((name) => !except.includes(name));
  if (prepare !== undefined) beforeAll(async () => void (await prepare(deployment)));
  it.each(names.flatMap((name) => roles.map((role) => [name, role] as const)))("%s at a %s", async (name, role) => {
    const openWith = (options: Partial<Target>) => deployment.open(name, role, options);
    await check({
      ...deployment,
      api: openWith({}),
      openWith,
      url: deployment.cluster.node(role).info.grpcUrl,
      id: randomUUID(),
    });
  });
});

it("a new gateway finds the namespace intact after all these requests", async () => {
  const range = await callGateway(await deployment.gateway.restart(), "kv/range", { key: btoa("pods/a") });
  expect(range).toMatchObject({ kvs: [{ value: btoa("1") }] });
});
