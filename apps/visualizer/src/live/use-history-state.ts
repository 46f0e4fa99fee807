import { useState } from "preact/hooks";

/** State that belongs to the current entry of the browser's history, so that Back and a reload restore it. */
export function useHistoryState<Value>(name: string, initial: Value): readonly [Value, (value: Value) => void] {
  const [, setWrites] = useState(0);
  const read = (): Value => (history.state as Record<string, Value> | null)?.[name] ?? initial;
  const write = (value: Value): void => {
    // Browsers limit how often the history may change.
    if (JSON.stringify(value) === JSON.stringify(read())) return;
    history.replaceState({ ...history.state, [name]: value }, "");
    setWrites((count) => count + 1);
  };
  return [read(), write];
}
