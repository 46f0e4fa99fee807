import { services } from "@quorate/protos/calls";
import type { DeployResponseReceived } from "@quorate/protos/contract";
import { type Deployment, type MachineVersion, createDeploymentApi, decodeVersions } from "./deployment.ts";
import { describeValue, invalidArgument, requireBooleans, requireOptions, requireText } from "./input/validate.ts";
import type { CallOptions, Runner } from "./operations/runner.ts";

/** The options of a deployment. `timeoutMs` is 2 minutes by default, and the node allows at most an hour. */
export interface DeployOptions extends CallOptions {
  /** Loads and checks the code on one voter, but changes nothing. */
  readonly dryRun?: boolean | undefined;
  /** Does not check the code against the stored instances. */
  readonly skipCheck?: boolean | undefined;
  /** Accepts code that removes a state machine or lowers its version. The rest of the check still runs. */
  readonly force?: boolean | undefined;
}

/** The options of a rollback. */
export interface RollbackOptions extends DeployOptions {
  /** Removes all deployments, so that each node runs its `--machines` files again. */
  readonly toFiles?: boolean | undefined;
  /** Fails with `REVISION_MISMATCH` unless the hash of the selected deployment starts with these 12 or more digits. */
  readonly ifHash?: string | undefined;
}

/** A committed deployment or rollback, or the result of a dry run. */
export interface DeployResult {
  /** The SHA-256 hash of the selected bundle, in hexadecimal. Empty after a rollback to the files. */
  readonly hash: string;
  readonly machines: readonly MachineVersion[];
  /** The voters; empty in a dry run. Those that are not `active` keep trying to load a selected bundle. */
  readonly nodes: readonly {
    readonly node: string;
    readonly state: "active" | "loading" | "failed" | "unreachable";
    /** Why the node has failed. */
    readonly problem?: string;
  }[];
}

/** Also stores code in the cluster. That requires an administrator, and voters that run with `--allow-deploy`. */
export interface BundleDeployment extends Deployment {
  /**
   * Checks, stores and selects a bundle from `quorate machines bundle`, and waits up to 30 seconds for the reachable
   * voters to load it. It is safe to repeat.
   */
  deploy(bundle: Uint8Array, options?: DeployOptions): Promise<DeployResult>;
  /** Removes the selected deployment and selects the previous one. It is safe to repeat only with `ifHash`. */
  rollback(options?: RollbackOptions): Promise<DeployResult>;
}

const defaultTimeoutMs = 120_000;
const flagNames = { dryRun: true, skipCheck: true, force: true };

/** Creates `client.machines`. */
export function createBundleDeploymentApi(runner: Runner, isEmbedded: boolean): BundleDeployment {
  const { Deploy, Rollback } = services.Deployment;
  return {
    ...createDeploymentApi(runner, isEmbedded),
    async deploy(bundle, options = {}) {
      requireOptions(options, flagNames);
      if (!(bundle instanceof Uint8Array)) {
        throw invalidArgument(
          `bundle must be the bytes that \`quorate machines bundle\` writes, got ${describeValue(bundle)}`,
        );
      }
      const { flags, limits } = toFlagsAndLimits(options);
      return decodeResult(await runner.runUnary("machines.deploy", "write", Deploy, { ...flags, bundle }, limits));
    },
    async rollback(options = {}) {
      requireOptions(options, { ...flagNames, toFiles: true, ifHash: true });
      const { ifHash } = options;
      const { flags, limits } = toFlagsAndLimits(options);
      const request = { ...flags, ...(ifHash !== undefined && { ifHash: requireText("ifHash", ifHash) }) };
      return decodeResult(await runner.runUnary("machines.rollback", "write", Rollback, request, limits));
    },
  };
}

function toFlagsAndLimits(options: RollbackOptions) {
  const {
    dryRun = false,
    skipCheck = false,
    force = false,
    toFiles = false,
    timeoutMs = defaultTimeoutMs,
    signal,
  } = options;
  const flags = { dryRun, skipCheck, force, toFiles };
  requireBooleans(flags);
  return { flags, limits: { timeoutMs, signal } };
}

function decodeResult({ hash, machines, nodes }: DeployResponseReceived): DeployResult {
  return {
    hash,
    machines: decodeVersions(machines),
    nodes: nodes.map(({ node, state, problem }) => ({
      node,
      state: state as DeployResult["nodes"][number]["state"],
      ...(problem !== "" && { problem }),
    })),
  };
}
