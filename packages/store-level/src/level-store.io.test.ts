import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { acceptorStoreSuite } from "@quorate/replica/testing";
import type { AcceptorStore } from "@quorate/synod/store";
import { describe, it, vi } from "vitest";
import { openLevelStore } from "./index.ts";
import { Database } from "./leveldb/database.ts";

describe("LevelDB store conforms to the AcceptorStore contract", () => {
  acceptorStoreSuite({ describe, it }, async () => {
    const folder = await mkdtemp(join(tmpdir(), "quorate-store-"));
    const stores: AcceptorStore[] = [];
    const create = (name: string): AcceptorStore => {
      stores.push(openLevelStore({ directory: join(folder, name) }));
      return stores.at(-1) as AcceptorStore;
    };
    return {
      store: create("store"),
      reopen: async () => create("store"),
      async crash() {
        await cp(join(folder, "store"), join(folder, "copy"), {
          recursive: true,
          filter: (file) => !file.endsWith("RESERVE"),
        });
        return create("copy");
      },
      async failNextWrite() {
        vi.spyOn(Database.prototype, "write").mockRejectedValueOnce(new Error("IO error: Input/output error"));
      },
      async dispose() {
        vi.restoreAllMocks();
        for (const opened of stores) await opened.close();
        await rm(folder, { recursive: true });
      },
    };
  });
});
