import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { type RunDiagram, rowAt, buildDiagram } from "../../run/index.ts";
import { Panel } from "../../ui/controls.tsx";
import { SpaceTime } from "../../ui/space-time/SpaceTime.tsx";
import type { Diagram, Mark } from "../../ui/space-time/model.ts";
import type { World } from "../../world/index.ts";
import { describeEvent } from "../describe.ts";
import type { Page } from "../page.ts";
import { labels } from "../labels.ts";

/** Shows the current branch as a space-time diagram. Clicking a row moves the cursor to it. */
export function SpaceTimePanel({ page }: { readonly page: Page }): JSX.Element {
  const { session, commands } = page;
  const { run, replayCache } = session.loaded.value;
  const branchIds = session.branch.value;
  const leaf = branchIds.at(-1);
  // The cursor moves along the branch more often than the branch changes.
  const drawn = useMemo(() => buildDiagram(run, replayCache, branchIds), [replayCache, leaf, branchIds.length]);
  const verdict = page.verdict.value;
  const world = session.world.value;
  const pair = verdict.kind === "violation" ? verdict.pair : undefined;
  const searchState = page.violationSearch.state.value;
  const wrongAt = searchState.kind === "ended" ? searchState.wrongAt : undefined;
  const diagram = useMemo(() => highlightViolation(drawn, world, pair, wrongAt), [drawn, pair, wrongAt]);
  return (
    <Panel label={labels.spaceTime} tab="time" class="space-time-panel">
      <SpaceTime
        {...diagram}
        cursor={rowAt(drawn, session.path.value.length - 1)}
        onJump={(row) => commands.jumpToStep(drawn.moments[row] ?? 0)}
      />
    </Panel>
  );
}

/**
 * Adds marks at the returns of the two conflicting operations, and where a correct engine would have acted differently.
 */
function highlightViolation(
  { diagram, rows }: RunDiagram,
  world: World,
  pair: readonly number[] = [],
  wrongAt: number | undefined,
): Diagram {
  if (pair.length === 0 && wrongAt === undefined) return diagram;
  const marks = [...new Set(pair)].flatMap((index): readonly Mark[] => {
    const operation = world.operations[index];
    const process = operation && world.generals[operation.general]?.name;
    if (operation?.returned === undefined || process === undefined) return [];
    return [{ process, at: rows[operation.returned] ?? 0, kind: "violation", label: labels.contradicts }];
  });
  const row = wrongAt === undefined ? undefined : rows[wrongAt];
  const first = diagram.marks.find(({ at }) => at === row) ?? diagram.arrows.find(({ toAt }) => toAt === row);
  if (row !== undefined && first !== undefined) {
    const process = "process" in first ? first.process : first.to;
    marks.push({ process, at: row, kind: "violation", label: labels.differsHere });
  }
  return { ...diagram, marks: [...diagram.marks, ...marks].toSorted((a, b) => a.at - b.at) };
}

/** The maximum number of events listed. */
const sentencesMax = 60;

/** Lists the events up to the cursor, newest first. */
export function Feed({ page }: { readonly page: Page }): JSX.Element {
  const { session } = page;
  const { run, replayCache } = session.loaded.value;
  const path = session.path.value;
  const sentences: { readonly id: number; readonly text: string }[] = [];
  for (let index = path.length - 1; index >= 0 && sentences.length < sentencesMax; index--) {
    const id = path[index] ?? 0;
    const events = replayCache.eventsAt(run, id);
    for (const event of events.toReversed()) {
      const text = describeEvent(event, session.world.value);
      if (text !== undefined) sentences.push({ id, text });
    }
  }
  return (
    <Panel label={labels.feed} tab="time" class="feed">
      <ol class="feed-list">
        {sentences.map(({ id, text }, index) => (
          <li key={`${id} ${index}`} class={id === run.cursor ? "is-now" : ""}>
            <button type="button" class="feed-jump" onClick={() => page.commands.jumpToStep(id)}>
              {text}
            </button>
          </li>
        ))}
        {sentences.length === 0 && <li class="empty">{labels.started}</li>}
      </ol>
    </Panel>
  );
}
