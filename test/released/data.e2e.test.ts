import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isReserved, decodeEnvelope, encodeEnvelope } from "@quorate/replica/internal";
import { openLevelStore } from "@quorate/store-level";
import { describe, expect, it } from "vitest";
import { unpack } from "./support/archive.ts";
import { dataArchivePath, previousRelease, releases } from "./support/release.ts";
import { expectServedData, readExpectedData } from "./support/served-data.ts";

it("data stored by the previous release is served unchanged by current nodes, and can be modified", async () => {
  await expectServedData(previousRelease);
});

describe.each(releases)("data stored by release %s", (release) => {
  it("decodes and re-encodes byte for byte with the current code", async () => {
    const folder = mkdtempSync(join(tmpdir(), "quorate-stored-"));
    try {
      await unpack(dataArchivePath(release), folder);
      for (const name of Object.keys(readExpectedData(folder).members)) {
        const store = openLevelStore({ directory: join(folder, name) });
        await store.open();
        const { entries, last } = await store.list(undefined, 10_000, 2 ** 26);
        await store.close();
        expect(last).toBe(true);
        // The values of reserved keys are not envelopes.
        const values = entries.flatMap(([key, { value }]) => (isReserved(key) || value === undefined ? [] : [value]));
        expect(values.length).toBeGreaterThan(0);
        for (const value of values) expect(Buffer.compare(encodeEnvelope(decodeEnvelope(value)), value)).toBe(0);
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
