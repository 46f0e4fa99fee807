import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { EntryReader, type Format, type SourceEntry } from "./formats.ts";
import { BadRecord, describePosition, readJsonRecords } from "./json-records.ts";

async function readEntries(
  input: string | Uint8Array,
  chunkBytes = 64,
  format?: Format,
): Promise<readonly SourceEntry[]> {
  const bytes = Buffer.from(input);
  async function* generateChunks(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
  }
  const [reader, entries] = [new EntryReader(format), [] as SourceEntry[]];
  for await (const records of readJsonRecords(generateChunks()))
    entries.push(...records.flatMap((one) => reader.read(one) ?? []));
  return entries;
}

const toKeyValuePairs = (entries: readonly SourceEntry[]): string[][] =>
  entries.map(({ key, value }) => [key.toString(), value.toString()]);
const toBase64 = (text: string): string => Buffer.from(text).toString("base64");

const documents: Readonly<Record<Format, (entries: readonly (readonly [string, string])[]) => readonly unknown[]>> = {
  jsonl: (entries) => entries.map(([key, value]) => ({ key, value })),
  etcd: (entries) => {
    const kvs = entries.map(([key, value]) => ({
      key: toBase64(key),
      mod_revision: 2,
      value: toBase64(value) || undefined,
    }));
    return [{ header: { revision: 5 }, kvs: kvs.length === 0 ? undefined : kvs, count: kvs.length }];
  },
  consul: (entries) => [entries.map(([key, value]) => ({ key, flags: 0, value: toBase64(value) || null }))],
};

const encodings: readonly ((text: string) => Buffer)[] = [
  (text) => Buffer.from(text),
  (text) => Buffer.from(`\ufeff${text}`),
];

describe("import formats", () => {
  it("reads every format in any encoding, layout and chunk size", async () => {
    const text = fc.oneof(
      fc.string({ unit: "binary" }),
      fc.constantFrom('"kvs":[', "\\", '\\"', "}]", ",\n", "\ufeff"),
    );
    const file = fc.record({
      entries: fc.array(fc.tuple(text, text), { maxLength: 5 }),
      format: fc.constantFrom<Format>("jsonl", "etcd", "consul"),
      indent: fc.constantFrom("", "\t", "  "),
      lineEnd: fc.constantFrom("\n", "\r\n", "\n\n"),
      encode: fc.constantFrom(...encodings),
      chunkBytes: fc.integer({ min: 2, max: 100 }),
    });
    await fc.assert(
      fc.property(file, async ({ entries, format, indent, lineEnd, encode, chunkBytes }) => {
        const lines = documents[format](entries).map((document) => `${JSON.stringify(document, null, indent)}\n`);
        expect(
          toKeyValuePairs(await readEntries(encode(lines.join("").replaceAll("\n", lineEnd)), chunkBytes)),
        ).toEqual(entries);
      }),
      { numRuns: 100 },
    );
  });

  it("keeps all 64 bits of etcd lease IDs and Consul flags", async () => {
    const etcd = '{"header":{},"kvs":[{"key":"bA==","value":"dg==","lease":5670492279287107337}],"count":1}';
    expect(await readEntries(etcd)).toMatchObject([{ etcdLease: 5670492279287107337n.toString(16) }]);
    const consul = '[{"key":"f","flags":18446744073709551615,"value":"eA=="}]';
    expect(await readEntries(consul)).toMatchObject([{ consulFlags: "18446744073709551615" }]);
  });

  it("reads concatenated etcd responses, and entries that were extracted from their array", async () => {
    const etcdResponseWith = (key: string): string => `{"header":{},"kvs":[{"key":"${toBase64(key)}"}]}\n`;
    expect(toKeyValuePairs(await readEntries(`${etcdResponseWith("a")}\ufeff${etcdResponseWith("b")}`))).toEqual([
      ["a", ""],
      ["b", ""],
    ]);
    expect(toKeyValuePairs(await readEntries('{"key":"YQ==","mod_revision":2,"value":"MQ=="}'))).toEqual([["a", "1"]]);
    expect(toKeyValuePairs(await readEntries('{"key":"a","flags":0,"value":"MQ=="}'))).toEqual([["a", "1"]]);
  });

  it("reads the entries of an etcd response however much whitespace precedes them", async () => {
    const gap = " ".repeat(300);
    expect(toKeyValuePairs(await readEntries(`{"header":{"kvs":[1]},"kvs"${gap}:${gap}[{"key":"YQ=="}]}`))).toEqual([
      ["a", ""],
    ]);
  });

  it("reads base64 that is wrapped in lines", async () => {
    expect(toKeyValuePairs(await readEntries('{"key":"a","valueBase64":"YW\\nJj\\r\\nZA==\\n"}'))).toEqual([
      ["a", "abcd"],
    ]);
  });

  it.each(["test data", "YQ", "YR==", "YQ==YQ==", "-_-_"])("rejects %s as base64", async (valueBase64) => {
    await expect(readEntries(JSON.stringify({ key: "a", valueBase64 }))).rejects.toThrow("must be standard base64");
  });

  it("limits the number of JSON values per record, not in the whole input", async () => {
    const entries = Array<string>(11_000).fill('{"key":"YQ==","value":"MQ=="}').join();
    expect(await readEntries(`{"kvs":[${entries}]}`, 65_536)).toHaveLength(11_000);
  });

  it("rejects etcd or Consul output that is truncated at any position", async () => {
    for (const format of ["etcd", "consul"] as const) {
      const whole = JSON.stringify(documents[format](Object.entries({ a: "1", b: "2" }))[0], null, 1);
      for (let length = 1; length < whole.length; length++) {
        await expect(readEntries(whole.slice(0, length))).rejects.toThrow("the input ends inside");
      }
    }
  });

  it("requires --format for a JSON array whose entries lack Consul's flags field", async () => {
    const array = '[{"key":"a","value":"MQ=="}]';
    await expect(readEntries(array)).rejects.toMatchObject({ next: expect.stringContaining("--format") });
    expect(toKeyValuePairs(await readEntries(array, 64, "consul"))).toEqual([["a", "1"]]);
    expect(toKeyValuePairs(await readEntries(array, 64, "jsonl"))).toEqual([["a", "MQ=="]]);
  });

  const good = '{"key":"a","value":"1"}\n';
  const kv = '{"key":"YQ=="}';
  it.each<[string | Buffer, string, string]>([
    [`${good}\n{"key":"b","value":"2"`, "line 3", "ends inside"],
    [`${good}{"key":"b","value":"2"\n${good}`, "line 2", "ends inside"],
    [`${good}{"key":"b,"value":"2"}\n`, "line 2", "closing quote"],
    [`${good}{"key":"b","value":secret}\n`, "line 2", "invalid JSON"],
    [`${good}b=2\n`, "line 2", '"b"'],
    [`${good}{"key":"b","value":2}`, "line 2", "got number"],
    [`${good}{"key":"b"}`, "line 2", "valueBase64"],
    [`${good}{"value":"2"}`, "line 2", '"key"'],
    [`${good}{"key":"b","value":"2","ttl":"5s"}`, "line 2", '"ttl"'],
    [`${good}{"key":"b","value":"2","ttlMs":0}`, "line 2", "got 0"],
    [`${good}{"key":"b","valueBase64":"secret!"}`, "line 2", "base64"],
    [`${good}{"key":"b","value":"\\ud800"}`, "line 2", "surrogate"],
    [`${good}{"key":"b","key":"c","value":""}`, "line 2", '"key"'],
    [`${good}{"exportFailed":true}`, "line 2", "incomplete"],
    [`{"header":{},"kvs":[${kv},${kv},{"key":"?"}]}`, "line 1, entry 3", "base64"],
    [`{"header":{},"kvs":[${kv},{"key":"Y`, "line 1, entry 2", "ends inside"],
    [`{"header":{},"kvs":[${kv}`, "line 1, entry 1", "ends inside"],
    [`{"header":{},"kvs":[${kv}]`, "line 1", "ends inside"],
    [`{"header":{},"kvs":[${kv} ${kv}]}`, "line 1, entry 1", "invalid JSON"],
    [`{"header":{},"kvs":[${kv},,${kv}]}`, "line 1", '","'],
    [`{"header":{},"kvs":{"key":"YQ=="}}`, "line 1", "array"],
    [`{"header":{},"\\u006bvs":[${kv}]}`, "line 1", "without escapes"],
    [`${good}{"key":"b","valueBase64":"YQ\\r=="}`, "line 2", "base64"],
    [`${good}{"key":[${"0,".repeat(10_000)}`, "line 2", "more than 10000 values"],
    ['[\n{"key":"a","flags":0},\n7]', "line 3, entry 2", "got number"],
  ])("rejects bad input with its position and without its values (%#)", async (input, position, fact) => {
    const error: unknown = await readEntries(input).catch((thrown: unknown) => thrown);
    if (!(error instanceof BadRecord)) throw new Error(`not rejected: ${String(error)}`);
    expect([describePosition(error.position), error.message]).toEqual([position, expect.stringContaining(fact)]);
    expect(error.message).not.toContain("secret");
  });

  it.each([Buffer.from(`${good.repeat(6)}{"key":"café"}`, "latin1"), Buffer.from(good, "utf16le"), gzipSync(good)])(
    "rejects input that is not UTF-8, and names the encoding to save in (%#)",
    (input) => expect(readEntries(input)).rejects.toThrow("save it as UTF-8"),
  );
});
