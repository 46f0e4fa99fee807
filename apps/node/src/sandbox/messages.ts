import type { AlarmChanges, SentMessage, TransitionRun } from "@quorate/machine";
import type { Done, Job, MachineFacts } from "@quorate/services/runner";
import type { CodeImage } from "./code-image.ts";

/** How long a file may take to load, top-level awaits included. */
export const loadMs = 10_000;

export interface LoadRequest {
  readonly files: readonly string[];
  readonly timeoutMs: number;
  /** The code to run. If it is empty, the process builds the image from the files and returns it. */
  readonly sources: CodeImage;
}

/** Modules that one process has loaded late. The node passes them on, so that all processes run the same code. */
interface Extension {
  readonly kind: "extend";
  readonly addition: Partial<CodeImage>;
}

/** A message to the machine process. */
export type Request =
  ({ readonly kind: "load" } & LoadRequest) | Extension | { readonly kind: "work"; readonly jobs: readonly Job[] };

/** A message from the machine process. Jobs complete in order. */
export type Response =
  | { readonly kind: "loaded"; readonly machines: readonly MachineFacts[]; readonly sources: CodeImage }
  /** A path that the load is about to access. It is sent immediately, because the load may never finish. */
  | { readonly kind: "dependency"; readonly path: string; readonly stamp: string }
  | Extension
  | { readonly kind: "refused"; readonly message: string }
  /** `lastMs` is how long the last of the jobs took. A slow job is always the last. */
  | { readonly kind: "done"; readonly done: readonly PackedDone[]; readonly lastMs: number }
  | { readonly kind: "warning"; readonly message: string }
  /** An uncaught error in machine code after its transition returned. */
  | { readonly kind: "stray"; readonly error: string };

/**
 * The compact form of a result. Field names would be most of the message, and parsing them most of a transition's cost.
 */
export type PackedDone = (Done & { kind: "checked" }) | readonly PackedRun[];

/** The new state, or 0 if unchanged, and the output. Less common results are sent in full. */
type PackedRun = readonly [state: string | 0, output: string, alarms?: AlarmChanges] | TransitionRun;

export function packResult(done: Done): PackedDone {
  if (done.kind === "checked") return done;
  return done.results.map((run) => {
    if (run.kind === "rejected") return run;
    // JSON would omit the version of a message, which is not enumerable.
    if (run.send !== undefined) return { ...run, send: run.send.map(withEnumerableVersion) };
    if (run.effects !== undefined || run.invalid !== undefined || run.isDeleted === true) return run;
    const { state = 0, output, alarms } = run;
    return alarms === undefined ? [state, output] : [state, output, alarms];
  });
}

function withEnumerableVersion(message: SentMessage): SentMessage {
  return message.version === undefined ? message : { ...message, version: message.version };
}

export function unpackResult(done: PackedDone): Done {
  return "kind" in done ? done : { kind: "ran", results: done.map(unpackRun) };
}

function unpackRun(run: PackedRun): TransitionRun {
  if ("kind" in run) return run;
  const [state, output, alarms] = run;
  const applied = { kind: "applied", state: state === 0 ? undefined : state, output } as const;
  return alarms === undefined ? applied : { ...applied, alarms };
}
