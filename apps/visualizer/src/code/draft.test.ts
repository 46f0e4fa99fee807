import { describe, expect, it } from "vitest";
import { type DraftStore, keepDraft, keptDraft } from "./draft.ts";

const base = { engine: "const a = 1;", machine: "const b = 2;" };

function storeOf(kept: Map<string, string> = new Map()): DraftStore {
  return {
    getItem: (name) => kept.get(name) ?? null,
    setItem: (name, text) => void kept.set(name, text),
    removeItem: (name) => void kept.delete(name),
  };
}

describe("editor draft storage", () => {
  it("saves a draft that differs from the running source, and removes it once they are equal", () => {
    const store = storeOf();
    const texts = { ...base, engine: "const const" };
    keepDraft({ base, texts }, store);
    expect(keptDraft(store)).toEqual({ base, texts });
    keepDraft({ base: texts, texts }, store);
    expect(keptDraft(store)).toBeUndefined();
  });

  it("removes the previous draft when the new one is too long to save", () => {
    const store = storeOf();
    keepDraft({ base, texts: { ...base, engine: "const const" } }, store);
    keepDraft({ base, texts: { ...base, engine: "x".repeat(100_001) } }, store);
    expect(keptDraft(store)).toBeUndefined();
  });

  it("loads no draft if the stored value is malformed or storage access throws", () => {
    expect(keptDraft(storeOf(new Map([["quorate-draft", "[1"]])))).toBeUndefined();
    expect(keptDraft(storeOf(new Map([["quorate-draft", '{"base":{},"texts":3}']])))).toBeUndefined();
    const forbidden = (): never => {
      throw new Error("forbidden");
    };
    const store = { getItem: forbidden, setItem: forbidden, removeItem: forbidden };
    keepDraft({ base, texts: { ...base, engine: "" } }, store);
    expect(keptDraft(store)).toBeUndefined();
  });
});
