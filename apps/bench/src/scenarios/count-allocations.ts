import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { getHeapStatistics, promiseHooks } from "node:v8";
import { isMainThread } from "node:worker_threads";

// Preloaded into the nodes of `stock/allocations`. Each SIGUSR2 writes the totals so far to a numbered file. Promises are
// counted only from the second on, because the hook makes V8 allocate more.

let [signals, promises] = [0, 0];

if (isMainThread) {
  process.on("SIGUSR2", () => {
    const totals = { bytes: getHeapStatistics().total_allocated_bytes, promises };
    writeFileSync(
      join(process.env["QUORATE_BENCH_COUNTS"] ?? "", `${process.pid}-${++signals}`),
      JSON.stringify(totals),
    );
    if (signals === 2) promiseHooks.onInit(() => void promises++);
  });
}
