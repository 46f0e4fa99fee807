import { loadFfi } from "../../base/c-library.ts";

/**
 * Returns a function that gives the allocator's free pages back to the kernel. By itself, glibc returns only those at the
 * end of its heap, so a flood of small calls would leave 15 MiB that no large value can use.
 */
export function loadPageRelease(): () => void {
  try {
    const definitions = { malloc_trim: { arguments: ["u64"], return: "i32" } } as const;
    const { functions } = loadFfi().dlopen(null, definitions);
    return () => void functions.malloc_trim(0n);
  } catch {
    // Other C libraries lack the function, and return free pages by themselves.
    return () => {};
  }
}
