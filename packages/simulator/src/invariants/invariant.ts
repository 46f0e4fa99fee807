import type { Frame, ReplicaEvent } from "@quorate/replica";
import type { Configuration } from "@quorate/membership";
import type { Disk } from "../world/disk.ts";
import type { DurableStep, StoreView, ClusterObserver } from "./cluster-observer.ts";

/** The state of a key that was returned to a client. */
export interface ClientResult {
  readonly key: string;
  /** Undefined for an absent key. */
  readonly revision: string | undefined;
  readonly content: string | undefined;
  /** The newest revision that any client had observed when the operation began. */
  readonly since: string | undefined;
  /** Whether the operation itself wrote the returned content. */
  readonly isNew: boolean;
}

/** Follows one snapshot of a range. */
export interface SnapshotCheck {
  /** Called when its first entry has arrived, or it has failed. */
  readonly onTaken: () => void;
  /** Checks the revisions that it shows of the keys that it covers. */
  readonly check: (revisions: ReadonlyMap<string, string>, covers: (key: string) => boolean) => string | undefined;
}

/** A write that has waited for the pause of a list. */
export interface PausedWrite extends Omit<Extract<ReplicaEvent, { readonly kind: "write-paused" }>, "kind"> {
  readonly node: string;
  /** Whether the process itself was stopped meanwhile, so that its timers were late. */
  readonly hasStalled: boolean;
}

/** A property that must hold after every step. Each check returns a description of the violation, or undefined. */
export interface Invariant {
  /** The property, as a sentence. */
  readonly name: string;
  /** The protocol rules that guarantee the property. */
  readonly rule: string;
  /** Called after a batch has become durable and the observer has recorded it. */
  readonly onDurable?: (step: DurableStep, observer: ClusterObserver) => string | undefined;
  /**
   * Called when a process sends a frame, whether or not it arrives. `isOlder` means that the sender's disk was rolled
   * back.
   */
  readonly onSent?: (frame: Frame, observer: ClusterObserver, isOlder: boolean) => string | undefined;
  /** Called when a frame arrives at a process that runs on a store. */
  readonly onArrived?: (frame: Frame, store: StoreView, disk?: Disk) => void;
  /** Called when a membership change returns this configuration to an administrator. */
  readonly onReconfigured?: (configuration: Configuration, observer: ClusterObserver) => string | undefined;
  /** Called when a client asks for a snapshot of a range. */
  readonly onSnapshotCalled?: (observer: ClusterObserver) => SnapshotCheck;
  /** Called when a write continues after a pause. */
  readonly onWritePaused?: (write: PausedWrite) => string | undefined;
  /** Called when a client receives a result. */
  readonly onClientResult?: (result: ClientResult, observer: ClusterObserver) => string | undefined;
}
