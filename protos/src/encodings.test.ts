import { describe, expect, it } from "vitest";
import { codecOf } from "./codec.ts";
import { packageDefinition } from "./index.ts";
import { WireReader } from "./wire/wire-reader.ts";

// The encodings that the protobuf specification requires a parser to accept, although this package never writes them.

describe("packed repeated numbers", () => {
  it("are read as protobufjs writes them", () => {
    const name = "quorate.v1.Configuration";
    const packed = (packageDefinition[name] as unknown as { serialize(message: object): Buffer }).serialize({
      joined: [1, 7.5],
    });
    expect(packed[0]).toBe(8 * 8 + 2);
    expect(codecOf(name).deserialize(packed)).toMatchObject({ joined: [1, 7.5] });
  });

  it("may be empty, split, and mixed with unpacked ones", () => {
    const bytes = Buffer.of(0x0a, 3, 1, 0xac, 0x02, 0x08, 4, 0x0a, 0, 0x0a, 1, 5, 0x1a, 2, 6, 7);
    const decoded = codecOf("quorate.v1.Observed").deserialize(bytes);
    expect(decoded).toMatchObject({ epochs: ["1", "300", "4", "5"], proposers: [6, 7] });
  });

  it.each([
    ["Configuration", [0x42, 4, 0, 0, 0, 0, 0, 0, 0, 0], "joined ends beyond its message"],
    ["Observed", [0x0a, 1, 0x80, 0x01], "epochs is an unterminated varint"],
  ])("in %s are rejected if an element extends beyond the field", (name, bytes, problem) => {
    expect(() => codecOf(`quorate.v1.${name}`).deserialize(Buffer.from(bytes))).toThrow(problem);
  });
});

describe("an unknown protobuf group field", () => {
  const [start, end, key] = [0x7b, 0x7c, [0x0a, 1, 0x6b]];
  const group = [start, 0x0a, 1, end, 0x73, 0x08, 1, 0x74, start, end, end];

  it("is skipped with all its nested fields", () => {
    expect(codecOf("quorate.v1.GetRequest").deserialize(Buffer.of(...key, ...group))).toMatchObject({ key: "k" });
    const reader = new WireReader(Buffer.of(...group, ...key));
    reader.next();
    expect([[...reader.whole()], reader.next(), reader.text()]).toEqual([group, 1, "k"]);
  });

  it.each([
    [[start, ...key], "field 15 is an unterminated group"],
    [[start, 0x74], "field 14 ends a group that was not started"],
    [[end], "field 15 ends a group that was not started"],
    [Array.from({ length: 100_000 }, () => start), "nested deeper than 32 levels"],
  ])("is rejected if it is malformed (%#)", (bytes, problem) => {
    expect(() => codecOf("quorate.v1.GetRequest").deserialize(Buffer.from(bytes))).toThrow(problem);
  });
});
