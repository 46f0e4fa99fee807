const mebibyte = 1024 * 1024;
/** With more memory than this, the memory that the allocator retains is harmless. */
const ampleMemoryBytes = 4096 * mebibyte;

/**
 * Environment variables that tune glibc's allocator when memory is small. After the first large block is freed, glibc
 * serves such blocks from per-thread arenas that it rarely trims: a few hundred 900 KB values leave 230 MB unused. A
 * fixed threshold returns each large block to the kernel when it is freed. Other C libraries do that anyway, and ignore
 * these variables.
 */
export function allocatorSettings(memory: number, environment: NodeJS.ProcessEnv): Readonly<Record<string, string>> {
  const tunables = environment["GLIBC_TUNABLES"] ?? "";
  const isSetByUser = environment["MALLOC_MMAP_THRESHOLD_"] !== undefined || /malloc\.mmap_threshold/.test(tunables);
  if (memory >= ampleMemoryBytes || isSetByUser) return {};
  return {
    MALLOC_MMAP_THRESHOLD_: String(mebibyte / 8),
    // Otherwise the heap would grow and shrink every few small allocations.
    MALLOC_TRIM_THRESHOLD_: environment["MALLOC_TRIM_THRESHOLD_"] ?? String(4 * mebibyte),
  };
}
