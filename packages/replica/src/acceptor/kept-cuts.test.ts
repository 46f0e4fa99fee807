import { type ConfigurationId, type Member, type NodeId, type Stable, formed, withCut } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { AnswerBody } from "../api/frame.ts";
import type { StoreSnapshot } from "../api/ports.ts";
import { reservedEnd } from "../content/keys.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { type CutQuestion, KeptCuts, keptMax } from "./kept-cuts.ts";

const self: Member = { node: "a" as NodeId, store: "a" as StoreId, address: "a" };

/** Creates a store that adopts successive backup configurations, starting at epoch 2. Data rounds may begin in each. */
function keptCuts() {
  const clock = createManualClock();
  let adopted: Stable = formed(self, "c1" as ConfigurationId);
  const asked: { readonly after: string | undefined; readonly entriesMax: number }[] = [];
  const list: StoreSnapshot["list"] = async (after, entriesMax) => {
    asked.push({ after, entriesMax });
    return { entries: [], last: true };
  };
  const cuts = new KeptCuts({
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
    adopted = withCut(adopted, [self.store], `c${adopted.epoch + 1}` as ConfigurationId);
    cuts.keep(self.store, adopted, 0);
  };
  /** Processes a request. The returned function produces its response. */
  const step = (body: CutQuestion) => {
    const vote = cuts.vote(body);
    return () =>
      new Promise<AnswerBody>((resolve) => {
        if (typeof vote === "function") vote(resolve);
      });
  };
  const read = (epoch: number) =>
    step({ kind: "cut", epoch, after: undefined, end: undefined, entriesMax: 1, sum: undefined })();
  return { clock, adopt, step, read, asked };
}

describe("a store's backup snapshot (R25)", () => {
  it("is reported for the requested epoch, even if a later one was adopted in the same batch", async () => {
    const { adopt, step } = keptCuts();
    adopt();
    const [answered, overtaken] = [step({ kind: "meet" }), step({ kind: "meet" })];
    expect(await answered()).toEqual({ kind: "met", mayBegin: true, isKept: true });
    adopt();
    expect(await overtaken()).toEqual({ kind: "met", mayBegin: false, isKept: true });
  });

  it("is read with a limit of at least one entry, and without the reserved keys", async () => {
    const { adopt, step, asked } = keptCuts();
    adopt();
    await step({ kind: "cut", epoch: 2, after: "", end: undefined, entriesMax: 0, sum: undefined })();
    expect(asked).toEqual([{ after: reservedEnd, entriesMax: 1 }]);
  });

  it("is never evicted for a later snapshot, and expires if it is not read", async () => {
    const { clock, adopt, read } = keptCuts();
    for (let cuts = 0; cuts <= keptMax; cuts++) adopt();
    expect(await read(keptMax + 2)).toMatchObject({ kind: "refused" });
    await clock.advance(100_000);
    expect(await read(2)).toMatchObject({ kind: "scanned" });
    await clock.advance(100_000);
    adopt();
    expect(await read(2)).toMatchObject({ kind: "scanned" });
    expect(await read(3)).toMatchObject({ kind: "refused" });
    expect(await read(keptMax + 3)).toMatchObject({ kind: "scanned" });
  });

  it("is not taken if the backup was released before the store adopted its configuration", async () => {
    const { adopt, step, read } = keptCuts();
    await step({ kind: "release", epoch: 2 })();
    adopt();
    expect(await read(2)).toMatchObject({ kind: "refused" });
  });
});
