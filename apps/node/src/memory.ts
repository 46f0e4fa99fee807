// The memory settings that quorate-etcd shares. It loads this before it re-executes itself, so keep the imports small.

export { usableHeapBytes } from "./base/heap-limit.ts";
export { ampleMemoryBytes } from "@quorate/services/plan";
export { limitWorkerMemory, processMemoryBytes } from "./base/memory-limit.ts";
export { countReceived, discardInput } from "./base/received-bytes.ts";
export { type HeapProfile, checkHeapSettings, configureHeap } from "./start/memory/heap.ts";
export { collectUnusedBuffers, shrinkWhenIdle } from "./start/memory/unused.ts";
