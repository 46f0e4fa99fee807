import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { codecOf } from "./codec.ts";
import { packageDefinition, services as loaded } from "./index.ts";
import { services } from "./calls.ts";

const text = fc.string({ unit: "binary", maxLength: 20 });
const value = fc.uint8Array({ maxLength: 20 }).map((bytes) => Buffer.from(bytes));
const uint64 = fc.oneof(fc.maxSafeNat(), fc.nat(300));
const member = fc.record({ name: text, storeId: text, peerUrl: text }, { requiredKeys: [] });
const header = fc.record({ clusterId: text, member: text, epoch: uint64 }, { requiredKeys: [] });
const phase = fc.constantFrom("PROBING", "DONE", "ABORTED");
const progress = fc.record({ phase, keysDone: uint64, keysTotal: uint64, epoch: uint64, bytesDone: uint64 });
const collection = fc.record({ waiting: uint64, blockedBy: fc.array(text), collected: uint64 }, { requiredKeys: [] });

/** Message types that together cover every kind of field, each with a generator of its contents. */
const messages: readonly (readonly [string, fc.Arbitrary<object>])[] = [
  ["GetResponse", fc.record({ header, value, revision: text, version: uint64 }, { requiredKeys: [] })],
  ["CompareAndSetRequest", fc.record({ key: text, value, revision: text }, { requiredKeys: [] })],
  ["CompareAndSetRequest", fc.record({ key: text, value, absent: fc.constant({}) }, { requiredKeys: [] })],
  [
    "MemberAddRequest",
    fc.record(
      {
        name: text,
        peerUrl: text,
        options: fc.record({ expectedEpoch: uint64, dryRun: fc.boolean() }, { requiredKeys: [] }),
      },
      { requiredKeys: [] },
    ),
  ],
  [
    "ReconfigurationStatusResponse",
    fc.record(
      { header, inProgress: fc.boolean(), progress, old: fc.array(member), new: fc.array(member) },
      { requiredKeys: [] },
    ),
  ],
  [
    "StatusResponse",
    fc.record(
      { header, version: text, joint: fc.boolean(), members: fc.nat(), collection, machines: fc.array(text) },
      { requiredKeys: [] },
    ),
  ],
  [
    "SessionError",
    fc.record({ code: fc.nat(), message: text, metadata: fc.dictionary(text, text) }, { requiredKeys: [] }),
  ],
];

describe("the schema-driven codec", () => {
  it.each(messages)("encodes and decodes %s as proto-loader does", async (name, message) => {
    const mine = codecOf(`quorate.v1.${name}`);
    const theirs = packageDefinition[`quorate.v1.${name}`] as unknown as typeof mine;
    await fc.assert(
      fc.property(message, (sent) => {
        const bytes = mine.serialize(sent);
        expect(bytes).toEqual(Buffer.from(theirs.serialize(sent)));
        expect(mine.deserialize(bytes)).toEqual(theirs.deserialize(bytes));
      }),
    );
  });

  it("covers every method of every client service", () => {
    for (const [name, service] of Object.entries(services)) {
      const other = loaded[name as keyof typeof services] as unknown as typeof service;
      expect(Object.keys(service)).toEqual(Object.keys(other));
      for (const [method, { path, requestSerialize, responseDeserialize }] of Object.entries(service)) {
        const theirs = (other as Record<string, (typeof service)[keyof typeof service]>)[method] as never as {
          path: string;
          responseDeserialize(bytes: Buffer): object;
        };
        expect(path).toBe(theirs.path);
        expect((requestSerialize as (message: object) => Buffer)({})).toEqual(Buffer.alloc(0));
        expect(responseDeserialize(Buffer.alloc(0))).toEqual(theirs.responseDeserialize(Buffer.alloc(0)));
      }
    }
  });

  it("decodes uint64 without rounding, and returns an unknown enum value as its number", () => {
    const version = codecOf<object, { readonly version: string }>("quorate.v1.GetResponse");
    const largest = Buffer.of(0x20, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01);
    expect(version.deserialize(largest).version).toBe("18446744073709551615");
    expect(codecOf("quorate.v1.ChangeProgress").deserialize(Buffer.of(0x08, 0x63))).toMatchObject({ phase: 99 });
  });

  it("skips unknown fields, and throws on a malformed message", () => {
    const { deserialize } = codecOf("quorate.v1.GetResponse");
    expect(deserialize(Buffer.of(0x7a, 0x01, 0xff, 0x1a, 0x01, 0x72))).toMatchObject({ revision: "r" });
    expect(() => deserialize(Buffer.of(0x1a, 0x05, 0x72))).toThrow("ends beyond");
    expect(() => deserialize(Buffer.of(0x1a, 0x01, 0xff))).toThrow("UTF-8");
  });
});
