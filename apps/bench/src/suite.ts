import type { Measurement } from "./samples/sample.ts";
import type { System } from "./systems.ts";

/** One workload with fixed parameters. */
export interface Cell {
  /** Such as `put/256/128B`; names it on the command line and in the results. */
  readonly id: string;
  readonly title: string;
  /** Names the code path that {@link Timing.jitWarmUpCalls} warms up. The cells that name the same share the calls. */
  readonly hotPath?: string;
  /** Makes those calls in place of a cell that is too slow for them. */
  readonly warmUpCell?: Cell;
}

/** How often and how long the cells of a suite run. */
export interface Timing {
  /** Each repetition starts new clusters. */
  readonly repetitions: number;
  /** The number of measurements of each cell on each cluster. */
  readonly slices: number;
  /** The load on a new cluster before its first measurement, divided among the cells. */
  readonly jitWarmUpMs: number;
  /** The calls that follow it on each {@link Cell.hotPath}. V8 optimizes by count, however long that takes. */
  readonly jitWarmUpCalls?: number;
  readonly warmUpMs: number;
  readonly measureMs: number;
}

/** The parameters of one measurement. */
export interface Run extends Pick<Timing, "warmUpMs" | "measureMs"> {
  /** The number of the measurement, or 0 during the JIT warm-up. */
  readonly seed: number;
  /** Raises the concurrency of a cell that has fewer callers. */
  readonly callersMin?: number;
}

/** Registers a step of a deployment's shutdown. The steps run in reverse order, also if it fails to start. */
export type OnClose = (step: () => unknown) => void;

/** Prints a progress message. */
export type Log = (line: string) => void;

/** The system to start, and the runner's services. */
export interface DeployContext {
  readonly system: System;
  readonly variant: string | undefined;
  readonly onClose: OnClose;
  readonly log: Log;
}

/** A running cluster with its clients. */
export interface Deployment<Workload extends Cell = Cell> {
  measure(cell: Workload, run: Run): Promise<Measurement>;
}

/** Cells that share a cluster. */
export interface Suite<Workload extends Cell = Cell> {
  /** In the order of measurement. */
  readonly cells: readonly Workload[];
  readonly supports: readonly System["kind"][];
  /** Systems of those kinds that it does not support, by name. */
  readonly except?: readonly string[];
  /** Configurations that are compared with each other. Each runs on its own cluster of each system. */
  readonly variants?: readonly string[];
  /** Whether all repetitions use the same clusters, because these take long to prepare. */
  readonly reusesClusters?: boolean;
  /** Overrides the defaults of the run. `--repetitions` takes precedence. */
  timing?(defaults: Timing, isQuick: boolean): Partial<Timing>;
  deploy(context: DeployContext): Promise<Deployment<Workload>>;
}
