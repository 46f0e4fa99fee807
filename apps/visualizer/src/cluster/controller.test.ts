import { describe, expect, it } from "vitest";
import { Controller, speeds } from "./controller.ts";
import { put } from "./view.test-support.ts";

async function openController(): Promise<Controller> {
  const controller = new Controller();
  await controller.open("");
  return controller;
}

describe("cluster page Controller", () => {
  it("stops playback when the pending operation has finished", async () => {
    const controller = await openController();
    const startMs = controller.view.value?.nowMs ?? 0;
    await controller.execute(put);
    controller.togglePlayback();
    let ticks = 0;
    while (controller.isRunning.value && ticks++ < 1000) await controller.tick(16);
    expect(controller.isRunning.value).toBe(false);
    const view = controller.view.value;
    expect(view?.operations[0]).toMatchObject({ state: "applied", answer: "blue" });
    const virtualMs = (view?.nowMs ?? 0) - startMs;
    expect((ticks * 16 * speeds.normal) / 1000).toBeGreaterThan(virtualMs - 2);
  });

  it("advances the displayed time steadily while idle, never lagging behind the simulation", async () => {
    const controller = await openController();
    const startMs = controller.view.value?.nowMs ?? 0;
    controller.togglePlayback();
    let last = controller.drawnMs.value;
    for (let tick = 0; tick < 200; tick++) {
      await controller.tick(16);
      expect(controller.drawnMs.value).toBeGreaterThanOrEqual(last - 1);
      expect(controller.drawnMs.value).toBeGreaterThanOrEqual(controller.view.value?.nowMs ?? 0);
      last = controller.drawnMs.value;
    }
    expect(last).toBeGreaterThan(startMs + (200 * 16 * speeds.normal) / 1000 - 5);
  });

  it("shows a message for a rejected command and clears it after the next valid one", async () => {
    const controller = await openController();
    expect(await controller.execute({ kind: "resume", node: "n1" })).toBe(false);
    expect(controller.message.value).toContain("n1 is not paused");
    expect(await controller.execute({ kind: "pause", node: "n1" })).toBe(true);
    expect(controller.message.value).toBe("");
  });

  it("creates a link that includes queued commands, even during playback", async () => {
    const controller = await openController();
    void controller.execute(put);
    const link = await controller.createLink();
    const other = new Controller();
    await other.open(link);
    expect(other.view.value?.step).toBeGreaterThan(0);
    expect(other.view.value).toEqual(controller.view.value);
    controller.togglePlayback();
    const before = controller.view.value;
    for (let count = 0; count < 500 && controller.view.value === before; count++) await controller.tick(16);
    expect(controller.isRunning.value).toBe(true);
    await other.open(await controller.createLink());
    expect(other.view.value).toEqual(controller.view.value);
  });

  it("restores the view from its own link, and starts a new cluster if the link is invalid", async () => {
    const controller = await openController();
    await controller.execute(put);
    await controller.advance({ kind: "quiet" });
    await controller.advance({ kind: "event" });
    const view = controller.view.value;
    const other = new Controller();
    await other.open(await controller.createLink());
    expect(other.view.value).toEqual(view);
    expect(other.message.value).toBe("");
    await other.open("nonsense!");
    expect(other.view.value?.step).toBe(0);
    expect(other.message.value).toMatch(/link is damaged/);
  });
});
