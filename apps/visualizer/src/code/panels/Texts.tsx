import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { Problem } from "../../language/index.ts";
import { presets } from "../../texts/presets.ts";
import { Button, Panel, Select } from "../../ui/controls.tsx";
import { type Texts as BothTexts, engineSource, machineSource, positionOfGeneral } from "../../world/index.ts";
import { Editor } from "./Editor.tsx";
import { type Page, findPresetBySource } from "../page.ts";
import { diffLines, lineHighlightsOf } from "./views.ts";
import { labels } from "../labels.ts";

/** The delay between the last keystroke and compilation. */
const compileDebounceMs = 350;

/** The editors for both source texts. The displayed code is the code that runs. */
export function Texts({ page }: { readonly page: Page }): JSX.Element {
  return (
    <div class="code-column" data-tab="code">
      <Text page={page} text="engine" />
      <Text page={page} text="machine" />
    </div>
  );
}

function Text({ page, text: which }: { readonly page: Page; readonly text: keyof BothTexts }): JSX.Element {
  const { session } = page;
  const source = which === "engine" ? engineSource : machineSource;
  const draft = session.drafts.value[which];
  const baseline = baselineSources(page)[which];
  const problems = session.problems.value.filter(({ position }) => position.source === source);
  const differing = useMemo(() => diffLines(draft, baseline), [draft, baseline]);
  const [compiled, world, before, selected] = [
    session.compiled.value,
    session.world.value,
    session.before.value,
    session.selected.value,
  ];
  const isUnedited = draft === session.run.value.scenario.texts[which];
  const marks = useMemo(
    () => ({
      // Line numbers of the running source do not apply to edited source.
      ...(isUnedited ? lineHighlightsOf(compiled, world, before, source, selected) : { stands: [], ran: [] }),
      ...differing,
      problems: problems.map(({ position }) => position.line),
    }),
    [compiled, world, before, selected, isUnedited, differing, session.problems.value],
  );
  const general = world.generals[selected];
  const position = general && positionOfGeneral(compiled, general);
  return (
    <Panel
      label={labels[which]}
      class={`text text-${which}`}
      head={
        <TextHead
          page={page}
          which={which}
          differing={differing.changed.length + differing.gaps.length}
          baseline={baseline}
        />
      }
    >
      {problems.length > 0 && <Problems problems={problems} />}
      <Editor
        label={labels[which]}
        text={draft}
        marks={marks}
        problems={problems}
        visibleLine={isUnedited && position?.source === source ? position.line : undefined}
        latestText={() => session.drafts.peek()[which]}
        onEdit={(edited) => handleEdit(page, which, edited)}
      />
    </Panel>
  );
}

interface TextHeadProps {
  readonly page: Page;
  readonly which: keyof BothTexts;
  readonly differing: number;
  readonly baseline: string;
}

function TextHead({ page, which, differing, baseline }: TextHeadProps): JSX.Element {
  return (
    <>
      <span class="subtitle">{which === "engine" ? labels.engineSubtitle : labels.machineSubtitle}</span>
      {differing > 0 && (
        <>
          <span class="tag tag-changed">{labels.changedLines(differing)}</span>
          <Button
            kind="quiet"
            label={labels.reset}
            onPress={() => {
              page.player.stop();
              page.session.drafts.value = { ...page.session.drafts.peek(), [which]: baseline };
              page.applyEdits();
            }}
          />
        </>
      )}
    </>
  );
}

function Problems({ problems }: { readonly problems: readonly Problem[] }): JSX.Element {
  return (
    <div class="problems" role="status">
      <p>{labels.notRunning}</p>
      <ul>
        {problems.map(({ position, message }) => (
          <li key={`${position.line} ${position.column} ${message}`}>{labels.atLine(position.line, message)}</li>
        ))}
      </ul>
    </div>
  );
}

/** The baseline for edited or broken source, taken from its preset. */
function baselineSources(page: Page): BothTexts {
  const preset = page.preset.value;
  return { engine: preset.rightEngine, machine: preset.machine };
}

let compileTimer: ReturnType<typeof setTimeout> | undefined;

function handleEdit(page: Page, which: keyof BothTexts, text: string): void {
  const { session } = page;
  page.player.stop();
  session.drafts.value = { ...session.drafts.peek(), [which]: text };
  clearTimeout(compileTimer);
  compileTimer = setTimeout(() => page.applyEdits(), compileDebounceMs);
}

/** The scenario settings: the source and the numbers of clients and acceptors. */
export function Setup({ page }: { readonly page: Page }): JSX.Element {
  const { session } = page;
  const { scenario } = session.run.value;
  const preset = findPresetBySource(scenario.texts);
  const id = preset?.id ?? "";
  const renderCountSelect = (kind: "generals" | "acceptors", label: string, counts: readonly number[]) => (
    <Select
      label={label}
      value={scenario[kind]}
      values={counts}
      onValue={(value) => page.startRun({ ...scenario, [kind]: value })}
    />
  );
  return (
    <div class="setup">
      <label class="field setup-preset">
        {labels.preset}
        <select value={id} onChange={(event) => page.beginPreset(event.currentTarget.value)}>
          {id === "" && <option value="">{labels.ownTexts}</option>}
          {presets.map((each) => (
            <option key={each.id} value={each.id}>
              {each.title}
            </option>
          ))}
        </select>
      </label>
      {renderCountSelect("generals", labels.generalsCount, [1, 2, 3])}
      {renderCountSelect("acceptors", labels.acceptorsCount, [3, 4, 5])}
      <Button label={labels.newRun} onPress={() => page.startRun(scenario)} />
      {page.canUndo && (
        <Button label={labels.undo} name={labels.undoEdit} title={labels.undoEdit} onPress={() => page.undo()} />
      )}
      {preset !== undefined && <p class="setup-words">{preset.words}</p>}
    </div>
  );
}
