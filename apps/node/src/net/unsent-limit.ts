import type { Socket } from "node:net";
import { loadFfi } from "../base/c-library.ts";

/** `IPPROTO_TCP` and `TCP_NOTSENT_LOWAT` on Linux. */
const [level, option] = [6, 25];

/**
 * Returns a function that limits what the kernel queues for a socket besides the data in flight. By default that is up
 * to 4 MiB for each client that does not read, which cgroup v2 charges to the node (R85). Linux only.
 */
export function limitUnsent(bytes: number): (socket: Socket) => void {
  const definitions = { setsockopt: { arguments: ["i32", "i32", "i32", "buffer", "u32"], return: "i32" } } as const;
  const { functions } = loadFfi().dlopen(null, definitions);
  const value = Int32Array.of(bytes);
  return (socket) => {
    // Node.js exposes neither the option nor the descriptor. A socket that has closed has none.
    const { _handle: handle } = socket as { readonly _handle?: { readonly fd: number } | null };
    if (handle) functions.setsockopt(handle.fd, level, option, value, value.byteLength);
  };
}
