import type { NodeView, StageView } from "@quorate/simulator/stage";
import type { JSX } from "preact";
import { Button, Panel } from "../../ui/controls.tsx";
import { dataKeys, valueText } from "../registers.ts";
import type { PageState } from "../state.ts";
import { CommandButton } from "./CommandButton.tsx";
import { selectCoordinator, proposeRemove, proposeReplace } from "../membership-commands.ts";
import { ballotText, configurationText, keyText, nodeText, stageLabels, labels } from "../labels.ts";

/** Shows the selected node's status, controls and disk contents. */
export function NodePanel({ state }: { readonly state: PageState }): JSX.Element | null {
  const { controller, viewState } = state;
  const view = controller.view.value;
  if (view === undefined) return null;
  const node = view.nodes.find(({ name }) => name === viewState.node.value);
  const head = (
    <label class="field">
      <span class="visually-hidden">{labels.selectNode}</span>
      <select
        value={viewState.node.value}
        onChange={({ currentTarget }) => (viewState.node.value = currentTarget.value)}
      >
        {view.nodes.map(({ name }) => (
          <option key={name}>{name}</option>
        ))}
      </select>
    </label>
  );
  return (
    <Panel label={labels.node} tab="node" head={head}>
      {node === undefined ? <p class="note">{labels.noNode}</p> : <NodeDetails node={node} view={view} state={state} />}
    </Panel>
  );
}

interface DetailsProps {
  readonly node: NodeView;
  readonly view: StageView;
  readonly state: PageState;
}

function NodeDetails({ node, view, state }: DetailsProps): JSX.Element {
  const { name, stage, isPaused, adopted, store } = node;
  return (
    <div class="panel-body">
      <p class={`node-words ${node.isStranger ? "is-bad" : ""}`}>{nodeText(node)}</p>
      <NodeButtons node={node} view={view} state={state} />
      <dl class="facts">
        <dt>{labels.store}</dt>
        <dd class="mono">{store === "" ? labels.nothing : `${store}…`}</dd>
        <dt>{labels.adopted}</dt>
        <dd>{adopted === undefined ? labels.nothing : configurationText(adopted)}</dd>
        {(node.pendingBatches > 0 || node.pendingOperations > 0) && (
          <>
            <dt>{labels.pending}</dt>
            <dd>{labels.pendingText(node.pendingBatches, node.pendingOperations)}</dd>
          </>
        )}
      </dl>
      <Registers node={node} view={view} label={`${labels.registers}: ${name} ${isPaused ? "" : stageLabels[stage]}`} />
    </div>
  );
}

function NodeButtons({ node, view, state: { controller } }: DetailsProps): JSX.Element {
  const { name, stage, isPaused } = node;
  const act = controller.execute.bind(controller);
  const by = selectCoordinator(view, name);
  if (stage === "down") {
    return (
      <div class="buttons">
        <Button
          label={labels.start}
          name={`${labels.start} ${name}`}
          onPress={() => void act({ kind: "start", node: name, disk: "kept" })}
        />
        <Button
          kind="danger"
          label={labels.startWiped}
          name={`${labels.startWiped} ${name}`}
          onPress={() => void act({ kind: "start", node: name, disk: "wiped" })}
        />
        <CommandButton label={labels.replaceNode} proposed={proposeReplace(view, by, name)} execute={act} />
      </div>
    );
  }
  const isMember = view.chain.at(-1)?.members.includes(name) === true;
  return (
    <div class="buttons">
      <Button
        kind="danger"
        label={labels.kill}
        name={`${labels.kill} ${name}`}
        onPress={() => void act({ kind: "kill", node: name })}
      />
      <Button
        label={isPaused ? labels.resumeNode : labels.pauseNode}
        name={`${isPaused ? labels.resumeNode : labels.pauseNode} ${name}`}
        onPress={() => void act({ kind: isPaused ? "resume" : "pause", node: name })}
      />
      {isMember && <CommandButton label={labels.removeNode} proposed={proposeRemove(view, by, name)} execute={act} />}
      {isMember && <CommandButton label={labels.replaceNode} proposed={proposeReplace(view, by, name)} execute={act} />}
    </div>
  );
}

function Registers({
  node,
  view,
  label,
}: {
  readonly node: NodeView;
  readonly view: StageView;
  readonly label: string;
}): JSX.Element {
  const keys = dataKeys(view);
  if (node.registers.length === 0) return <p class="note">{labels.noRegisters}</p>;
  return (
    <div class="table-frame">
      <table class="registers" aria-label={label}>
        <thead>
          <tr>
            {[labels.key, labels.value, labels.accepted, labels.promised].map((head) => (
              <th key={head} scope="col">
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {node.registers.map((register) => (
            <tr key={register.key} class={register.isChosen ? "is-chosen" : ""}>
              <th scope="row">
                {keys.includes(register.key) && (
                  <i class={`swatch key-${keys.indexOf(register.key) % 6}`} aria-hidden="true" />
                )}
                {keyText(register.key)}
              </th>
              <td>
                {valueText(register, labels.deleted)}
                {register.isChosen && <span class="chosen"> {labels.chosen}</span>}
              </td>
              <td class="mono">{register.accepted === undefined ? "–" : ballotText(register.accepted)}</td>
              <td class="mono">{register.promised === undefined ? "–" : ballotText(register.promised)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
