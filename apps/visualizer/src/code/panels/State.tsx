import type { JSX } from "preact";
import { Button, Panel } from "../../ui/controls.tsx";
import { holdsChosenValue } from "../../world/index.ts";
import { describeBallot, ballotOwner } from "../describe.ts";
import type { Page } from "../page.ts";
import {
  type AcceptorView,
  type Cell,
  type SlotRow,
  buildAcceptorViews,
  noValue,
  buildProposerViews,
  buildCallStackRows,
  type NamedCell,
} from "./views.ts";
import { labels } from "../labels.ts";

/** The acceptors' disks: what they promised and accepted, key by key. */
export function Acceptors({ page }: { readonly page: Page }): JSX.Element {
  const { world, before } = page.session;
  const views = buildAcceptorViews(world.value, before.value);
  const heads = [labels.acceptors, labels.key, labels.promised, labels.accepted, labels.state];
  return (
    <Panel label={labels.acceptors} tab="state" class="acceptors">
      <table class="state-table" aria-label={labels.acceptors}>
        <thead>
          <tr>
            {heads.map((head, index) => (
              <th key={head} scope="col">
                <span class={index === 0 || index === heads.length - 1 ? "visually-hidden" : ""}>{head}</span>
              </th>
            ))}
          </tr>
        </thead>
        {views.map((view, index) => (
          <AcceptorRows key={view.name} page={page} view={view} index={index} />
        ))}
      </table>
      <BallotNote page={page} />
    </Panel>
  );
}

/** Explains the components of the highest stored ballot, as an example for the others. */
function BallotNote({ page }: { readonly page: Page }): JSX.Element | null {
  const { world, before, owners } = page.session;
  const ballots = buildAcceptorViews(world.value, before.value).flatMap(({ slots }) =>
    slots.flatMap((slot) => (slot.kind === "slot" ? [slot.promised.ballot ?? 0] : [])),
  );
  const highest = Math.max(0, ...ballots);
  if (highest === 0) return null;
  return <p class="ballot-note">{labels.ballotNote(highest, describeBallot(highest, owners.value, world.value))}</p>;
}

interface AcceptorProps {
  readonly page: Page;
  readonly view: AcceptorView;
  readonly index: number;
}

/** A row for the ballots of each key, and one below it for its value. */
function AcceptorRows({ page, view, index }: AcceptorProps): JSX.Element {
  const rows = view.slots.flatMap((slot) => rowsOfSlot(page, slot));
  const [
    first = (
      <td colSpan={3} class="muted">
        {labels.emptyDisk}
      </td>
    ),
    ...others
  ] = rows;
  return (
    <tbody class={view.isUp ? "" : "is-down"}>
      <tr>
        <th scope="rowgroup" rowSpan={Math.max(1, rows.length)}>
          {view.name}
        </th>
        {first}
        <td class="state-buttons" rowSpan={Math.max(1, rows.length)}>
          {view.isUp ? <CrashButton page={page} view={view} index={index} /> : labels.isDown}
        </td>
      </tr>
      {others.map((row, place) => (
        <tr key={place} class="state-value">
          {row}
        </tr>
      ))}
      {!view.isUp && <RestartRow page={page} view={view} index={index} />}
      {view.failure !== undefined && (
        <tr>
          <td colSpan={5} class="bad">
            {labels.phases.failed(view.failure)}
          </td>
        </tr>
      )}
    </tbody>
  );
}

function rowsOfSlot(page: Page, slot: SlotRow): readonly JSX.Element[] {
  if (slot.kind === "other") {
    return [
      <>
        <td>{slot.key}</td>
        <TableCell page={page} cell={slot.value} span={2} />
      </>,
    ];
  }
  const isChosen = holdsChosenValue(page.chosen.value, slot.key, slot.stored);
  const ballots = (
    <>
      <td>{slot.key}</td>
      <TableCell page={page} cell={slot.promised} />
      <TableCell page={page} cell={slot.accepted} isChosen={isChosen} />
    </>
  );
  return slot.value.text === noValue ? [ballots] : [ballots, <TableCell page={page} cell={slot.value} span={3} />];
}

interface TableCellProps {
  readonly page: Page;
  readonly cell: Cell;
  readonly span?: number;
  readonly isChosen?: boolean;
}

function TableCell({ page, cell, span = 1, isChosen = false }: TableCellProps): JSX.Element {
  const { owners, world } = page.session;
  const owner = cell.ballot === undefined ? undefined : ballotOwner(cell.ballot, owners.value);
  const explained = cell.ballot === undefined ? undefined : describeBallot(cell.ballot, owners.value, world.value);
  return (
    <td
      colSpan={span}
      class={`mono ${cell.isChanged ? "is-changed" : ""}`}
      aria-description={cell.isChanged ? labels.changed : undefined}
    >
      {owner === undefined ? (
        cell.text
      ) : (
        <span class={`ballot ballot-${owner}`} title={explained}>
          {cell.text}
        </span>
      )}
      {isChosen && <span class="chosen"> {labels.chosen}</span>}
    </td>
  );
}

function isHinted(page: Page, acceptor: string, label: string): boolean {
  const hint = page.lessonProgress.hint.value;
  return hint?.kind === "acceptor" && hint.acceptor === acceptor && hint.press === label;
}

function CrashButton({ page, view, index }: AcceptorProps): JSX.Element {
  return (
    <Button
      kind="quiet"
      label={labels.crash}
      name={`${labels.crash} ${view.name}`}
      isHinted={isHinted(page, view.name, labels.crash)}
      onPress={() => page.commands.crashAcceptor(index)}
    />
  );
}

function RestartRow({ page, view, index }: AcceptorProps): JSX.Element {
  const renderButton = (disk: "kept" | "wiped", label: string) => (
    <Button
      kind={disk === "wiped" ? "danger" : "plain"}
      label={label}
      name={`${label} ${view.name}`}
      isHinted={isHinted(page, view.name, label)}
      onPress={() => page.commands.restartAcceptor(index, disk)}
    />
  );
  return (
    <tr>
      <td colSpan={5} class="state-restart">
        {renderButton("kept", labels.restartKept)} {renderButton("wiped", labels.restartWiped)}
      </td>
    </tr>
  );
}

/** The proposers' in-memory state, which a crash erases. */
export function Proposers({ page }: { readonly page: Page }): JSX.Element {
  const { world, before } = page.session;
  return (
    <Panel label={labels.proposers} tab="state" class="proposers">
      <ul class="proposer-list">
        {buildProposerViews(world.value, before.value).map(({ name, proposer, isUp, fields }, index) => (
          <li key={name} class={`general-${index}`}>
            <strong>{name}</strong> <span class="muted">{labels.proposer(proposer)}</span>
            {isUp ? <Fields cells={fields} /> : <span class="muted"> {labels.memoryGone}</span>}
          </li>
        ))}
      </ul>
    </Panel>
  );
}

/** Shows the variables in every stack frame of the selected client. */
export function Watch({ page }: { readonly page: Page }): JSX.Element {
  const { world, before, compiled, selected } = page.session;
  const general = world.value.generals[selected.value];
  const frames =
    general === undefined ? [] : buildCallStackRows(compiled.value, general, before.value.generals[selected.value]);
  return (
    <Panel
      label={labels.watch}
      tab="state"
      class="watch"
      head={<span class={`count general-name-${selected.value}`}>{general?.name}</span>}
    >
      {frames.length === 0 && <p class="empty">{labels.noFrames(general?.name ?? "")}</p>}
      {frames.map(({ functionName, position, variables }, index) => (
        <div key={`${frames.length - index} ${functionName}`} class="frame">
          <h3>
            <code>{functionName}</code> <span class="muted">{labels.lineOf(position.source, position.line)}</span>
          </h3>
          <Fields cells={variables} />
          {variables.length === 0 && <p class="muted">{labels.noVariables}</p>}
        </div>
      ))}
    </Panel>
  );
}

function Fields({ cells }: { readonly cells: readonly NamedCell[] }): JSX.Element {
  return (
    <dl class="fields">
      {cells.map(({ name, text, isChanged }) => (
        <div key={name} class={isChanged ? "is-changed" : ""}>
          <dt>{name}</dt>
          <dd class="mono" aria-description={isChanged ? labels.changed : undefined}>
            {text}
          </dd>
        </div>
      ))}
    </dl>
  );
}
