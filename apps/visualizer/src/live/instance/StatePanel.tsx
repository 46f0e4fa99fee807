import { messageOf } from "@quorate/primitives";
import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { Button, Panel } from "../../ui/controls.tsx";
import { CodeBlock } from "../details.tsx";
import { formatJsonBlock } from "../format.ts";
import { Problem } from "../list-controls.tsx";
import type { Description, RunRepair } from "./api.ts";
import { text as pageText } from "./labels.ts";
import { StateChanges } from "./StateChanges.tsx";

const text = pageText.state;

interface StatePanelProps {
  readonly instance: Description;
  /** Why no repair can start now. */
  readonly busy: string | undefined;
  /** Undefined if the user may not repair the instance. */
  readonly onRepair: RunRepair | undefined;
}

/** The state of an instance, and an editor that replaces it. */
export function StatePanel(props: StatePanelProps): JSX.Element {
  const { status, state, output, revision, migrationError } = props.instance;
  const [isEditing, setEditing] = useState(false);
  const toggle = <Button label={isEditing ? text.close : text.edit} onPress={() => setEditing(!isEditing)} />;
  return (
    <Panel
      label={text.title}
      class="live-panel"
      head={((status === "live" && props.onRepair !== undefined) || isEditing) && toggle}
    >
      <Problem problem={migrationError && text.notMigrated(migrationError)} />
      {isEditing ? (
        <Editor {...props} onDone={() => setEditing(false)} />
      ) : (
        <div>
          <CodeBlock label={text.title} text={formatJsonBlock(state)} />
          {output !== undefined && (
            <>
              <h3>{text.output}</h3>
              <CodeBlock label={text.output} text={formatJsonBlock(output)} />
            </>
          )}
        </div>
      )}
      {revision !== "" && !isEditing && (
        <p class="live-note">
          {text.revision} <code>{revision}</code>
        </p>
      )}
    </Panel>
  );
}

function Editor({ instance, busy, onRepair, onDone }: StatePanelProps & { readonly onDone: () => void }): JSX.Element {
  // Polling must not advance the condition: it is the revision whose state the user has seen.
  const [seen, setSeen] = useState(instance);
  const [draft, setDraft] = useState(() => formatJsonBlock(instance.state));
  const [isConfirming, setConfirming] = useState(false);
  const { state, problem } = useMemo(() => parseDraft(draft), [draft]);
  const field = useRef<HTMLTextAreaElement>(null);
  useLayoutEffect(() => field.current?.focus(), [seen]);
  const replace = async (): Promise<void> => {
    setConfirming(false);
    // The draft is sent as typed, so that the node can reject a number that parsing would round.
    if (await onRepair?.("replace-state", `{"state":${draft},"ifRevision":${JSON.stringify(seen.revision)}}`)) onDone();
  };
  const rebase = (): void => {
    setSeen(instance);
    setConfirming(false);
  };
  return (
    <div class="instance-editor">
      <textarea
        ref={field}
        class="mono live-code"
        aria-label={text.editor}
        aria-invalid={problem !== undefined}
        rows={12}
        spellcheck={false}
        autocapitalize="off"
        readOnly={isConfirming}
        value={draft}
        onInput={({ currentTarget }) => setDraft(currentTarget.value)}
      />
      {problem === undefined ? <StateChanges before={seen.state} after={state} /> : <Problem problem={problem} />}
      {seen.revision !== instance.revision && (
        <div class="live-warn">
          <p role="status">{text.stale}</p>
          {instance.status === "live" && <Button label={text.rebase} onPress={rebase} />}
        </div>
      )}
      <p class="live-note">{text.warning}</p>
      <div class="live-actions instance-actions">
        {isConfirming && <Button label={text.confirm} kind="danger" reason={busy} onPress={() => void replace()} />}
        <Button
          label={isConfirming ? text.back : text.replace}
          kind={isConfirming ? "plain" : "danger"}
          reason={busy ?? problem}
          onPress={() => setConfirming(!isConfirming)}
        />
      </div>
    </div>
  );
}

function parseDraft(draft: string): { readonly state?: unknown; readonly problem?: string } {
  try {
    return { state: JSON.parse(draft) };
  } catch (error) {
    return { problem: text.invalid(messageOf(error)) };
  }
}
