import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { type Client, type ListOptions, connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it } from "vitest";
import { addAdministrator, createTestNodes } from "../../../embedded/cluster.test-support.ts";
import { type CliRunOptions, type CliRunResult, createClientError, runCli } from "../../fake-cluster.test-support.ts";
import { connectClient } from "../../../integration/client.test-support.ts";

const hour = 3_600_000;
const valueBytesMax = 4_096;
let [url, file] = ["", ""];
let client: Client;

beforeEach(async () => {
  const nodes = createTestNodes();
  ({ url } = await nodes.start("n1", { valueBytesMax }));
  file = nodes.directoryOf("keys.jsonl");
  client = connectClient(url);
});

function run(argv: readonly string[], input = "", given: CliRunOptions = {}): Promise<CliRunResult> {
  return runCli([...argv, "--endpoints", url, "--timeout", `${hangMs}ms`], {
    connect,
    stdin: [Buffer.from(input)],
    ...given,
  });
}

const toJsonLines = (...entries: readonly object[]): string =>
  entries.map((one) => `${JSON.stringify(one)}\n`).join("");
const numberedEntries = (count: number): string =>
  toJsonLines(...Array.from({ length: count }, (_, index) => ({ key: `k${1_000 + index}`, value: "v" })));

async function importJson(input: string, ...flags: readonly string[]): Promise<unknown> {
  const { code, stdout, stderr } = await run(["import", "-", "-w", "json", ...flags], input);
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout);
}

/** The values as Latin-1, each followed by its TTL in hours if it has one. */
async function readStoredKeys(options: ListOptions = {}): Promise<Record<string, string>> {
  const entries: Record<string, string> = {};
  for await (const { key, value, ttlMs } of client.list({ withTtl: true, ...options })) {
    entries[key] = Buffer.from(value).toString("latin1") + (ttlMs === undefined ? "" : ` ${Math.round(ttlMs / hour)}h`);
  }
  return entries;
}

/** Connects a real client, with some methods replaced. */
function withClientOverrides(replace: (real: Client) => Partial<Omit<Client, "machines">>): CliRunOptions {
  return {
    connect(options) {
      const real = connect(options);
      return { ...real, ...replace(real) };
    },
  };
}

describe("quorate export", () => {
  it.each([[[]], [["--snapshot"]]])("round-trips text, binary values and remaining TTLs with %j", async (flags) => {
    const lease = await client.leases.grant(2 * hour);
    await client.put("a/binary", Uint8Array.of(0xff, 0));
    await client.put("a/empty", "");
    await client.put("a/leased", "x", { lease });
    await client.put("a/line\nbreak", "x", { lease });
    await client.put("a/line\nbreak", "y\n");
    await client.put("a/timed", "x", { ttlMs: hour });
    await client.put("other", "x");
    const exported = await run(["export", file, "--prefix", "a/", ...flags]);
    expect([exported.code, exported.stdout]).toEqual([0, expect.stringContaining("5 keys")]);
    expect(readFileSync(file, "utf8")).toContain(
      '{"key":"a/binary","valueBase64":"/wA="}\n{"key":"a/empty","value":""}\n',
    );
    expect((await run(["import", file, "--prefix", "a/", "--dest-prefix", "b/"])).code).toBe(0);
    expect(await readStoredKeys({ prefix: "b/" })).toEqual({
      "b/binary": "\xff\0",
      "b/empty": "",
      "b/leased": "x 2h",
      "b/line\nbreak": "y\n",
      "b/timed": "x 1h",
    });
    const permanent = await run(["export", "--prefix", "a/timed", "--no-ttl"]);
    expect(permanent.stdout).toBe(toJsonLines({ key: "a/timed", value: "x" }));
  });

  it("reports the key count and the file, and suggests --prefix for an argument that ends with a slash", async () => {
    await client.put("app/a", "1");
    expect((await run(["export", file])).stdout).toContain(`1 key (all keys) to ${file}`);
    expect((await run(["export", "--prefix", "b/"])).stderr).toContain('0 keys (prefix "b/")');
    const { code, stderr } = await run(["export", "app/"]);
    expect([code, stderr]).toEqual([3, expect.stringContaining("--prefix=app/")]);
  });

  it("replaces a file only with --overwrite", async () => {
    writeFileSync(file, "old");
    expect([(await run(["export", file])).code, readFileSync(file, "utf8")]).toEqual([4, "old"]);
    expect([(await run(["export", file, "--overwrite"])).code, readFileSync(file, "utf8")]).toEqual([0, ""]);
  });

  it("leaves no file after a failure, and marks standard output so that an import rejects it", async () => {
    async function* list(): AsyncGenerator<object> {
      yield { key: "a", value: Buffer.alloc(70_000, "x") };
      throw createClientError("NO_QUORUM", "not-applied", 14);
    }
    const failing = withClientOverrides(() => ({ list: list as unknown as Client["list"] }));
    expect([(await run(["export", file], "", failing)).code, existsSync(file)]).toEqual([5, false]);
    const { code, stdout } = await run(["export"], "", failing);
    const imported = await run(["import", "-"], stdout);
    expect([code, imported.code, imported.stderr]).toEqual([5, 3, expect.stringMatching(/line 2: .*incomplete/)]);
  });

  it("ends every partial write in the middle of a line, so that an import rejects the output of a killed export", async () => {
    for (let index = 0; index < 40; index++) await client.put(`k${index}`, "v".repeat(valueBytesMax));
    const writes: Buffer[] = [];
    const { stdout } = await run(["export"], "", { writes });
    expect(writes.length).toBeGreaterThan(2);
    for (let count = 1; count < writes.length; count++) {
      const { code, stderr } = await run(["import", "-"], writes.slice(0, count).join(""));
      expect([code, stderr]).toEqual([3, expect.stringContaining("the input ends inside")]);
    }
    expect(await importJson(stdout)).toMatchObject({ unchanged: 40 });
  });
});

describe("quorate import", () => {
  it.each(["", "\n", "\ufeff\r\n"])(
    "rejects piped input that contains only %j, which is what a failed export leaves",
    async (input) => {
      const { code, stderr } = await run(["import", "-"], input);
      expect([code, stderr]).toEqual([3, expect.stringMatching(/standard input is empty.*--format jsonl/s)]);
      expect(await importJson(input, "--format", "jsonl")).toMatchObject({ written: 0 });
    },
  );

  it("accepts the export of an empty range from quorate, Consul and etcd", async () => {
    for (const input of [(await run(["export"])).stdout, "[]\n", '{"header":{"revision":1}}\n']) {
      expect(await importJson(input)).toMatchObject({ written: 0 });
    }
    await run(["export", file]);
    expect(await run(["import", file])).toMatchObject({ code: 0, stderr: expect.stringContaining("no keys") });
    expect((await run(["import", file, "--format", "consul"])).code).toBe(3);
  });

  it.each([
    ["invalid JSON", "{]\n", "line 601"],
    ["a duplicate key", toJsonLines({ key: "k1002", value: "w" }), "line 601.*line 3"],
    ["a long key", toJsonLines({ key: "z".repeat(1_025), value: "" }), "line 601.*1025"],
    ["a value above the node's limit", toJsonLines({ key: "z", value: "v".repeat(4_097) }), "line 601.*4096.*4097"],
  ])("writes nothing if the last line has %s", async (_, last, facts) => {
    const { code, stderr } = await run(["import", "-"], numberedEntries(600) + last);
    expect([code, stderr]).toEqual([3, expect.stringMatching(new RegExp(`standard input, ${facts}.*not-applied`))]);
    expect(await readStoredKeys()).toEqual({});
  });

  it("applies --if-exists, and predicts its counts with --dry-run", async () => {
    await client.put("same", "1");
    await client.put("taken", "old");
    const input = toJsonLines(
      { key: "new", value: "1" },
      { key: "same", value: "1" },
      { key: "taken", value: "1", ttlMs: hour },
    );
    for (const flags of [[], ["--dry-run"]]) {
      const { code, stderr } = await run(["import", "-", ...flags], input);
      expect([code, stderr]).toEqual([4, expect.stringMatching(/line 3.*"taken".*KEY_EXISTS/)]);
    }
    const skipped = { written: 1, skippedExisting: 2 };
    expect(await importJson(input, "--if-exists", "skip", "--dry-run")).toMatchObject({ ...skipped, dryRun: true });
    expect(await readStoredKeys()).toEqual({ same: "1", taken: "old" });
    expect(await importJson(input, "--if-exists", "skip")).toMatchObject(skipped);
    expect(await readStoredKeys()).toEqual({ new: "1", same: "1", taken: "old" });
    expect(await importJson(input, "--if-exists", "overwrite")).toMatchObject({ written: 3 });
    expect(await readStoredKeys()).toEqual({ new: "1", same: "1", taken: "1 1h" });
    expect(await importJson(input)).toMatchObject({ written: 0, unchanged: 3 });
  });

  it("rejects a key that has the same value, but has a TTL only in the cluster or only in the input", async () => {
    await client.put("a", "1");
    await client.put("a/expiring", "1", { ttlMs: hour });
    await client.put("b/expiring", "1", { ttlMs: hour });
    await client.put("permanent", "1");
    const matching = toJsonLines({ key: "a", value: "1" }, { key: "a/expiring", value: "1", ttlMs: 2 * hour });
    expect(await run(["import", "-"], matching)).toMatchObject({ code: 0, stderr: "" });
    for (const flags of [[], ["--dry-run"]]) {
      for (const [entry, why] of [
        [{ key: "b/expiring", value: "1" }, /"b\/expiring".* will expire.*--if-exists overwrite/s],
        [{ key: "permanent", value: "1", ttlMs: hour }, /"permanent".* will not expire.*--if-exists overwrite/s],
      ] as const) {
        const input = matching + toJsonLines(entry, { key: "z", value: "1" });
        expect(await run(["import", "-", ...flags], input)).toMatchObject({
          code: 4,
          stderr: expect.stringMatching(why),
        });
      }
    }
    expect(await readStoredKeys()).toEqual({ a: "1", "a/expiring": "1 1h", "b/expiring": "1 1h", permanent: "1" });
  });

  it.each([
    ["--limit", { kvs: [{ key: "YQ==", value: "MQ==" }], more: true }],
    ["--keys-only", { kvs: [{ key: "YQ==" }] }],
  ])("imports the output of etcdctl get %s only with --allow-partial", async (flag, response) => {
    const input = JSON.stringify({ header: {}, ...response });
    expect(await run(["import", "-"], input)).toMatchObject({ code: 3, stderr: expect.stringContaining(flag) });
    expect(await importJson(input, "--allow-partial")).toMatchObject({ written: 1 });
  });

  it("prints a hint for Consul's @FILE syntax, for the output of Consul's HTTP API, and for a prefix that matches nothing", async () => {
    writeFileSync(file, numberedEntries(1));
    const at = await run(["import", `@${file}`]);
    expect([at.code, at.stderr]).toEqual([3, expect.stringContaining('without "@"')]);
    const api = await run(["import", "-"], '[{"LockIndex":0,"Key":"a","Flags":0,"Value":"MQ==","ModifyIndex":1}]');
    expect([api.code, api.stderr]).toEqual([3, expect.stringMatching(/HTTP API.*consul kv export/s)]);
    expect((await run(["import", file, "--prefix", "/k"])).stderr).toContain('with prefix "/k"');
  });

  it("rejects etcd leases and non-UTF-8 keys unless a flag says how to handle them", async () => {
    const encodeKey = (text: string): string => Buffer.from(text, "latin1").toString("base64");
    const kvs = [
      { key: encodeKey("a/%\xc3\xa9\xff"), value: "MQ==" },
      { key: encodeKey("a/leased"), lease: 255 },
      { key: encodeKey("b") },
    ];
    const input = JSON.stringify({ header: {}, kvs, more: true });
    expect((await run(["import", "-"], input)).stderr).toMatch(/entry 1.*--escape-keys/s);
    expect((await run(["import", "-", "--escape-keys"], input)).stderr).toMatch(/entry 2.*lease ff.*--etcd-leases/s);
    const skipping = await run(["import", "-", "--skip-invalid", "--etcd-leases", "skip", "--allow-partial"], input);
    expect(skipping.stderr).toMatch(/skipped line 1, entry 1/s);
    expect(await readStoredKeys()).toEqual({ b: "" });
    const flags = ["--allow-partial", "--escape-keys", "--prefix", "a/", "--dest-prefix", ""];
    expect(await importJson(input, ...flags, "--etcd-leases", "3h")).toMatchObject({
      format: "etcd",
      outsidePrefix: 1,
    });
    await importJson(input, "--allow-partial", "--prefix", "a/l", "--etcd-leases", "permanent");
    expect(await readStoredKeys()).toEqual({ "%25é%FF": "1", "a/leased": "", b: "", leased: " 3h" });
  });

  it("rejects Consul flags without --ignore-consul-flags, and skips large values with --skip-invalid", async () => {
    const large = Buffer.alloc(valueBytesMax + 1).toString("base64");
    const input = JSON.stringify([
      { key: "dir/", flags: 0, value: null },
      { key: "flagged", flags: 42, value: "MQ==" },
      { key: "large", flags: 0, value: large },
    ]);
    expect((await run(["import", "-"], input)).stderr).toMatch(/entry 2.*42.*--ignore-consul-flags/s);
    expect(await importJson(input, "--ignore-consul-flags", "--skip-invalid")).toMatchObject({ skippedInvalid: 1 });
    expect(await readStoredKeys()).toEqual({ "dir/": "", flagged: "1" });
  });

  it("reports what an interrupted import wrote, and finishes when it is run again", async () => {
    const interrupt = new AbortController();
    let pages = 0;
    const interrupting = withClientOverrides((real) => ({
      async txn(...args) {
        if (++pages === 7) interrupt.abort();
        return await real.txn(...args);
      },
    }));
    const given = { ...interrupting, interruption: interrupt.signal };
    const { code, stderr } = await run(["import", "-", "-w", "json"], numberedEntries(1_000), given);
    const { reason, metadata } = (JSON.parse(stderr) as { error: { reason: string; metadata: Record<string, string> } })
      .error;
    expect([code, reason]).toEqual([6, "INTERRUPTED"]);
    const count = Object.keys(await readStoredKeys()).length;
    expect(count).toBeGreaterThanOrEqual(Number(metadata["written"]));
    expect(count).toBeLessThanOrEqual(Math.min(999, Number(metadata["written"]) + Number(metadata["uncertain"])));
    await importJson(numberedEntries(1_000));
    expect(Object.keys(await readStoredKeys())).toHaveLength(1_000);
  });

  it("writes a page of keys per transaction, and single keys only in a page where one exists", async () => {
    await client.put("k1130", "old");
    const [pages, singles] = [[] as number[], [] as string[]];
    const counting = withClientOverrides((real) => ({
      txn: (request, options) => (pages.push(request.then?.length ?? 0), real.txn(request, options)),
      put(key, value, options) {
        if (options?.ifAbsent === true) singles.push(key);
        return real.put(key, value, options);
      },
    }));
    const { stdout } = await run(["import", "-", "-w", "json", "--if-exists", "skip"], numberedEntries(300), counting);
    expect(JSON.parse(stdout)).toMatchObject({ written: 299, skippedExisting: 1 });
    expect([pages, singles.length, singles[0]]).toEqual([[128, 128, 44], 128, "k1128"]);
  });

  it.each([true, false])("counts the keys of a page with an unknown outcome once (applied: %s)", async (isApplied) => {
    const lossy = withClientOverrides((real) => ({
      async txn(...args) {
        if (isApplied) await real.txn(...args);
        throw createClientError("OUTCOME_UNKNOWN", "unknown", 14);
      },
    }));
    const { stdout } = await run(["import", "-", "-w", "json"], numberedEntries(3), lossy);
    expect(JSON.parse(stdout)).toMatchObject({ written: 3, unchanged: 0 });
    expect(Object.keys(await readStoredKeys())).toHaveLength(3);
  });

  it("retries writes whose outcome is unknown, whether or not they were applied", async () => {
    const attempted = new Set<string>();
    const lossy = withClientOverrides((real) => ({
      txn: () => Promise.reject(createClientError("OVERLOADED", "not-applied", 8)),
      async put(...args) {
        const [key, , options] = args;
        if (options?.ifAbsent !== true || attempted.has(key)) return await real.put(...args);
        attempted.add(key);
        if (key === "k1000") await real.put(...args);
        throw createClientError("OUTCOME_UNKNOWN", "unknown", 14);
      },
    }));
    const { code, stdout } = await run(["import", "-", "-w", "json"], numberedEntries(2), lossy);
    expect([code, JSON.parse(stdout), attempted.size]).toMatchObject([0, { written: 2 }, 2]);
    expect(await readStoredKeys()).toEqual({ k1000: "v", k1001: "v" });
  });

  it("counts an existing key as skipped, although the first attempt had an unknown outcome", async () => {
    await client.put("k1000", "old");
    const attempted = new Set<string>();
    const lossy = withClientOverrides((real) => ({
      async put(...args) {
        const [key, , options] = args;
        if (options?.ifAbsent !== true || attempted.has(key)) return await real.put(...args);
        attempted.add(key);
        if (key === "k1001") await real.put(...args);
        throw createClientError("OUTCOME_UNKNOWN", "unknown", 14);
      },
    }));
    const { stdout } = await run(["import", "-", "-w", "json", "--if-exists", "skip"], numberedEntries(2), lossy);
    expect(JSON.parse(stdout)).toMatchObject({ written: 1, skippedExisting: 1 });
    expect(await readStoredKeys()).toEqual({ k1000: "old", k1001: "v" });
  });

  it("checks the user's permissions before writing, and before exporting", async () => {
    const root = await addAdministrator(client);
    await client.auth.change({ addRole: "app" });
    for (const right of ["read", "write"]) {
      await client.auth.change({ grant: { role: "app", permission: { right, on: "kv/k", prefix: true } } });
    }
    await client.auth.change({ addUser: "app" });
    await client.auth.change({ giveRole: { user: "app", role: "app" } });
    const { token = "" } = await client.auth.change({ addToken: "app" });
    expect((await run(["auth", "enable", "--token", root])).code).toBe(0);
    const denied = await run(
      ["import", "-", "--token", token],
      numberedEntries(2) + toJsonLines({ key: "z", value: "" }),
    );
    expect([denied.code, denied.stderr]).toEqual([3, expect.stringMatching(/line 3.*PERMISSION_DENIED/)]);
    expect(await run(["export", "--token", root])).toMatchObject({ code: 0, stdout: " " });
    expect((await run(["import", "-", "--token", token], numberedEntries(2))).code).toBe(0);
    const refused = await run(["export", "--token", token]);
    expect(refused).toMatchObject({ code: 3, stderr: expect.stringContaining("--allow-partial") });
    expect(refused.stderr).toContain("--prefix app/ for kv/app/*");
    expect((await run(["whoami", "--token", token])).stdout).toContain("kv/k*");
    for (const flag of ["--allow-partial", "--prefix=k"])
      expect(await run(["export", "--token", token, flag])).toMatchObject({ code: 0, stdout: numberedEntries(2) });
  });
});

it("no command changes a key under etcd/ without --allow-etcd-keys", async () => {
  const before = { a: "1", "etcd/default/log/1": "entry" };
  for (const [key, value] of Object.entries(before)) await client.put(key, value);
  const entries = toJsonLines({ key: "b", value: "2" }, { key: "etcd/default/log/2", value: "x" });
  const changes: readonly (readonly [argv: readonly string[], input?: string])[] = [
    [["import", "-"], entries],
    [["import", "-", "--dest-prefix", "etcd/"], toJsonLines({ key: "x", value: "x" })],
    [["put", "etcd/default/log/3", "x"]],
    [["txn", "-"], '{"else":[{"put":{"key":"etcd/x","value":"x"}}]}'],
    [["txn", "-"], "\ndel etcd/default/log/3\n"],
    [["del", "etcd/default/log/2"]],
    [["del", "--prefix", "etcd/default/"]],
    [["del", "--prefix", "et"]],
    [["del", "--prefix", "", "--yes"]],
  ];
  for (const [argv, input] of changes) {
    expect(await run(argv, input)).toMatchObject({ code: 3, stderr: expect.stringContaining("--allow-etcd-keys") });
  }
  expect(await readStoredKeys()).toEqual(before);
  expect(await importJson(entries, "--skip-invalid")).toMatchObject({ written: 1, skippedInvalid: 1 });
  for (const [argv, input] of changes) expect((await run([...argv, "--allow-etcd-keys"], input)).code).toBe(0);
  expect(await readStoredKeys()).toEqual({});
  expect((await run(["del", "--prefix", "", "--yes"])).code).toBe(0);
});
