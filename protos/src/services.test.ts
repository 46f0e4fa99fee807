import { type ServiceDefinition, fromJSON } from "@grpc/proto-loader";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { services } from "./contract.ts";
import { definitionOf, resolveFieldType } from "./definitions.ts";
import { schema } from "./gen/schema.ts";
import { services as loaded } from "./index.ts";

type AnyMethod = Readonly<
  Record<"requestSerialize" | "responseSerialize", (message: object) => Buffer> &
    Record<"requestDeserialize" | "responseDeserialize", (bytes: Buffer) => object>
>;

const text = fc.string({ unit: "binary", maxLength: 12 });
const value = fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes));
const version = fc.oneof(fc.maxSafeNat(), fc.nat(300));
const header = fc.record({ clusterId: text, member: text, epoch: version }, { requiredKeys: [] });
const entry = fc.record({ key: text, value, revision: text, version }, { requiredKeys: [] });

const requests = {
  Put: fc.record({ key: text, value }, { requiredKeys: [] }),
  CompareAndSet: fc.record({ key: text, value, absent: fc.constant({}) }, { requiredKeys: [] }),
  List: fc.record(
    { prefix: text, limit: fc.nat(), keysOnly: fc.boolean(), keys: fc.array(text) },
    { requiredKeys: [] },
  ),
  Txn: fc.record({ success: fc.array(fc.record({ put: fc.record({ key: text, value }) })), preview: fc.boolean() }),
};

function tryDecode(read: () => object): object | string {
  try {
    return read();
  } catch (error) {
    return String(error);
  }
}

/** The decoders of protobufjs, as an independent reference. */
const library = fromJSON(schema, { longs: String, enums: String, defaults: true, oneofs: true })[
  "quorate.v1.KV"
] as ServiceDefinition;

/**
 * Re-encodes a well-formed message with every bool as 0 or 1, only the last member of each oneof (merged), and every varint padded
 * to at least `width` bytes. By the encoding specification the result means the same.
 */
function reencodeCanonically(bytes: Buffer, type: string, width: number): Buffer {
  const { fields = {}, oneofs = {} } = definitionOf(type) ?? {};
  /** The encoded fields, keyed by their oneof, or by their position if they belong to none. */
  const kept = new Map<unknown, Buffer[]>();
  /** The last member of each oneof, with the content of all its consecutive occurrences. */
  const members = new Map<unknown, { readonly name: string; readonly content: Buffer }>();
  let parts: Buffer[] = [];
  let at = 0;
  const take = (length: number): Buffer => bytes.subarray(at, (at += length));
  const read = (): bigint => {
    const byte = BigInt(bytes[at++] ?? 0);
    return byte < 0x80n ? byte : BigInt.asUintN(64, (byte & 0x7fn) | (read() << 7n));
  };
  const write = (value: bigint, left = width): void => {
    const isLast = value < 0x80n && left <= 1;
    parts.push(Buffer.of(Number(value & 0x7fn) | (isLast ? 0 : 0x80)));
    if (!isLast) write(value >> 7n, left - 1);
  };
  while (at < bytes.length) {
    const tag = read();
    const [name = "", { type: declared = "bytes" } = {}] =
      Object.entries(fields).find(([, { id }]) => id === Number(tag >> 3n)) ?? [];
    const slot = Object.values(oneofs).find(({ oneof }) => oneof.includes(name)) ?? at;
    const earlier = members.get(slot);
    members.delete(slot);
    kept.set(slot, (parts = []));
    write(tag);
    const wireType = Number(tag & 7n);
    if (wireType === 0) write(declared === "bool" ? BigInt(read() !== 0n) : read());
    else if (wireType === 2) {
      const isMessage = /^[A-Z]/.test(declared);
      const content = Buffer.concat([
        ...(isMessage && earlier?.name === name ? [earlier.content] : []),
        take(Number(read())),
      ]);
      members.set(slot, { name, content });
      const inner = isMessage
        ? reencodeCanonically(content, resolveFieldType(type, declared).fullName, width)
        : content;
      write(BigInt(inner.length));
      parts.push(inner);
    } else parts.push(take(wireType === 1 ? 8 : 4));
  }
  return Buffer.concat([...kept.values()].flat());
}

describe.each([
  ["contract", services],
  ["main", loaded],
])("requests to the services of the %s entry point", (_, { KV }) => {
  it.each([
    ["six bytes", [0x80, 0x80, 0x80, 0x80, 0x81, 0x2a], true],
    ["2^32", [0x80, 0x80, 0x80, 0x80, 0x10], true],
    ["2^63", [0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x01], true],
    ["a padded zero", [0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x00], false],
  ])("decode a bool from any varint: %s", (_, varint, snapshot) => {
    expect(KV.List.requestDeserialize(Buffer.of(0x30, ...varint))).toMatchObject({ snapshot });
    const followed = Buffer.of(0x30, ...varint, 0x0a, 0x03, ...Buffer.from("abc"));
    expect(KV.List.requestDeserialize(followed)).toMatchObject({ snapshot, prefix: "abc" });
  });

  it("keep only the last member of a oneof", () => {
    const parts = [{ absent: {} }, { revision: "r" }].map((part) => KV.CompareAndSet.requestSerialize(part));
    const request = KV.CompareAndSet.requestDeserialize(Buffer.concat(parts));
    expect([request.expected, request.revision, request.absent]).toEqual(["revision", "r", undefined]);
  });

  it.each(Object.entries(requests))(
    "decode identically with varints padded to any length: %s",
    async (name, message) => {
      const method = KV[name as keyof typeof requests] as unknown as AnyMethod;
      await fc.assert(
        fc.property(message, fc.integer({ min: 2, max: 10 }), (sent, width) => {
          const bytes = Buffer.from(method.requestSerialize(sent));
          const padded = reencodeCanonically(bytes, `quorate.v1.${name}Request`, width);
          expect(method.requestDeserialize(padded)).toEqual(method.requestDeserialize(bytes));
        }),
      );
    },
  );
});

describe("the schema-driven service definitions", () => {
  it("have the same methods as those of proto-loader", () => {
    for (const [name, methods] of Object.entries(loaded)) {
      const own = services[name as keyof typeof services] as unknown as Record<string, object>;
      expect(Object.keys(own)).toEqual(Object.keys(methods));
      for (const [method, { path, originalName, requestStream, responseStream }] of Object.entries(methods)) {
        expect(own[method]).toMatchObject({ path, originalName, requestStream, responseStream });
      }
    }
  });

  it.each(Object.entries(requests))(
    "decode corrupted %s requests as protobufjs does, or reject them",
    async (name, message) => {
      const own = services.KV[name as keyof typeof requests] as unknown as AnyMethod;
      const theirs = library[name] as unknown as AnyMethod;
      const type = `quorate.v1.${name}Request`;
      const faults = fc.array(fc.record({ at: fc.nat(1_000), byte: fc.nat(255) }), { maxLength: 2 });
      await fc.assert(
        fc.property(message, faults, fc.nat(3), (sent, changed, missing) => {
          const bytes = Buffer.from(theirs.requestSerialize(sent));
          expect(own.requestSerialize(sent)).toEqual(bytes);
          for (const { at, byte } of changed) if (bytes.length > 0) bytes[at % bytes.length] = byte;
          const damaged = bytes.subarray(0, bytes.length - missing);
          const mine = tryDecode(() => own.requestDeserialize(damaged));
          if (typeof mine === "string") {
            expect(mine).toMatch(/^DecodeError/);
            expect(damaged).not.toEqual(Buffer.from(theirs.requestSerialize(sent)));
            return;
          }
          // protobufjs misreads long varints in tags, lengths, bools and 32-bit fields, keeps every member of a oneof, and
          // does not merge messages.
          expect(mine).toEqual(theirs.requestDeserialize(reencodeCanonically(damaged, type, 1)));
        }),
        { numRuns: 2_000 },
      );
    },
  );

  it("round-trip uint64 without rounding", () => {
    const { responseSerialize, responseDeserialize } = services.KV.Put;
    for (const version of ["18446744073709551615", "9007199254740992", "9007199254740991"]) {
      expect(responseDeserialize(responseSerialize({ version })).version).toBe(version);
      expect(responseSerialize({ version })).toEqual(Buffer.from(loaded.KV.Put.responseSerialize({ version })));
    }
  });

  it("encode a list response as proto-loader does", async () => {
    const [own, theirs] = [services.KV.List, loaded.KV.List].map((method) => method as unknown as AnyMethod);
    await fc.assert(
      fc.property(fc.record({ header, entries: fc.array(entry), next: text, mark: text }), (sent) => {
        expect(own?.responseSerialize(sent)).toEqual(Buffer.from(theirs?.responseSerialize(sent) ?? []));
      }),
    );
  });
});
