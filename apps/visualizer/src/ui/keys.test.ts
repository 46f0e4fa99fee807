import { describe, expect, it } from "vitest";
import { type KeyPress, commandOf, keyOf, keyTable } from "./keys.ts";

function createKeyPress(key: string, held: Partial<KeyPress> = {}): KeyPress {
  return { key, shiftKey: false, altKey: false, ctrlKey: false, metaKey: false, ...held };
}

describe("keyboard shortcuts", () => {
  it("bind each key to only one command", () => {
    const keys = keyTable.flatMap((binding) => binding.keys);
    expect(keys).toEqual([...new Set(keys)]);
  });

  it("have a help text for every command, and a key for every help text", () => {
    const described = keyTable.filter(({ keys, description }) => keys.length > 0 && description.length > 0);
    expect(described.map(({ command }) => command)).toEqual([...new Set(keyTable.map(({ command }) => command))]);
  });

  it("distinguish a plain key from the same key with Shift or Alt", () => {
    expect(commandOf(createKeyPress("ArrowRight"))).toBe("step");
    expect(commandOf(createKeyPress("ArrowRight", { shiftKey: true }))).toBe("stepOver");
    expect(commandOf(createKeyPress("ArrowUp"))).toBeUndefined();
    expect(commandOf(createKeyPress("ArrowUp", { altKey: true }))).toBe("moveUp");
    expect(commandOf(createKeyPress("r"))).toBe("runGeneral");
    expect(commandOf(createKeyPress("R", { shiftKey: true }))).toBe("restart");
  });

  it("recognize the question mark with or without Shift", () => {
    expect(commandOf(createKeyPress("?", { shiftKey: true }))).toBe("help");
    expect(commandOf(createKeyPress("?"))).toBe("help");
  });

  it("ignore combinations with Ctrl or Meta", () => {
    expect(commandOf(createKeyPress("c", { ctrlKey: true }))).toBeUndefined();
    expect(commandOf(createKeyPress("r", { metaKey: true }))).toBeUndefined();
  });

  it("treat a letter typed with Caps Lock as lowercase", () => {
    expect(keyOf(createKeyPress("D"))).toBe("d");
  });
});
