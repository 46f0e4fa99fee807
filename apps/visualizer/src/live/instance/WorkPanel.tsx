import type { JSX } from "preact";
import { Panel } from "../../ui/controls.tsx";
import { RepairButtons } from "../actions.tsx";
import { StackTrace } from "../details.tsx";
import { labels } from "../labels.ts";
import { browserHost } from "../polling.ts";
import { describeLimit, describePendingWork } from "../work-text.ts";
import type { Description, RunRepair } from "./api.ts";
import { text } from "./labels.ts";

const linesMax = 100;

/** The pending effects, messages and alarms of an instance. */
export function WorkPanel({
  instance,
  onRepair,
}: {
  readonly instance: Description;
  /** Undefined if the user may not repair the instance. */
  readonly onRepair: RunRepair | undefined;
}): JSX.Element {
  const lines = describePendingWork(instance, browserHost.now(), instance.pausedAtMs !== undefined);
  const kinds = (["effects", "messages", "alarms"] as const).filter((kind) => lines[kind].length > 0);
  return (
    <Panel label={text.work.title} class="live-panel">
      {kinds.length === 0 && <p>{text.work.none}</p>}
      {kinds.map((kind) => {
        // An effect with an error is shown however many precede it.
        const shown = lines[kind]
          .map((line, index) => ({ ...line, effect: kind === "effects" ? instance.effects[index] : undefined }))
          .filter(({ effect }, index) => index < linesMax || effect?.error !== undefined);
        return (
          <div key={kind}>
            <h3>{text.work[kind]}</h3>
            <ol class="instance-work" aria-label={text.work[kind]}>
              {shown.map(({ call, status, effect }, index) => (
                <li key={effect?.effectId ?? index}>
                  <p class="mono">{call}</p>
                  <p class="live-note">{status}</p>
                  {effect !== undefined && <EffectDetails effect={effect} onRepair={onRepair} />}
                </li>
              ))}
            </ol>
            {lines[kind].length > shown.length && (
              <p class="live-note">{text.more(lines[kind].length - shown.length)}</p>
            )}
          </div>
        );
      })}
    </Panel>
  );
}

interface EffectDetailsProps {
  readonly effect: Description["effects"][number];
  readonly onRepair: RunRepair | undefined;
}

function EffectDetails({ effect, onRepair }: EffectDetailsProps): JSX.Element {
  const { name, effectId, isRunning, error, cause, stack, limit } = effect;
  // The name could by now belong to a later effect.
  const body = JSON.stringify({ effect: effectId });
  return (
    <>
      {limit !== undefined && <p class="live-note">{text.work.limit(describeLimit(limit))}</p>}
      {error !== undefined && (
        <div class="live-bad">
          <strong class="bad">{error}</strong>
          {cause !== undefined && <p>{labels.causedBy(cause)}</p>}
          <StackTrace stack={stack} />
        </div>
      )}
      {onRepair !== undefined && (
        <div class="live-actions instance-actions">
          <RepairButtons
            text={text.work.buttons}
            subject={name}
            retryReason={isRunning || error === undefined ? text.work.noBackoff : undefined}
            onRetry={() => onRepair("retry-effect", body)}
            onRemove={() => onRepair("cancel-effect", body)}
          />
        </div>
      )}
    </>
  );
}
