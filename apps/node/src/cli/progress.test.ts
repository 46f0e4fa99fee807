import { describe, expect, it } from "vitest";
import type { Progress } from "@quorate/client";
import { createProgressLine, describeProgress } from "./progress.ts";

const createProgress = (phase: Progress["phase"], keysDone = 0): Progress => ({
  phase,
  keysDone,
  keysTotal: 10,
  bytesDone: keysDone * 1024 * 1024,
  epoch: 2,
});

function createSink(isTTY: boolean) {
  let text = "";
  return { isTTY, write: (chunk: string | Uint8Array) => void (text += String(chunk)), text: () => text };
}

describe("membership change progress", () => {
  it("is one line updated in place on a terminal", () => {
    const sink = createSink(true);
    const line = createProgressLine(sink, () => 0);
    line.show(createProgress("CATCH_UP", 1));
    line.show(createProgress("CATCH_UP", 2));
    line.finish();
    expect(sink.text().split("\r\u001b[K")).toHaveLength(3);
    expect(sink.text().match(/\n/g)).toHaveLength(1);
    expect(sink.text()).toContain("2 of about 10 keys, 2 MiB");
  });

  it("shows the rate and the time left if the node reports them", () => {
    const progress = { ...createProgress("CATCH_UP", 2), bytesPerSecond: 1_536, remainingMs: 90_400 };
    expect(describeProgress(progress)).toContain("2 MiB, 1.5 KiB/s, about 1m 30s left");
  });

  it("prints a line per phase, and at most one per second within a phase, if the output is not a terminal", () => {
    const sink = createSink(false);
    let nowMs = 0;
    const line = createProgressLine(sink, () => nowMs);
    line.show(createProgress("CATCH_UP", 1));
    nowMs = 999;
    line.show(createProgress("CATCH_UP", 2));
    nowMs = 1_000;
    line.show(createProgress("CATCH_UP", 3));
    line.show(createProgress("COMMITTING", 10));
    line.finish();
    expect(sink.text().trimEnd().split("\n")).toEqual([
      expect.stringContaining("1 of about 10"),
      expect.stringContaining("3 of about 10"),
      expect.stringContaining("COMMITTING"),
    ]);
    expect(sink.text()).not.toContain("\u001b");
  });
});
