import { describe, expect, it } from "vitest";
import { type DraftStore, saveDraft, loadDraft } from "./draft.ts";

const base = { engine: "const a = 1;", machine: "const b = 2;" };

function fakeStorage(kept: Map<string, string> = new Map()): DraftStore {
  return {
    getItem: (name) => kept.get(name) ?? null,
    setItem: (name, text) => void kept.set(name, text),
    removeItem: (name) => void kept.delete(name),
  };
}

describe("editor draft storage", () => {
  it("saves a draft that differs from the running source, and removes it once they are equal", () => {
    const store = fakeStorage();
    const texts = { ...base, engine: "const const" };
    saveDraft({ base, texts }, store);
    expect(loadDraft(store)).toEqual({ base, texts });
    saveDraft({ base: texts, texts }, store);
    expect(loadDraft(store)).toBeUndefined();
  });

  it("removes the previous draft when the new one is too long to save", () => {
    const store = fakeStorage();
    saveDraft({ base, texts: { ...base, engine: "const const" } }, store);
    saveDraft({ base, texts: { ...base, engine: "x".repeat(100_001) } }, store);
    expect(loadDraft(store)).toBeUndefined();
  });

  it("loads no draft if the stored value is malformed or storage access throws", () => {
    expect(loadDraft(fakeStorage(new Map([["quorate-draft", "[1"]])))).toBeUndefined();
    expect(loadDraft(fakeStorage(new Map([["quorate-draft", '{"base":{},"texts":3}']])))).toBeUndefined();
    const throwForbidden = (): never => {
      throw new Error("forbidden");
    };
    const store = { getItem: throwForbidden, setItem: throwForbidden, removeItem: throwForbidden };
    saveDraft({ base, texts: { ...base, engine: "" } }, store);
    expect(loadDraft(store)).toBeUndefined();
  });
});
