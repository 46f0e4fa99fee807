import { describe, expect, it } from "vitest";
import { type KeyPress, commandOf, keyOf, keyTable } from "./keys.ts";
import { labels } from "./labels.ts";

function press(key: string, held: Partial<KeyPress> = {}): KeyPress {
  return { key, shiftKey: false, altKey: false, ctrlKey: false, metaKey: false, ...held };
}

describe("keyboard shortcuts", () => {
  it("bind each key to only one command", () => {
    const keys = keyTable.flatMap((binding) => binding.keys);
    expect(keys).toEqual([...new Set(keys)]);
  });

  it("have a help text for every command, and a key for every help text", () => {
    expect(keyTable.map(({ command }) => command).toSorted()).toEqual(Object.keys(labels.keys).toSorted());
  });

  it("distinguish a plain key from the same key with Shift or Alt", () => {
    expect(commandOf(press("ArrowRight"))).toBe("step");
    expect(commandOf(press("ArrowRight", { shiftKey: true }))).toBe("stepOver");
    expect(commandOf(press("ArrowUp"))).toBeUndefined();
    expect(commandOf(press("ArrowUp", { altKey: true }))).toBe("moveUp");
    expect(commandOf(press("r"))).toBe("runGeneral");
    expect(commandOf(press("R", { shiftKey: true }))).toBe("restart");
  });

  it("recognize the question mark with or without Shift", () => {
    expect(commandOf(press("?", { shiftKey: true }))).toBe("help");
    expect(commandOf(press("?"))).toBe("help");
  });

  it("ignore combinations with Ctrl or Meta", () => {
    expect(commandOf(press("c", { ctrlKey: true }))).toBeUndefined();
    expect(commandOf(press("r", { metaKey: true }))).toBeUndefined();
  });

  it("treat a letter typed with Caps Lock as lowercase", () => {
    expect(keyOf(press("D"))).toBe("d");
  });
});
