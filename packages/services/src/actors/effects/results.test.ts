import { services } from "@quorate/protos/codecs";
import { describe, expect, it } from "vitest";
import { JobCluster } from "./effects.test-support.ts";

describe("the result of an effect", () => {
  it("is applied once even if every node receives it", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: { input: { to: "ann" } } });
    const effect = await jobs.claimOne("b");
    expect(effect).toMatchObject({ id: "1", name: "x", inputJson: '{"to":"ann"}', attempt: 1, usesOutput: true });
    const accepted = await Promise.all(["a", "b", "c", "a"].map((via) => jobs.complete(via, effect, "sent")));
    expect(accepted.filter(Boolean)).toHaveLength(1);
    expect(await jobs.complete("a", effect, "sent")).toBe(false);
    expect([await jobs.state("1"), await jobs.pendingEffects("1")]).toEqual([["sent"], []]);
  });

  it("removes the effect if no transition runs, or the transition changes nothing", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: { onDone: undefined }, y: { onDone: "ignore" }, z: { onDone: "meta", meta: 7 } });
    const { effects } = await jobs.poll("a");
    expect(effects.map(({ usesOutput }) => usesOutput)).toEqual([false, false, false]);
    for (const effect of effects) expect(await jobs.complete("a", effect, "unused")).toBe(true);
    expect([await jobs.state("1"), await jobs.pendingEffects("1"), await jobs.failureCauses()]).toEqual([
      ["z", 7],
      [],
      [],
    ]);
  });

  it("is not applied after the effect was cancelled, replaced or deleted with its instance", async () => {
    const jobs = await JobCluster.start();
    for (const id of ["1", "2", "3"]) await jobs.startEffects(id, { x: {} });
    const { effects } = await jobs.poll("a");
    await Promise.all([
      jobs.startEffects("1", { x: null }),
      jobs.startEffects("2", { x: { ifPending: "replace" } }),
      jobs.remove("3"),
    ]);
    expect(effects).toHaveLength(3);
    for (const effect of effects) {
      expect([await jobs.complete("b", effect, "late"), await jobs.fail("b", effect)]).toEqual([false, false]);
      expect(await jobs.state(effect.id)).toEqual([]);
    }
    expect(await jobs.pendingEffects("2")).toMatchObject([{ attempt: 0 }]);
  });

  it("is processed after a due alarm, which may cancel the effect", async () => {
    const jobs = await JobCluster.start();
    for (const name of ["a", "b", "c"]) jobs.nodes.node(name).alarms.stop();
    await jobs.startEffects("1", { x: {} }, "a", {
      stop: { afterMs: 1_000, transition: "start", input: { effects: { x: null } } },
    });
    const effect = await jobs.claimOne();
    await jobs.sleep(1_500);
    expect(await jobs.complete("a", effect, "late")).toBe(false);
    expect(await jobs.state("1")).toEqual([]);
  });

  it("becomes a failure if its transition rejects it", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: { onDone: "refuse" }, y: { onDone: "start" } });
    for (const effect of (await jobs.poll("a")).effects) expect(await jobs.complete("a", effect, 5)).toBe(true);
    expect(await jobs.failureCauses()).toMatchObject([
      { reason: "REJECTED_BY_TRANSITION", code: "NO" },
      { reason: "INVALID_ARGUMENT" },
    ]);
    expect(await jobs.pendingEffects("1")).toEqual([]);
  });

  it("waits while its instance is full, and is applied when there is space", async () => {
    const jobs = await JobCluster.start();
    const others = Object.fromEntries(Array.from({ length: 99 }, (_, index) => [`o${index}`, { type: "other" }]));
    await jobs.startEffects("1", { x: { onDone: "start" }, ...others });
    const [effect, output] = [await jobs.claimOne(), { effects: { p: { type: "next" }, q: { type: "next" } } }];
    expect(await jobs.complete("a", effect, output)).toBe(true);
    expect((await jobs.poll("a", { types: ["mail", "next"] })).effects).toEqual([]);
    await jobs.sleep(20_000);
    await jobs.startEffects("1", { o1: null });
    await jobs.nodes.cluster.waitUntil(async () => (await jobs.pendingEffects("1")).some(({ name }) => name === "p"));
    expect(await jobs.pendingEffects("1")).toHaveLength(100);
  });

  it("becomes a failure and skips onError if its output cannot be stored, unless no transition uses the output", async () => {
    const jobs = await JobCluster.start();
    const outputs = [`"${"x".repeat(128 * 1024)}"`, "NaN", "9007199254740993", '{"a":1,"a":2}'];
    for (const [index, outputJson] of [...outputs, "NaN"].entries()) {
      await jobs.startEffects(`${index}`, { x: index < outputs.length ? {} : { onDone: "meta", meta: 1 } });
      const { id, effectId } = await jobs.claimOne();
      const request = { machine: "job", id, effectId, outputJson };
      expect(await jobs.nodes.call("a", services.Effect.Complete, request)).toMatchObject({ accepted: true });
      expect([await jobs.pendingEffects(id), await jobs.state(id)]).toEqual([
        [],
        index < outputs.length ? [] : ["x", 1],
      ]);
    }
    expect(await jobs.failureCauses()).toMatchObject(outputs.map(() => ({ code: "INVALID_OUTPUT" })));
  });

  it("does not reach onError if a worker reports that it cannot send its output", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: {} });
    const effect = await jobs.claimOne();
    await expect(jobs.fail("a", effect, { dataJson: "{" })).rejects.toThrow("the data is not valid JSON");
    await jobs.fail("a", effect, { code: "INVALID_OUTPUT", permanent: true });
    expect([await jobs.state("1"), await jobs.failureCauses()]).toMatchObject([[], [{ code: "INVALID_OUTPUT" }]]);
  });

  it("becomes a failure before its attempt times out, if its full instance cannot store it", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: { onDone: "start" }, other: { type: "other", input: "i".repeat(200_000) } });
    const [effect, output] = [await jobs.claimOne(), { effects: { p: { type: "next", input: "o".repeat(100_000) } } }];
    await expect(jobs.complete("a", effect, output)).rejects.toMatchObject({ reason: "OVERLOADED" });
    await jobs.sleep(28_000);
    expect(await jobs.complete("a", effect, output)).toBe(true);
    expect([await jobs.pendingEffects("1"), await jobs.failureCauses()]).toMatchObject([
      [{ name: "other" }],
      [{ reason: "OVERLOADED" }],
    ]);
  });
});

describe("a failed effect attempt", () => {
  it("is retried with a growing delay and the same id, until onError runs", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: { retry: { attempts: 4, delayMs: 2_000, maxDelayMs: 5_000 } } });
    const first = await jobs.claimOne();
    let effect = first;
    for (const delayMs of [2_000, 4_000, 5_000]) {
      const failedAt = jobs.now();
      expect([await jobs.fail("a", effect), await jobs.fail("b", effect)]).toEqual([true, false]);
      effect = await jobs.claimOne();
      expect(jobs.now() - failedAt).toBeGreaterThanOrEqual(0.75 * delayMs - 50);
      expect(jobs.now() - failedAt).toBeLessThan(delayMs + 600);
    }
    expect(effect).toMatchObject({ effectId: first.effectId, attempt: 4 });
    await jobs.fail("a", effect, { code: "E", dataJson: "[1]" });
    expect(await jobs.state("1")).toEqual([{ message: "it broke", code: "E", data: [1], attempts: 4 }]);
    expect(await jobs.failureCauses()).toEqual([]);
  });

  it("cannot end a later attempt, but its late output is accepted", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: { timeoutMs: 3_000 } });
    const [first, second] = [await jobs.claimOne(), await jobs.claimOne()];
    expect(await jobs.fail("a", first, { permanent: true })).toBe(false);
    expect([await jobs.complete("a", first, 1), await jobs.complete("a", second, 2)]).toEqual([true, false]);
    expect(await jobs.state("1")).toEqual([1]);
  });

  it("is not retried if the error is permanent, and is listed as a failure if there is no onError", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: { onError: undefined } });
    await jobs.fail("a", await jobs.claimOne(), { permanent: true, code: "BAD" });
    expect(await jobs.failureCauses()).toEqual([{ reason: "EFFECT_FAILED", message: "it broke", code: "BAD" }]);
    expect(jobs.nodes.node("a").workCounters).toMatchObject({ effects: { failed: 1 } });
  });

  it("times out without any poll, also when the node that made the claim is down", async () => {
    const jobs = await JobCluster.start();
    const once = { timeoutMs: 4_000, retry: { attempts: 1 } };
    await jobs.startEffects("1", { x: once, y: { ...once, onError: undefined } }, "c");
    await jobs.poll("c");
    const claimedAt = jobs.now();
    await jobs.nodes.cluster.stop("c");
    const endedAt = await jobs.nodes.cluster.waitUntil(async () => (await jobs.pendingEffects("1")).length === 0);
    expect(endedAt - claimedAt).toBeGreaterThan(3_900);
    expect(await jobs.state("1")).toMatchObject([{ code: "EFFECT_TIMEOUT", attempts: 1 }]);
    expect(await jobs.failureCauses()).toMatchObject([{ reason: "EFFECT_TIMEOUT" }]);
    await jobs.nodes.cluster.waitUntil(() => jobs.nodes.node("b").workCounters.countEffects() === 0);
  });

  it("times out when the clocks jump past its deadline", async () => {
    const jobs = await JobCluster.start();
    await jobs.startEffects("1", { x: { timeoutMs: 3_600_000 } });
    await jobs.claimOne();
    for (const name of ["a", "b", "c"]) jobs.nodes.cluster.host(name).wallErrorMs = 3_600_000;
    expect(await jobs.claimOne()).toMatchObject({ attempt: 2 });
  });
});
