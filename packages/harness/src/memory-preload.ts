import { rmSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { threadId } from "node:worker_threads";

// Runs in every thread of a process that has the environment of `createMemoryProbe`.

const { searchParams } = new URL(import.meta.url);
process.constrainedMemory = () => Number(searchParams.get("limitBytes"));

const path = join(searchParams.get("directory") ?? "", `${process.pid}-${threadId}`);
// A node replaces its process to set V8's flags, and keeps its process ID.
rmSync(path, { force: true });
createServer((socket) => {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc()");
  socket.end(String(getHeapStatistics().used_heap_size));
})
  .listen(path)
  .unref();
