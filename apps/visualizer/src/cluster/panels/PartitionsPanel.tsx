import type { Wall } from "@quorate/simulator/stage";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Button, Panel } from "../../ui/controls.tsx";
import type { PanelProps } from "../state.ts";
import { labels } from "../labels.ts";

/** Creates partitions, either by drawing a line or by selecting two groups of nodes. */
export function PartitionsPanel({ state: { controller, viewState }, view }: PanelProps): JSX.Element {
  const [side, setSide] = useState<readonly string[]>([]);
  const [isOneWay, setOneWay] = useState(false);
  const names = view.nodes.map(({ name }) => name);
  const from = names.filter((name) => side.includes(name));
  const to = names.filter((name) => !side.includes(name));
  const reason = from.length === 0 || to.length === 0 ? labels.oneSidedPartition : undefined;
  return (
    <Panel label={labels.walls} tab="walls">
      <div class="panel-body">
        <div class="buttons">
          <Button
            label={labels.drawWall}
            isPressed={viewState.isDrawing.value}
            onPress={() => (viewState.isDrawing.value = !viewState.isDrawing.value)}
          />
          <Button
            label={labels.healAll}
            reason={view.walls.length === 0 ? labels.noWalls : undefined}
            onPress={() => void controller.execute({ kind: "heal", wall: 0 })}
          />
        </div>
        {viewState.isDrawing.value && <p class="note">{labels.drawingWall}</p>}
        <PartitionList walls={view.walls} onHeal={(wall) => void controller.execute({ kind: "heal", wall })} />
        <fieldset class="sides">
          <legend>{labels.wallBy}</legend>
          {names.map((name) => (
            <label key={name}>
              <input
                type="checkbox"
                checked={side.includes(name)}
                onChange={({ currentTarget }) =>
                  setSide(currentTarget.checked ? [...side, name] : side.filter((each) => each !== name))
                }
              />
              {name}
            </label>
          ))}
          <label>
            <input
              type="checkbox"
              checked={isOneWay}
              onChange={({ currentTarget }) => setOneWay(currentTarget.checked)}
            />
            {labels.oneWay}
          </label>
          <Button
            label={labels.buildWall}
            reason={reason}
            onPress={() => void controller.execute({ kind: "wall", from, to, isOneWay })}
          />
        </fieldset>
      </div>
    </Panel>
  );
}

interface PartitionListProps {
  readonly walls: readonly Wall[];
  readonly onHeal: (wall: number) => void;
}

function PartitionList({ walls, onHeal }: PartitionListProps): JSX.Element {
  return (
    <ul class="walls">
      {walls.map(({ id, from, to, isOneWay }) => (
        <li key={id}>
          <span>
            {from.join(" ")} {isOneWay ? "⇥" : "∥"} {to.join(" ")}
          </span>
          <Button
            label={labels.heal}
            name={`${labels.heal} ${from.join(" ")}, ${to.join(" ")}`}
            onPress={() => onHeal(id)}
          />
        </li>
      ))}
    </ul>
  );
}
