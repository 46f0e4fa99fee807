import { type MachineCode, type MachineVersion, versionsOf } from "../../actors/transitions/machine-code.ts";
import type { BaseContext } from "../../base/context.ts";
import type { HostDiagnostics } from "../host.ts";
import type { DiskCheck, DiskFault } from "./disk-check.ts";

/** What only a node itself can know about its health. Members exchange it in surveys. */
export interface NodeCondition {
  readonly disk?: DiskFault | undefined;
  /** Why the process that runs the state machines cannot start. */
  readonly sandbox?: string | undefined;
  readonly machines: readonly MachineVersion[];
  /** Fingerprints are comparable only between nodes that compute them in the same way. */
  readonly fingerprintMethod: string;
}

/** The sources of a node's condition. */
export interface ConditionContext extends BaseContext {
  readonly version: string;
  readonly diskCheck: DiskCheck;
  readonly code: MachineCode;
  readonly host: Pick<HostDiagnostics, "unreached">;
}

/** Returns the condition of this node, without I/O. */
export function conditionOf({ diskCheck, code, version }: ConditionContext): NodeCondition {
  return {
    disk: diskCheck.fault,
    sandbox: code.failure(),
    machines: versionsOf(code.machines),
    fingerprintMethod: `${version} ${code.isReloadable ? "files" : "inline"}`,
  };
}
