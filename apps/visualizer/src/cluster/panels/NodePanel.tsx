import type { NodeView, Command } from "@quorate/simulator/stage";
import type { JSX } from "preact";
import { Button, Panel, Select } from "../../ui/controls.tsx";
import { dataKeys, formatValue } from "../registers.ts";
import type { PanelProps } from "../state.ts";
import { CommandButton } from "./CommandButton.tsx";
import { selectCoordinator, proposeRemove, proposeReplace, membersOf } from "../membership-commands.ts";
import {
  formatBallot,
  formatConfiguration,
  formatKey,
  describeNode,
  describeRecord,
  formatStage,
  labels,
} from "../labels.ts";
import { RegisterTable } from "./RegisterTable.tsx";

/** Shows the selected node's status, controls and disk contents. */
export function NodePanel({ state, view }: PanelProps): JSX.Element {
  const { viewState } = state;
  const node = view.nodes.find(({ name }) => name === viewState.node.value);
  const head = (
    <Select
      label={labels.selectNode}
      isLabelHidden
      value={viewState.node.value}
      values={view.nodes.map(({ name }) => name)}
      onValue={(name) => (viewState.node.value = name)}
    />
  );
  return (
    <Panel label={labels.node} tab="node" head={head}>
      {node === undefined ? <p class="note">{labels.noNode}</p> : <NodeDetails node={node} view={view} state={state} />}
    </Panel>
  );
}

interface DetailsProps extends PanelProps {
  readonly node: NodeView;
}

function NodeDetails({ node, view, state }: DetailsProps): JSX.Element {
  const { adopted, store, records } = node;
  return (
    <div class="panel-body">
      <p class={`node-words ${node.isStranger ? "is-bad" : ""}`}>{describeNode(node)}</p>
      <NodeButtons node={node} view={view} state={state} />
      <dl class="facts">
        <dt>{labels.store}</dt>
        <dd class="mono">{store === "" ? labels.nothing : `${store}…`}</dd>
        <dt>{labels.adopted}</dt>
        <dd>{adopted === undefined ? labels.nothing : formatConfiguration(adopted)}</dd>
        {records !== undefined && (
          <>
            <dt>{labels.record}</dt>
            <dd>{records.map(describeRecord).join("; ")}</dd>
          </>
        )}
        {(node.pendingBatches > 0 || node.pendingOperations > 0) && (
          <>
            <dt>{labels.pending}</dt>
            <dd>{labels.pendingText(node.pendingBatches, node.pendingOperations)}</dd>
          </>
        )}
      </dl>
      <Registers node={node} view={view} />
    </div>
  );
}

function NodeButtons({ node, view, state: { controller } }: DetailsProps): JSX.Element {
  const { name, stage, isPaused } = node;
  const act = controller.execute.bind(controller);
  const by = selectCoordinator(view, name);
  const buttonProps = (label: string, command: Command) => ({
    label,
    name: `${label} ${name}`,
    onPress: () => void act(command),
  });
  const replace = <CommandButton label={labels.replaceNode} proposed={proposeReplace(view, by, name)} execute={act} />;
  if (stage === "down") {
    return (
      <div class="buttons">
        <Button {...buttonProps(labels.start, { kind: "start", node: name, disk: "kept" })} />
        <Button {...buttonProps(labels.startWiped, { kind: "start", node: name, disk: "wiped" })} kind="danger" />
        {replace}
      </div>
    );
  }
  const isMember = membersOf(view).includes(name);
  const toggle = isPaused ? "resume" : "pause";
  return (
    <div class="buttons">
      <Button {...buttonProps(labels.kill, { kind: "kill", node: name })} kind="danger" />
      <Button {...buttonProps(labels[`${toggle}Node`], { kind: toggle, node: name })} />
      {isMember && <CommandButton label={labels.removeNode} proposed={proposeRemove(view, by, name)} execute={act} />}
      {isMember && replace}
    </div>
  );
}

function Registers({ node, view }: Omit<DetailsProps, "state">): JSX.Element {
  const label = `${labels.registers}: ${node.name} ${node.isPaused ? "" : formatStage(node.stage)}`;
  const keys = dataKeys(view);
  if (node.registers.length === 0) return <p class="note">{labels.noRegisters}</p>;
  return (
    <div class="table-frame">
      <RegisterTable label={label} columns={[labels.key, labels.value, labels.accepted, labels.promised]}>
        {node.registers.map((register) => (
          <tr key={register.key} class={register.isChosen ? "is-chosen" : ""}>
            <th scope="row">
              {keys.includes(register.key) && (
                <i class={`swatch key-${keys.indexOf(register.key) % 6}`} aria-hidden="true" />
              )}
              {formatKey(register.key)}
            </th>
            <td>
              {formatValue(register, labels.deleted)}
              {register.isChosen && <span class="chosen"> {labels.chosen}</span>}
            </td>
            <td class="mono">{register.accepted === undefined ? "–" : formatBallot(register.accepted)}</td>
            <td class="mono">{register.promised === undefined ? "–" : formatBallot(register.promised)}</td>
          </tr>
        ))}
      </RegisterTable>
    </div>
  );
}
