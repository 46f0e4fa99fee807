import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { TestStore } from "../store/stores.test-support.ts";
import { SnapshotError, decodeSnapshot } from "./decode.ts";
import { encodeSnapshot } from "./encode.ts";

function snapshotOf(value: string): Buffer {
  const store = new TestStore();
  store.run(
    { leaseGrant: { id: 7n, ttl: 60 } },
    { put: { key: Buffer.from("a"), value: Buffer.from(value), lease: 7n } },
  );
  return Buffer.concat(Array.from(encodeSnapshot(store), ({ blob }) => blob));
}

async function valuesOf(...chunks: Uint8Array[]): Promise<string[]> {
  const values: string[] = [];
  await decodeSnapshot(
    "f",
    Readable.from(chunks),
    ({ kvs }) => void values.push(...kvs.map(({ value }) => String(value))),
  );
  return values;
}

const file = snapshotOf("value");

it("decodes a file with any amount of padding, wherever its chunks end", async () => {
  for (let length = 0; length < 600; length++) {
    const bytes = snapshotOf("x".repeat(length));
    expect(await valuesOf(bytes.subarray(0, length), bytes.subarray(length))).toEqual(["x".repeat(length)]);
  }
});

it("rejects a file that is cut or changed at any byte", async () => {
  for (const [offset, byte] of file.entries()) {
    await expect(valuesOf(file.subarray(0, offset))).rejects.toThrow(`f is truncated after ${offset} bytes`);
    await expect(valuesOf(file.with(offset, byte ^ 1))).rejects.toThrow(SnapshotError);
  }
});

it.each([
  ["upgrade quorate-etcd", Buffer.from("quorate-etcd snapshot 12\n")],
  ["gunzip", gzipSync(file)],
  ["data follows its checksum", Buffer.concat([file, file])],
  ["is not a file from", Buffer.from("x")],
])("explains another kind of file: %s", async (advice, bytes) => {
  await expect(valuesOf(bytes)).rejects.toThrow(advice);
});
