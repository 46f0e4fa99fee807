import type { AlarmChanges, TransitionRun } from "@quorate/machine";
import type { SourceTexts } from "@quorate/services/transitions/fingerprint";
import type { Done, Job, MachineFacts } from "@quorate/services/transitions/job";

/** To the process that runs machines. */
export type Request =
  | {
      readonly kind: "load";
      readonly files: readonly string[];
      readonly timeoutMs: number;
      /** Stands for what is in those files now. */
      readonly sources: SourceTexts;
    }
  | { readonly kind: "work"; readonly jobs: readonly Job[] };

/** From it. Jobs are answered in order. */
export type Response =
  | { readonly kind: "loaded"; readonly machines: readonly MachineFacts[]; readonly sources: SourceTexts }
  | { readonly kind: "refused"; readonly message: string }
  | { readonly kind: "done"; readonly done: readonly PackedDone[] }
  /** Something that a machine left behind failed, after its transition. */
  | { readonly kind: "stray"; readonly error: string };

/** An answer as it passes: the names of fields would be most of it, and reading them most of what a transition costs. */
export type PackedDone = (Done & { kind: "checked" }) | readonly PackedRun[];

/** A new state, or 0 for the one before, and an output. */
type PackedRun =
  | readonly [state: string | 0, output: string, alarms?: AlarmChanges]
  | (TransitionRun & { kind: "rejected" });

export function packed(done: Done): PackedDone {
  if (done.kind === "checked") return done;
  return done.results.map((run) => {
    if (run.kind === "rejected") return run;
    const { state = 0, output, alarms } = run;
    return alarms === undefined ? [state, output] : [state, output, alarms];
  });
}

export function unpacked(done: PackedDone): Done {
  return "kind" in done ? done : { kind: "ran", results: done.map(unpackedRun) };
}

function unpackedRun(run: PackedRun): TransitionRun {
  if ("kind" in run) return run;
  const [state, output, alarms] = run;
  const applied = { kind: "applied", state: state === 0 ? undefined : state, output } as const;
  return alarms === undefined ? applied : { ...applied, alarms };
}
