import type { JSX } from "preact";
import { describeValue } from "../../language/index.ts";
import type { Progress } from "../../search/index.ts";
import { Button, Panel } from "../../ui/controls.tsx";
import { operationTitle } from "../describe.ts";
import type { Page } from "../page.ts";
import { labels } from "../labels.ts";

/** Shows the linearizability verdict and the search for a violation. */
export function VerdictPanel({ page }: { readonly page: Page }): JSX.Element {
  const verdict = page.verdict.value;
  const searchState = page.violationSearch.state.value;
  const isRunning = searchState.kind === "running";
  const hint = page.lessonProgress.hint.value;
  const isHinted = hint?.kind === "page" && hint.press === labels.findViolation;
  return (
    <Panel
      label={labels.verdict}
      class="verdict"
      head={
        <>
          <span class={`verdict-badge verdict-${verdict.kind}`}>{labels.verdicts[verdict.kind]}</span>
          <Button
            label={isRunning ? labels.cancel : labels.findViolation}
            kind={isRunning ? "danger" : "plain"}
            isHinted={isHinted}
            onPress={() => {
              page.lessonProgress.recordPress({ kind: "page", press: labels.findViolation });
              page.violationSearch.toggle();
            }}
          />
        </>
      }
    >
      <Findings page={page} />
    </Panel>
  );
}

/** The explanation of the verdict and the state of the search. `isBrief` leaves out the follow-up controls. */
export function Findings({ page, isBrief = false }: { readonly page: Page; readonly isBrief?: boolean }): JSX.Element {
  const verdict = page.verdict.value;
  const searchState = page.violationSearch.state.value;
  return (
    <>
      {"words" in verdict && (
        <p class={`verdict-words ${verdict.kind === "violation" ? "bad" : ""}`}>{verdict.words}</p>
      )}
      {searchState.kind === "running" && (
        <p class="hunt" role="status">
          <span class="spinner" aria-hidden="true" />
          {searchState.progress === undefined ? labels.searchStarts : describeProgress(searchState.progress)}
        </p>
      )}
      {searchState.kind === "ended" && (
        <p class={`hunt ${searchState.isViolation ? "bad" : ""}`} role="status">
          {searchState.words} {!isBrief && verdict.kind !== "violation" && searchState.detail}
        </p>
      )}
      {!isBrief && searchState.kind === "ended" && searchState.wrongAt !== undefined && (
        <p class="hunt">
          {labels.rightEngine(searchState.wrongAt)}{" "}
          <Button label={labels.showMoment} onPress={() => page.commands.jumpToBranchIndex(searchState.wrongAt ?? 0)} />
        </p>
      )}
    </>
  );
}

function describeProgress({ states, depth, queue, elapsedMs }: Progress): string {
  return labels.searching(states, depth, Math.round((1000 * states) / Math.max(1, elapsedMs)), queue);
}

/** Lists the operations and their results, and marks the two that conflict. */
export function Operations({ page }: { readonly page: Page }): JSX.Element {
  const { operations, generals } = page.session.world.value;
  const verdict = page.verdict.value;
  const pair: readonly number[] = verdict.kind === "violation" ? verdict.pair : [];
  return (
    <Panel label={labels.operations} tab="state" class="operations">
      {operations.length === 0 ? (
        <p class="empty">{labels.noOperations}</p>
      ) : (
        <ol class="operation-list">
          {operations.map((operation, index) => (
            <li key={index} class={`general-${operation.general} ${pair.includes(index) ? "is-contradiction" : ""}`}>
              <span class="operation-title">{operationTitle(operation, generals)}</span>
              <span class="mono operation-result">
                {operation.returned === undefined ? labels.pending : `→ ${describeValue(operation.result, 120)}`}
              </span>
              {pair.includes(index) && <span class="tag tag-bad">{labels.contradicts}</span>}
            </li>
          ))}
        </ol>
      )}
    </Panel>
  );
}
