import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { Lesson } from "../../lessons/index.ts";
import { Button } from "../../ui/controls.tsx";
import type { Page } from "../page.ts";
import { Cards } from "../panels/Cards.tsx";
import { VerdictPanel } from "../panels/VerdictPanel.tsx";
import { Network } from "../panels/Network.tsx";
import { ChosenValues } from "../panels/StageView.tsx";
import { Acceptors } from "../panels/State.tsx";
import { Texts } from "../panels/Texts.tsx";
import { Playback } from "../panels/Timeline.tsx";
import { labels } from "../labels.ts";
import { Diagram } from "./Diagram.tsx";
import { LessonPanel } from "./LessonPanel.tsx";
import { summaryOf } from "./summary.ts";
import "./lesson.css";

type Drawer = "code" | "controls";

/** A lesson: the diagram beside the explanation. The code and the full set of controls open on demand. */
export function LessonView({ page, lesson }: { readonly page: Page; readonly lesson: Lesson }): JSX.Element {
  const [drawer, setDrawer] = useState<Drawer | undefined>(undefined);
  const renderToggle = (wanted: Drawer, label: string) => (
    <Button
      kind="quiet"
      label={label}
      isPressed={drawer === wanted}
      onPress={() => setDrawer(drawer === wanted ? undefined : wanted)}
    />
  );
  const searchState = page.violationSearch.state.value;
  const hasCounterexample = searchState.kind === "ended" && searchState.isViolation;
  return (
    <main class={`lesson-page ${drawer === undefined ? "" : "has-drawer"}`}>
      <LessonPanel page={page} lesson={lesson} />
      <section class="panel lesson-diagram" aria-label={labels.stage}>
        <Diagram page={page} isFree={drawer === "controls"} />
        {hasCounterexample && drawer !== "controls" && <Playback page={page} />}
        <div class="lesson-foot">
          <ChosenValues page={page} describe={summaryOf} />
          <div class="lesson-tools">
            {page.canUndo && (
              <Button label={labels.undo} name={labels.undoEdit} title={labels.undoEdit} onPress={() => page.undo()} />
            )}
            {renderToggle("code", labels.showCode)}
            {renderToggle("controls", labels.showControls)}
            <Button kind="quiet" label={labels.leaveLesson} onPress={() => page.navigate({ kind: "code" })} />
          </div>
        </div>
      </section>
      {drawer !== undefined && <DrawerPanels key={drawer} page={page} drawer={drawer} />}
    </main>
  );
}

function DrawerPanels({ page, drawer }: { readonly page: Page; readonly drawer: Drawer }): JSX.Element {
  const element = useRef<HTMLDivElement>(null);
  // On a phone the drawer opens below the fold.
  useEffect(() => {
    element.current?.scrollIntoView({ block: "nearest" });
  }, []);
  return (
    <div ref={element} class={`lesson-drawer lesson-drawer-${drawer}`}>
      {drawer === "code" ? (
        <Texts page={page} />
      ) : (
        <>
          <Cards page={page} />
          <div class="pair">
            <Network page={page} />
            <Acceptors page={page} />
          </div>
          <VerdictPanel page={page} />
          <Playback page={page} />
        </>
      )}
    </div>
  );
}
