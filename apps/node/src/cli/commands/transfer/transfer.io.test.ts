import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { type Client, type ImportedPage, type ListOptions, connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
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
      '{"key":"a/binary","valueBase64":"/wA="\t}\n{"key":"a/empty","value":""\t}\n',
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
    expect([(await run(["export", file, "--overwrite"])).code, readFileSync(file, "utf8")]).toEqual([0, " "]);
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
    expect([code, imported.code, imported.stderr]).toEqual([5, 3, expect.stringMatching(/line 1: .*incomplete/)]);
  });

  it("marks its lines, so that an import rejects an export that is cut off at any byte", async () => {
    await client.put("a", "1");
    await client.put("b", "2");
    const { stdout } = await run(["export"]);
    for (let length = 0; length < stdout.length - 1; length++) {
      const { code, stderr } = await run(["import", "-", "--dest-prefix", "new/"], stdout.slice(0, length));
      expect([code, stderr]).toEqual([3, expect.stringMatching(/is empty|is truncated/)]);
    }
    expect(await importJson(stdout)).toMatchObject({ unchanged: 2 });
    expect(await importJson(stdout.split("\n")[0] ?? "", "--allow-partial")).toMatchObject({ unchanged: 1 });
  });

  it("records when a TTL ends, however long the reader of the earlier entries takes (R80)", async () => {
    await client.put("a", "1");
    await client.put("b", "2", { ttlMs: hour });
    const endsByMs = Date.now() + hour;
    const entries = client.list({ withTtl: true });
    await entries.next();
    const pausedAtMs = performance.now();
    await eventually(() => expect(performance.now() - pausedAtMs).toBeGreaterThan(200));
    expect((await entries.next()).value?.ttlMs).toBeLessThanOrEqual(hour - 200);
    const { expiresAt } = JSON.parse((await run(["export", "--prefix", "b"])).stdout) as { expiresAt: string };
    expect(Math.abs(Date.parse(expiresAt) - endsByMs)).toBeLessThan(hangMs);
  });
});

describe("quorate import", () => {
  it.each(["", "\n", " \n", "\ufeff\r\n"])("rejects input of only %j, which a failed export leaves", async (input) => {
    writeFileSync(file, input);
    for (const source of ["-", file]) {
      for (const flags of [[], ...["jsonl", "etcd", "consul"].map((format) => ["--format", format])]) {
        const { code, stderr } = await run(["import", source, ...flags], input);
        expect([code, stderr]).toEqual([3, expect.stringMatching(/is empty.*--allow-partial/s)]);
      }
    }
    expect(await importJson(input, "--allow-partial")).toMatchObject({ written: 0 });
  });

  it("gives a key the time until its expiresAt, and skips it if that has passed (R80)", async () => {
    const inHours = (hours: number): string => new Date(Date.now() + hours * hour).toISOString();
    const input = toJsonLines(
      { key: "aged", value: "v", ttlMs: 5 * hour, expiresAt: inHours(2) },
      { key: "expired", value: "v", ttlMs: 5 * hour, expiresAt: "2020-01-01T00:00:00Z" },
      { key: "from a fast clock", value: "v", ttlMs: 5 * hour, expiresAt: inHours(9) },
      { key: "undated", value: "v", ttlMs: 5 * hour },
    );
    expect(await importJson(input)).toMatchObject({ written: 3, skippedExpired: 1 });
    expect(await readStoredKeys()).toEqual({ aged: "v 2h", "from a fast clock": "v 5h", undated: "v 5h" });
    for (const expiresAt of [1, "soon", "2999-02-30T00:00:00Z", "2999-01-01T00:00:00"]) {
      const { code, stderr } = await run(["import", "-"], toJsonLines({ key: "k", value: "", ttlMs: 1, expiresAt }));
      expect([code, stderr]).toEqual([3, expect.stringContaining("must be a UTC time")]);
    }
  });

  it("accepts the export of an empty range from quorate, Consul and etcd", async () => {
    for (const input of [(await run(["export"])).stdout, "[]\n", '{"header":{"revision":1}}\n']) {
      expect(await importJson(input)).toMatchObject({ written: 0 });
    }
    await run(["export", file]);
    expect(await run(["import", file])).toMatchObject({ code: 0, stderr: expect.stringContaining("no keys") });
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
      async importPage(...args) {
        if (++pages === 6) interrupt.abort();
        return await real.importPage(...args);
      },
    }));
    const given = { ...interrupting, interruption: interrupt.signal };
    const { code, stderr } = await run(["import", "-", "-w", "json"], numberedEntries(1_500), given);
    const { reason, metadata } = (JSON.parse(stderr) as { error: { reason: string; metadata: Record<string, string> } })
      .error;
    expect([code, reason]).toEqual([6, "INTERRUPTED"]);
    const count = Object.keys(await readStoredKeys()).length;
    expect(count).toBeGreaterThanOrEqual(Number(metadata["written"]));
    expect(count).toBeLessThanOrEqual(Math.min(1_499, Number(metadata["written"]) + Number(metadata["uncertain"])));
    await importJson(numberedEntries(1_500));
    expect(Object.keys(await readStoredKeys())).toHaveLength(1_500);
  });

  /** Replaces the calls that have entries. `send` makes the real call. */
  const withPages = (
    replace: (send: () => Promise<ImportedPage>, ...args: Parameters<Client["importPage"]>) => Promise<ImportedPage>,
  ) =>
    withClientOverrides((real) => ({
      importPage: (...args) =>
        args[0].length === 0 ? real.importPage(...args) : replace(() => real.importPage(...args), ...args),
    }));
  const lose = () => Promise.reject(createClientError("OUTCOME_UNKNOWN", "unknown", 14));

  it("sends each value once, in pages, and leaves no lease", async () => {
    await client.put("k1130", "old");
    const pages: number[] = [];
    const counting = withClientOverrides((real) => ({
      importPage: (entries, options) => (pages.push(entries.length), real.importPage(entries, options)),
      put: () => Promise.reject(new Error("no key may be sent alone")),
    }));
    const { stdout } = await run(["import", "-", "-w", "json", "--if-exists", "skip"], numberedEntries(300), counting);
    expect(JSON.parse(stdout)).toMatchObject({ written: 299, skippedExisting: 1 });
    expect([pages, await Array.fromAsync(client.leases.list())]).toEqual([[0, 256, 44], []]);
  });

  it("stops sending values once most keys turn out to exist", async () => {
    await importJson(numberedEntries(1_500));
    let sent = 0;
    const counting = withPages((send, entries) => ((sent += entries.length), send()));
    const { stdout } = await run(
      ["import", "-", "-w", "json", "--if-exists", "skip"],
      numberedEntries(1_501),
      counting,
    );
    expect([JSON.parse(stdout), sent]).toMatchObject([{ written: 1, skippedExisting: 1_500 }, 4 * 256 + 1]);
  });

  it.each(["fail", "skip", "overwrite"])(
    "with --if-exists %s, a late copy of a page changes nothing once the page is repeated (R81)",
    async (mode) => {
      let late: (() => Promise<unknown>) | undefined;
      const results: unknown[] = [];
      const delaying = withPages(async (send, entries, { whileLease, ifAbsent } = {}) => {
        if (late === undefined)
          return ((late = () => client.importPage(entries, { whileLease, ifAbsent })), await lose());
        const page = await send();
        await client.deletePrefix("k");
        results.push(await late().catch((error: unknown) => error));
        return page;
      });
      expect((await run(["import", "-", "--if-exists", mode], numberedEntries(3), delaying)).code).toBe(0);
      expect(results).toMatchObject([{ reason: "LEASE_NOT_FOUND", outcome: "not-applied" }]);
      expect(await readStoredKeys()).toEqual({});
    },
  );

  it.each(["fail", "skip", "overwrite"])("with --if-exists %s, counts a page whose response was lost", async (mode) => {
    let pages = 0;
    const lossy = withPages((send) => (++pages === 1 ? send().then(lose) : send()));
    const { stdout } = await run(["import", "-", "-w", "json", "--if-exists", mode], numberedEntries(3), lossy);
    expect([JSON.parse(stdout), pages]).toMatchObject([{ written: 3, unchanged: 0, skippedExisting: 0 }, 2]);
  });

  it("continues after its lease has ended, and with the entries that remain", async () => {
    const sent: number[] = [];
    const hindered = withPages(async (send, entries, options) => {
      sent.push(entries.length);
      if (sent.length === 1) await client.leases.revoke(options?.whileLease ?? "");
      if (sent.length !== 2) return await send();
      return { ...(await client.importPage(entries.slice(0, 1), options)), remaining: [1, 2] };
    });
    const { stdout } = await run(["import", "-", "-w", "json"], numberedEntries(3), hindered);
    expect([JSON.parse(stdout), sent]).toMatchObject([{ written: 3 }, [3, 3, 2]]);
    expect(Object.keys(await readStoredKeys())).toHaveLength(3);
  });

  it("ends if the outcome of a page remains unknown (R81)", async () => {
    let pages = 0;
    const { code, stderr } = await run(
      ["import", "-"],
      numberedEntries(3),
      withPages(() => (pages++, lose())),
    );
    expect([code, pages, stderr]).toEqual([6, 5, expect.stringContaining("possibly 3 more")]);
  });

  it("writes each key once, with an idempotency key, through a node that has no pages (R81)", async () => {
    const copies: (() => Promise<unknown>)[] = [];
    const older = withClientOverrides((real) => ({
      importPage: () => Promise.reject(createClientError("INTERNAL", "not-applied", 12)),
      put(key, value, options) {
        if (options?.ifRevision === undefined) copies.push(() => client.put(key, value, options));
        return real.put(key, value, options);
      },
    }));
    const large = toJsonLines({ key: "z", value: "v".repeat(valueBytesMax + 1) });
    expect((await run(["import", "-"], numberedEntries(3) + large, older)).code).toBe(3);
    expect((await run(["import", "-"], numberedEntries(3), older)).code).toBe(0);
    expect(await client.deletePrefix("k")).toEqual({ deleted: 3 });
    for (const copy of copies) await copy();
    expect([copies.length, await readStoredKeys()]).toEqual([3, {}]);
  });

  it("skips existing keys for a user who may only write", async () => {
    const root = await addAdministrator(client);
    await client.put("k1000", "old");
    await client.auth.change({ addRole: "app" });
    await client.auth.change({ grant: { role: "app", permission: { right: "write", on: "kv/k", prefix: true } } });
    await client.auth.change({ addUser: "app" });
    await client.auth.change({ giveRole: { user: "app", role: "app" } });
    const { token = "" } = await client.auth.change({ addToken: "app" });
    await run(["auth", "enable", "--token", root]);
    const counts = await importJson(numberedEntries(2), "--if-exists", "skip", "--token", token);
    expect(counts).toMatchObject({ written: 1, skippedExisting: 1 });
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
      expect(await run(["export", "--token", token, flag])).toMatchObject({
        code: 0,
        stdout: numberedEntries(2).replace("}", "\t}"),
      });
  });
});

it("an import skips or rejects the keys under etcd/ before it writes, unless it has --allow-etcd-keys", async () => {
  const entries = toJsonLines({ key: "b", value: "2" }, { key: "etcd/default/log/2", value: "x" });
  const refusal = { code: 3, stderr: expect.stringContaining("--allow-etcd-keys") };
  expect(await run(["import", "-"], entries)).toMatchObject(refusal);
  expect(await run(["import", "-", "--dest-prefix", "etcd/"], toJsonLines({ key: "x", value: "x" }))).toMatchObject(
    refusal,
  );
  expect(await readStoredKeys()).toEqual({});
  expect(await importJson(entries, "--skip-invalid")).toMatchObject({ written: 1, skippedInvalid: 1 });
  expect(await importJson(entries, "--allow-etcd-keys")).toMatchObject({ written: 1 });
  expect(await run(["del", "--prefix", "etcd/", "--allow-etcd-keys"])).toMatchObject({ code: 0, stdout: "1\n" });
});
