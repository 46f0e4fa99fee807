import { type ConfigurationId, type Member, type NodeId, type Stable, initialConfiguration } from "@quorate/membership";
import { withSnapshot } from "@quorate/membership/internal";
import type { StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { ResponseBody } from "../api/frame.ts";
import type { StoreSnapshot } from "../api/ports.ts";
import { reservedEnd } from "../encoding/keys.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { type BackupRequest, BackupSnapshots, openSnapshotsMax } from "./backup-snapshots.ts";

const self: Member = { node: "a" as NodeId, store: "a" as StoreId, address: "a" };

/** Creates a store that adopts successive backup configurations, starting at epoch 2. Data rounds may begin in each. */
function createSnapshots() {
  const clock = createManualClock();
  let adopted: Stable = initialConfiguration(self, "c1" as ConfigurationId);
  const listCalls: { readonly after: string | undefined; readonly entriesMax: number }[] = [];
  const list: StoreSnapshot["list"] = async (after, entriesMax) => {
    listCalls.push({ after, entriesMax });
    return { entries: [], last: true };
  };
  const cuts = new BackupSnapshots({
    store: { snapshot: () => ({ list, close: async () => undefined }) },
    clock,
    pageEntriesMax: 10,
    pageBytesMax: 1_000,
    isFull: () => false,
    mayBegin: () => true,
    epoch: () => adopted.epoch,
    onFailure: (error) => {
      throw error;
    },
  });
  const adopt = (): void => {
    adopted = withSnapshot(adopted, [self.store], `c${adopted.epoch + 1}` as ConfigurationId);
    cuts.takeSnapshot(self.store, adopted, 0);
  };
  /** Processes a request. The returned function produces its response. */
  const step = (body: BackupRequest) => {
    const vote = cuts.vote(body);
    return () =>
      new Promise<ResponseBody>((resolve) => {
        if (typeof vote === "function") vote(resolve);
      });
  };
  const read = (epoch: number) =>
    step({ kind: "cut", epoch, after: undefined, end: undefined, entriesMax: 1, sum: undefined })();
  return { clock, adopt, step, read, asked: listCalls };
}

describe("a store's backup snapshot (R25)", () => {
  it("is reported for the requested epoch, even if a later one was adopted in the same batch", async () => {
    const { adopt, step } = createSnapshots();
    adopt();
    const [answered, overtaken] = [step({ kind: "meet" }), step({ kind: "meet" })];
    expect(await answered()).toEqual({ kind: "met", mayBegin: true, isKept: true });
    adopt();
    expect(await overtaken()).toEqual({ kind: "met", mayBegin: false, isKept: true });
  });

  it("is read with a limit of at least one entry, and without the reserved keys", async () => {
    const { adopt, step, asked: listCalls } = createSnapshots();
    adopt();
    await step({ kind: "cut", epoch: 2, after: "", end: undefined, entriesMax: 0, sum: undefined })();
    expect(listCalls).toEqual([{ after: reservedEnd, entriesMax: 1 }]);
  });

  it("is never evicted for a later snapshot, and expires if it is not read", async () => {
    const { clock, adopt, read } = createSnapshots();
    for (let cuts = 0; cuts <= openSnapshotsMax; cuts++) adopt();
    expect(await read(openSnapshotsMax + 2)).toMatchObject({ kind: "refused" });
    await clock.advance(100_000);
    expect(await read(2)).toMatchObject({ kind: "scanned" });
    await clock.advance(100_000);
    adopt();
    expect(await read(2)).toMatchObject({ kind: "scanned" });
    expect(await read(3)).toMatchObject({ kind: "refused" });
    expect(await read(openSnapshotsMax + 3)).toMatchObject({ kind: "scanned" });
  });

  it("is not taken if the backup was released before the store adopted its configuration", async () => {
    const { adopt, step, read } = createSnapshots();
    await step({ kind: "release", epoch: 2 })();
    adopt();
    expect(await read(2)).toMatchObject({ kind: "refused" });
  });
});
