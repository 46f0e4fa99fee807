import type { JSX } from "preact";
import { Button, Panel } from "../../ui/controls.tsx";
import { CommandButton } from "./CommandButton.tsx";
import type { PanelProps } from "../state.ts";
import { proposeAbort, proposeAdd, selectCoordinator } from "../membership-commands.ts";
import { formatConfiguration, describeNode, labels } from "../labels.ts";
import { changePhases } from "../../ui/labels.ts";

/** Shows the members, the membership controls and the progress of a change. */
export function MembersPanel({ state: { controller, viewState }, view }: PanelProps): JSX.Element {
  const by = selectCoordinator(view, viewState.node.value);
  const act = controller.execute.bind(controller);
  const { progress } = view;
  return (
    <Panel label={labels.members} tab="members">
      <div class="panel-body">
        <div class="buttons">
          <CommandButton label={labels.add} proposed={proposeAdd(view, by)} execute={act} />
          <CommandButton label={labels.abort} proposed={proposeAbort(view, by)} execute={act} />
          {by !== undefined && <span class="note">{labels.askedNode(by)}</span>}
        </div>
        {progress !== undefined && (
          <div class="progress">
            <p>
              <b>{changePhases[progress.phase] ?? progress.phase}</b>
              {progress.keysTotal > 0 && ` ${labels.keysCopied(progress.keysDone, progress.keysTotal)}`}
            </p>
            {progress.keysTotal > 0 && (
              <progress aria-label={labels.copying} max={progress.keysTotal} value={progress.keysDone} />
            )}
          </div>
        )}
        <ol class="chain" reversed aria-label={labels.adopted}>
          {view.chain
            .toReversed()
            .slice(0, 6)
            .map((configuration) => (
              <li key={configuration.id} class={`is-${configuration.kind}`}>
                {formatConfiguration(configuration)}
              </li>
            ))}
        </ol>
        <ul class="members">
          {view.nodes.map((node) => (
            <li key={node.name}>
              <Button
                kind="quiet"
                label={describeNode(node)}
                isPressed={viewState.node.value === node.name}
                onPress={() => {
                  viewState.node.value = node.name;
                  viewState.tab.value = "node";
                }}
              />
            </li>
          ))}
        </ul>
        {view.changes.at(-1)?.state === "failed" && <p class="note is-bad">{view.changes.at(-1)?.detail}</p>}
      </div>
    </Panel>
  );
}
