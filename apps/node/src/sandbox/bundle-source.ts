import { messageOf } from "@quorate/primitives";
import type { MachineSource } from "@quorate/services/internal";
import { decodeBundle } from "./bundle-format.ts";
import { MachineFiles } from "./machine-files.ts";
import type { RunnerOptions } from "./runner.ts";

/** Returns a source that runs a deployed bundle in the sandbox, without writing it to disk. */
export function createBundleSource(
  bundle: Uint8Array,
  hash: string,
  options: Pick<RunnerOptions, "operationMs" | "log" | "failureLog">,
): MachineSource {
  let files: MachineFiles | undefined;
  return {
    async load(signal) {
      files ??= new MachineFiles({ ...options, ...decodeBundle(bundle) }, hash);
      return await files.load(signal).catch((cause: unknown) => {
        throw new Error(messageOf(cause).replace(/^--machines:? /, ""), { cause });
      });
    },
    release: (machines, isUnused) => files?.release(machines, isUnused),
  };
}
