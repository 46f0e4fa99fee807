import { describe, expect, it } from "vitest";
import { ByteReader, ByteWriter } from "./bytes.ts";
import { encodeText } from "./text.ts";

describe("strings in a binary record", () => {
  const lengths = [0, 1, 24, 126, 127, 128, 255, 256, 300];
  const texts = [
    ...lengths.map((length) => "a".repeat(length)),
    ...lengths.map((length) => `${"a".repeat(length)}é`),
    "\u007f",
    "\u0080",
    "\u0000",
    "\ufeffmark",
    "é and more after it",
    "\u{10ffff}",
  ];

  it.each(texts)("are encoded as length-prefixed UTF-8: %j", (text) => {
    const record = new ByteWriter().number(7).text(text).number(9).finish();
    expect(record).toEqual(new ByteWriter().number(7).bytes(encodeText(text)).number(9).finish());
    const reader = new ByteReader(record);
    expect([reader.number(), reader.text(), reader.number()]).toEqual([7, text, 9]);
    reader.end();
  });

  it("are read correctly from a view of a larger buffer", () => {
    const larger = new Uint8Array([0, 0, ...new ByteWriter().text("one").text("two").finish(), 0xff]);
    const reader = new ByteReader(larger.subarray(2, -1));
    expect([reader.text(), reader.text()]).toEqual(["one", "two"]);
    reader.end();
  });

  it("are rejected if they are truncated or not valid UTF-8", () => {
    const record = new ByteWriter().text("cut off").finish();
    expect(() => new ByteReader(record.subarray(0, -1)).text()).toThrow("malformed record: unexpected end of data");
    expect(() => new ByteReader(new Uint8Array([1, 0xff])).text()).toThrow();
  });
});

describe("id strings in a binary record", () => {
  it("are written in full once, and afterwards as a reference", () => {
    const writer = new ByteWriter();
    const ids = ["first", "second", "first", "second", "third", "first"];
    for (const id of ids) writer.id(id);
    const record = writer.finish();
    expect(record).toHaveLength("first".length + "second".length + "third".length + 3 * 2 + 3);
    const reader = new ByteReader(record);
    expect(ids.map(() => reader.id())).toEqual(ids);
    reader.end();
    // The next record starts without known ids.
    expect(new ByteReader(writer.id("second").finish()).id()).toBe("second");
  });

  it("are rejected if they refer to an undefined id", () => {
    expect(() => new ByteReader(Uint8Array.of(1)).id()).toThrow(
      "malformed record: reference to an id that is not defined yet",
    );
  });
});

describe("byte arrays in a binary record", () => {
  it("are returned as a view, not a copy", () => {
    class Shared extends Uint8Array<ArrayBuffer> {
      override slice(): Uint8Array<ArrayBuffer> {
        return this.subarray(1);
      }
    }
    const record = Shared.from(new ByteWriter().bytes(Uint8Array.of(7)).finish());
    const value = new ByteReader(record).bytes();
    value.fill(9);
    expect([...record]).toEqual([1, 9]);
  });
});

it("rejects a number that is not in its shortest form, whose second byte would be read as the next field", () => {
  expect(() => new ByteReader(Uint8Array.of(0x81, 0, 0, 0)).number()).toThrow("malformed record");
});
