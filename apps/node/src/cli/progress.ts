import type { Progress } from "@quorate/client";
import { formatDurationMs } from "@quorate/services/values";
import { formatSize } from "../base/text.ts";
import { type Sink, replaceLine, type Shell } from "./shell.ts";

/** Shows the progress of one membership change or format level upgrade. */
export interface ProgressLine {
  show(progress: Progress): void;
  /** Leaves the terminal's cursor at the start of an empty line. */
  finish(): void;
}

/** The minimum interval between lines for the same phase, if the output is not a terminal. */
const PLAIN_LINE_INTERVAL_MS = 1_000;

/** A description for each phase. */
export type PhaseDescriptions = Readonly<Record<string, string>>;

const DESCRIPTIONS: PhaseDescriptions = {
  PROBING: "checking that every member of the resulting cluster is reachable",
  JOINT: "writes need a majority of both the old and the new members",
  CATCH_UP: "copying the data",
  COMMITTING: "the members decide to commit or abort",
  ADOPTING: "notifying all members",
  DONE: "done",
  ABORTED: "aborted; the membership is unchanged",
};

/** Updates one line in place on a terminal. Otherwise prints at most one line per second for each phase. */
export function createProgressLine(sink: Sink, now: () => number, descriptions: PhaseDescriptions = {}): ProgressLine {
  let shown: { readonly phase: string; readonly at: number } | undefined;
  return {
    show(progress) {
      if (sink.isTTY === true) {
        replaceLine(sink, describeProgress(progress, descriptions));
      } else {
        const same = shown?.phase === progress.phase;
        if (same && now() - (shown?.at ?? 0) < PLAIN_LINE_INTERVAL_MS) return;
        sink.write(`${describeProgress(progress, descriptions)}\n`);
      }
      shown = { phase: progress.phase, at: now() };
    },
    finish() {
      if (sink.isTTY === true && shown !== undefined) sink.write("\n");
    },
  };
}

/** Formats progress as one line, without a newline. */
export function describeProgress(
  { phase, keysDone, keysTotal, bytesDone, bytesPerSecond, remainingMs, epoch }: Progress,
  descriptions: PhaseDescriptions = {},
): string {
  const keys = keysDone + keysTotal > 0 ? `, ${keysDone} of about ${Math.max(keysTotal, keysDone)} keys` : "";
  const bytes = bytesDone > 0 ? `, ${formatSize(bytesDone)}` : "";
  const rate = bytesPerSecond === undefined ? "" : `, ${formatSize(bytesPerSecond)}/s`;
  const left =
    remainingMs === undefined
      ? ""
      : `, about ${formatDurationMs(Math.max(1, Math.round(remainingMs / 1_000)) * 1_000)} left`;
  return `[epoch ${epoch}] ${phase}: ${descriptions[phase] ?? DESCRIPTIONS[phase] ?? phase.toLowerCase()}${keys}${bytes}${rate}${left}`;
}

/** The interval between progress updates on a terminal, and between progress lines on any other output. */
const terminalIntervalMs = 100;
const plainIntervalMs = 10_000;

/** Reports progress on standard error. */
export interface CountLine {
  readonly show: (count: number, total?: number) => void;
  /** Erases the progress line from a terminal. */
  finish(): void;
}

export function createCountLine({ stderr, now }: Shell, what: string, unit = "registers"): CountLine {
  const isTerminal = stderr.isTTY === true;
  let printedAt = now();
  let isShown = false;
  return {
    show(count, total) {
      if (now() - printedAt < (isTerminal ? terminalIntervalMs : plainIntervalMs)) return;
      printedAt = now();
      isShown = true;
      const words = `${what}: ${count}${total === undefined ? "" : ` of about ${Math.max(count, total)}`} ${unit}`;
      if (isTerminal) replaceLine(stderr, words);
      else stderr.write(`${words}\n`);
    },
    finish() {
      if (isTerminal && isShown) replaceLine(stderr, "");
    },
  };
}
