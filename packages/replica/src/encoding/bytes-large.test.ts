import { expect, it } from "vitest";
import { ByteReader, ByteWriter } from "./bytes.ts";

it("ByteWriter does not overwrite a finished large record, and retains little spare memory for it", () => {
  const writer = new ByteWriter();
  const sizes = [100_000, 60_000, 70_000, 10, 200_000];
  const records = sizes.map((size, index) => writer.bytes(new Uint8Array(size).fill(index)).text("end").finish());
  for (const [index, record] of records.entries()) {
    const reader = new ByteReader(record);
    const payload = reader.bytes();
    expect([payload.length, payload.every((byte) => byte === index)]).toEqual([sizes[index], true]);
    expect(reader.text()).toBe("end");
    expect(record.buffer.byteLength - record.length).toBeLessThanOrEqual(2048);
  }
});
