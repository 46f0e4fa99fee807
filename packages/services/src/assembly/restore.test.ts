import type { BackupEntry } from "@quorate/replica/internal";
import { expect, it } from "vitest";
import { freePermits, limiterRegister, parseLimiter } from "../actors/effects/limiter.ts";
import { encodeJson } from "../store/base/commands.ts";
import { decodeDeployments } from "../actors/deployment/store.ts";
import { parseLock } from "../store/leases/content.ts";
import { queueLength } from "../store/locks/queue-pages.ts";
import { restoreInMemory } from "./restore.test-support.ts";

const entry = (key: string, value: unknown = 0, tag?: string): BackupEntry => ({
  key,
  payload: encodeJson(value),
  version: 1,
  tag,
});
const lease = (id: string, ...registers: string[]) => entry(`time/lease/${id}`, { ttlMs: 1_000, registers });
const keysOf = (registers: ReadonlyMap<string, unknown>, prefix: string) =>
  [...registers.keys()].filter((key) => key.startsWith(prefix));

it("starts revisions above those of the original cluster, and of an earlier restore", async () => {
  const wallMs = Date.UTC(2026, 0);
  const { epoch = 0 } = await restoreInMemory([], { epoch: 7, wallMs });
  expect(epoch).toBeGreaterThan(1e8);
  expect((await restoreInMemory([], { epoch: 7, wallMs: wallMs + 60_000 })).epoch).toBe(epoch + 60_000);
  expect((await restoreInMemory([], { epoch, wallMs: 0 })).epoch).toBe(epoch + 1_000);
});

it("starts above two chained restores when an older backup is restored soon afterwards", async () => {
  const wallMs = Date.UTC(2026, 0);
  const { epoch: first = 0 } = await restoreInMemory([], { epoch: 7, wallMs });
  const { epoch: second = 0 } = await restoreInMemory([], { epoch: first + 4, wallMs: wallMs + 2_000 });
  expect((await restoreInMemory([], { epoch: 7, wallMs: wallMs + 4_000 })).epoch).toBeGreaterThan(second + 4);
});

it("drops the keys that no lease would delete", async () => {
  const keys = [
    entry("kv/attached", 0, "a"),
    entry("kv/orphan", 0, "b"),
    entry("kv/plain"),
    entry("kv/ttl", 0, "~ttl:1000"),
    entry("kv/unlisted", 0, "a"),
  ];
  const { registers, repairs } = await restoreInMemory([...keys, lease("a", "kv/attached", "kv/missing")]);
  expect(keysOf(registers, "kv/")).toEqual(["kv/attached", "kv/plain", "kv/ttl"]);
  expect(repairs).toEqual(['drop keys whose lease is missing or does not list them: "unlisted", "orphan"']);
});

it("repairs across pages with a report of bounded size, and leaves a complete backup alone", async () => {
  const keys = Array.from({ length: 2_500 }, (_, index) => entry(`kv/${index}`, 0, "lost"));
  const { registers, repairs } = await restoreInMemory(keys);
  expect([keysOf(registers, "kv/"), repairs]).toEqual([[], [expect.stringMatching(/ and 2480 more$/)]]);
  expect((await restoreInMemory(keys, { isPartial: false })).repairs).toEqual([]);
});

it("gives a lock to the first waiter whose page and lease survive, with a new fencing token", async () => {
  const place = (by: string, fence: number, id = "a") => ({ lease: id, by, fence, value: "" });
  const index = (id: string, base: number) => ({ id, base, offsets: [0], hashes: "xxx", bytes: 1 });
  const { registers, repairs } = await restoreInMemory([
    lease("a"),
    entry("time/lock/l", {
      fence: 4,
      places: [place("holder", 1, "lost"), place("last", 4)],
      pages: [index("lost", 2), index("p", 3)],
    }),
    entry("time/lock-page/p", { lock: "time/lock/l", generation: 0, places: [place("paged", 0)] }),
  ]);
  const lock = parseLock(registers.get("time/lock/l"));
  expect([lock.places, queueLength(lock)]).toEqual([[place("paged", 1e10 + 3), place("last", 1e10 + 4)], 2]);
  expect(repairs).toEqual([expect.stringContaining('"l" (2 of 4)')]);
});

it.each([
  { listed: ["c", "b", "a"], stored: ["a", "b", "d"], kept: ["b", "a"] },
  { listed: ["a"], stored: [], kept: [] },
  { listed: [], stored: ["a"], kept: [] },
])("keeps the deployments that are both listed and stored: %j", async ({ listed, stored, kept }) => {
  const list =
    listed.length === 0
      ? []
      : [
          entry(
            "code/deployments",
            listed.map((hash) => ({ hash })),
          ),
        ];
  const { registers, repairs } = await restoreInMemory([
    ...list,
    ...stored.map((hash) => entry(`code/bundle/${hash}`)),
  ]);
  expect(decodeDeployments(registers.get("code/deployments")?.payload).map(({ hash }) => hash)).toEqual(kept);
  expect(keysOf(registers, "code/bundle/")).toEqual(kept.toSorted().map((hash) => `code/bundle/${hash}`));
  expect(repairs).toEqual([expect.stringContaining("quorate machines deploy")]);
});

const effect = { name: "e", id: "e1", type: "t", at: 5_000, timeoutMs: 5_000 };

it("drops the failures whose work is still pending", async () => {
  const message = { machine: "m", id: "j", transition: "t", key: "k1", at: 1 };
  const alarm = { transition: "t", at: 1, set: "s1" };
  const failure = (kind: string, slot: string, work: object) =>
    entry(`failure/m/i/${kind}-${slot}`, { work: { kind, [kind]: work }, nonce: "n" });
  const kept = [
    failure("alarm", "b", { ...alarm, name: "a", set: "s0" }),
    failure("effect", "b", { ...effect, id: "e0" }),
    failure("message", "b", { ...message, key: "k0" }),
  ];
  const { registers, repairs } = await restoreInMemory([
    entry("machine/m/i", {}, JSON.stringify({ alarms: { a: alarm }, outbox: [message], effects: [effect] })),
    entry("machine/m/malformed", {}, "{"),
    failure("alarm", "a", { ...alarm, name: "a" }),
    failure("effect", "a", effect),
    failure("message", "a", message),
    ...kept,
  ]);
  expect(keysOf(registers, "failure/")).toEqual(kept.map(({ key }) => key));
  expect(repairs).toEqual([expect.stringContaining("m/i/alarm-a.n"), expect.stringContaining('second time: "m/i"')]);
});

it("counts each running effect once towards its concurrency limit", async () => {
  const limit = { concurrency: 3 };
  const limiter = limiterRegister("m", "t", limit);
  const { registers } = await restoreInMemory([
    entry(
      "machine/m/i",
      {},
      JSON.stringify({ effects: ["c1", "c2", undefined].map((claim) => ({ ...effect, limit, claim })) }),
    ),
    entry(limiter, { ttlMs: 1, registers: [], permits: [{ claim: "c1", poll: 1, until: 5_000, slot: true }] }),
  ]);
  expect([4_999, 5_000].map((now) => freePermits(parseLimiter(registers.get(limiter)), limit, now))).toEqual([1, 3]);
});
