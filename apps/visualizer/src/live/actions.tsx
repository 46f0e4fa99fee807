import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Button } from "../ui/controls.tsx";
import { labels } from "./labels.ts";
import type { ApiResponse } from "./node-api.ts";

/** Longer than the node's default request timeout, so that the node reports the cause. */
const timeoutMs = 10_000;

/** The usual limit between the clicks of a double click. Not every browser counts taps and key presses as such. */
const doublePressMs = 500;

/** An action moves rows and buttons anywhere on the page, so only one runs at a time. */
const isBusy = signal(false);

/** Why no action can start now. A component that calls this renders again when it changes. */
export function busyReason(): string | undefined {
  return isBusy.value ? labels.busy : undefined;
}

/** The signal that ends one request of an action. */
export function newActionSignal(): AbortSignal {
  return AbortSignal.timeout(timeoutMs);
}

interface ActionOutcome {
  readonly isDone: boolean;
  readonly message: string;
}

interface Action {
  readonly outcome: ActionOutcome | undefined;
  /** Sends a request once, and resolves with whether it succeeded. `description` completes "The request to". */
  readonly run: <Value>(
    description: string,
    send: (signal: AbortSignal) => Promise<ApiResponse<Value>>,
    describeResult: (value: Value) => string,
  ) => Promise<boolean>;
  /** Removes the outcome. */
  readonly dismiss: () => void;
}

/** Runs requests that change the cluster, and keeps the last outcome. */
export function useAction(onSettled: () => void): Action {
  const [outcome, setOutcome] = useState<ActionOutcome>();
  const run: Action["run"] = async (description, send, describeResult) => {
    if (isBusy.peek()) return false;
    isBusy.value = true;
    const [response] = await Promise.all([
      send(newActionSignal()).catch(() => undefined),
      new Promise((resolve) => setTimeout(resolve, doublePressMs)),
    ]);
    const isDone = response?.kind === "ok";
    if (isDone) setOutcome({ isDone, message: describeResult(response.value) });
    else {
      const cause = response === undefined ? labels.noResponse : labels.refused(response.detail);
      const isUnknown = response === undefined || response.mayBeApplied === true;
      setOutcome({ isDone, message: isUnknown ? `${cause} ${labels.unknownOutcome(description)}` : cause });
    }
    isBusy.value = false;
    onSettled();
    return isDone;
  };
  return { outcome, run, dismiss: () => setOutcome(undefined) };
}

/** Reports an outcome and takes the focus, because the button that had it may disappear. */
export function Outcome({ outcome }: Pick<Action, "outcome">): JSX.Element | null {
  const line = useRef<HTMLParagraphElement>(null);
  useLayoutEffect(() => line.current?.focus(), [outcome]);
  if (outcome === undefined) return null;
  return (
    <p
      ref={line}
      role="status"
      tabIndex={-1}
      class={`live-outcome live-wide ${outcome.isDone ? "live-good" : "live-bad"}`}
    >
      {outcome.message}
    </p>
  );
}

interface RepairButtonsProps {
  readonly text: Readonly<Record<"retry" | "remove" | "confirm" | "keep", string>> & { readonly warning?: string };
  readonly subject: string;
  /** Why a retry is not possible. */
  readonly retryReason?: string | undefined;
  /** Undefined if the user may not do it. */
  readonly onRetry: (() => Promise<unknown>) | undefined;
  readonly onRemove: (() => Promise<unknown>) | undefined;
}

/** Retries a piece of work, or removes it after confirmation. */
export function RepairButtons({ text, subject, retryReason, onRetry, onRemove }: RepairButtonsProps): JSX.Element {
  const [isConfirming, setConfirming] = useState(false);
  const onFirst = isConfirming ? onRemove : onRetry;
  const runFirst = (): void => {
    setConfirming(false);
    void onFirst?.();
  };
  const busy = busyReason();
  const named = (label: string) => ({ label, name: `${label}: ${subject}` });
  // Confirmation swaps the buttons' positions, so that a double click cannot remove the work.
  return (
    <>
      {onFirst !== undefined && (
        <Button
          {...named(isConfirming ? text.confirm : text.retry)}
          reason={isConfirming ? busy : (busy ?? retryReason)}
          kind={isConfirming ? "danger" : "plain"}
          onPress={runFirst}
        />
      )}
      {(onRemove !== undefined || isConfirming) && (
        <Button
          {...named(isConfirming ? text.keep : text.remove)}
          reason={busy}
          kind={isConfirming ? "plain" : "danger"}
          onPress={() => setConfirming(!isConfirming)}
        />
      )}
      {isConfirming && text.warning !== undefined && (
        <p role="alert" class="live-note">
          {text.warning}
        </p>
      )}
    </>
  );
}
