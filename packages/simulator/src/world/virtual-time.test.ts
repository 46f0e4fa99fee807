import { describe, expect, it } from "vitest";
import { Owner, VirtualTime } from "./virtual-time.ts";

async function runUntil(time: VirtualTime, untilMs: number = 1_000): Promise<void> {
  await time.run(() => false, untilMs);
}

describe("VirtualTime", () => {
  it("runs timers by due time, and timers with equal due times in the order they were set", async () => {
    const time = new VirtualTime();
    const seen: string[] = [];
    const recordAfter = (delayMs: number, name: string) =>
      time.after(delayMs, () => seen.push(`${name}@${time.nowMs}`));
    recordAfter(5, "a");
    recordAfter(1.5, "b");
    recordAfter(5, "c");
    for (const delayMs of [9, 7, 8, 6]) recordAfter(delayMs, "d");
    await runUntil(time);
    expect(seen).toEqual(["b@2", "a@5", "c@5", "d@6", "d@7", "d@8", "d@9"]);
  });

  it("does not run a cancelled timer, even if it is cancelled at its due time", async () => {
    const time = new VirtualTime();
    const seen: string[] = [];
    time.after(1, () => cancel());
    const cancel = time.after(1, () => seen.push("cancelled"));
    time.after(2, () => seen.push("other"));
    await runUntil(time);
    expect(seen).toEqual(["other"]);
  });

  it("runs promise reactions before a process's next event, and deferred tasks after all due events", async () => {
    const time = new VirtualTime();
    const owner = new Owner("n1");
    const seen: string[] = [];
    const runPromiseChain = async (name: string) => {
      for (let step = 0; step < 8; step++) await Promise.resolve();
      seen.push(name);
    };
    time.after(1, () => void runPromiseChain("reaction of the first"), owner);
    time.after(1, () => seen.push("second"), owner);
    time.after(1, () => time.defer(() => seen.push("deferred"), owner), owner);
    await runUntil(time);
    expect(seen).toEqual(["reaction of the first", "second", "deferred"]);
  });

  it("does not run timers or deferred tasks of a dead process", async () => {
    const time = new VirtualTime();
    const owner = new Owner("n1");
    const seen: string[] = [];
    time.after(1, () => (owner.alive = false));
    time.after(2, () => seen.push("timer"), owner);
    time.defer(() => (owner.alive = true));
    await time.run(() => time.nowMs === 1, 1_000);
    time.defer(() => seen.push("deferred"), owner);
    await runUntil(time);
    expect(seen).toEqual([]);
  });

  it("queues the events of a paused process until it resumes", async () => {
    const time = new VirtualTime();
    const owner = new Owner("n1");
    const seen: string[] = [];
    owner.paused = true;
    for (const name of ["a", "b"]) time.after(1, () => seen.push(`${name}@${time.nowMs}`), owner);
    time.after(50, () => time.resume(owner));
    await runUntil(time);
    expect(seen).toEqual(["a@50", "b@50"]);
  });

  it("gives each process a clock with its own offset", () => {
    const time = new VirtualTime();
    expect(time.clockFor(new Owner("n1"), 700).now() - time.clockFor(new Owner("n2"), 300).now()).toBe(400);
  });

  it("runs the remaining due events when run is called again after stopping early", async () => {
    const time = new VirtualTime();
    const owner = new Owner("n1");
    const seen: string[] = [];
    for (const name of ["a", "b", "c"]) time.after(1, () => seen.push(name), owner);
    expect(await time.run(() => seen.length === 1, 1_000)).toBe(true);
    await runUntil(time);
    expect(seen).toEqual(["a", "b", "c"]);
  });

  it("run() resolves with false if no event remains, or none is due before the time limit", async () => {
    const time = new VirtualTime();
    time.after(10, () => {});
    expect(await time.run(() => false, 5)).toBe(false);
    expect(time.nowMs).toBe(0);
    expect(await time.run(() => time.nowMs === 10, 50)).toBe(true);
    expect(await time.run(() => false, 50)).toBe(false);
  });

  it("next() runs one event at a time in the same order as run(), and nextAtMs reports the next due time", async () => {
    const scheduleEvents = (time: VirtualTime, seen: string[]) => {
      const [one, other] = [new Owner("n1"), new Owner("n2")];
      const record = (name: string) => () => void seen.push(`${name}@${time.nowMs}`);
      time.after(
        3,
        () => {
          record("a")();
          time.defer(record("deferred"), one);
          time.after(0, record("at once"), one);
        },
        one,
      );
      time.after(3, record("b"), other);
      time.after(3, record("c"), one);
      time.after(9, record("cancelled"))();
      time.after(20, record("d"), other);
    };
    const whole: string[] = [];
    const running = new VirtualTime();
    scheduleEvents(running, whole);
    await runUntil(running);

    const seen: string[] = [];
    const time = new VirtualTime();
    scheduleEvents(time, seen);
    const lengths: number[] = [];
    const due: (number | undefined)[] = [];
    for (;;) {
      due.push(time.nextAtMs);
      if (!(await time.next(1_000))) break;
      lengths.push(seen.length);
    }
    expect(seen).toEqual(whole);
    expect(lengths).toEqual([1, 2, 3, 4, 5, 6]);
    expect(due).toEqual([3, 3, 3, 3, 3, 20, undefined]);
  });

  it("next() skips events of dead and paused processes, and does not run events due after the time limit", async () => {
    const time = new VirtualTime();
    const [dead, paused] = [new Owner("n1"), new Owner("n2")];
    const seen: string[] = [];
    time.after(1, () => seen.push("dead"), dead);
    time.after(2, () => seen.push("paused"), paused);
    time.after(3, () => seen.push("free"));
    time.after(50, () => seen.push("late"));
    dead.alive = false;
    paused.paused = true;
    expect(await time.next(10)).toBe(true);
    expect(await time.next(10)).toBe(false);
    expect(seen).toEqual(["free"]);
    time.resume(paused);
    expect(await time.next(10)).toBe(true);
    expect(seen).toEqual(["free", "paused"]);
    expect(time.nowMs).toBe(3);
  });

  it("next() resolves with true after skipping only a dead process's events, and with false if nothing was due", async () => {
    const time = new VirtualTime();
    const dead = new Owner("n1");
    time.after(5, () => undefined, dead);
    dead.alive = false;
    time.after(9, () => undefined)();
    expect(await time.next(10)).toBe(true);
    expect([time.nowMs, time.events]).toEqual([5, 0]);
    expect(await time.next(10)).toBe(false);
    expect(time.nowMs).toBe(5);
  });

  it("sleep resolves after the given delay", async () => {
    const time = new VirtualTime();
    let wokeAtMs: number | undefined;
    void time.sleep(7).then(() => (wokeAtMs = time.nowMs));
    await runUntil(time);
    expect(wokeAtMs).toBe(7);
  });
});
