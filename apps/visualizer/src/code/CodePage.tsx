import { effect } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect, useLayoutEffect } from "preact/hooks";
import type { Lesson } from "../lessons/index.ts";
import { Lazy } from "../ui/Lazy.tsx";
import { showToast } from "../ui/announce.ts";
import { type Route, hashOf } from "../ui/routes.ts";
import { Cards } from "./panels/Cards.tsx";
import { Feed, SpaceTimePanel } from "./panels/Events.tsx";
import { VerdictPanel, Operations } from "./panels/VerdictPanel.tsx";
import { onKey } from "./key-commands.ts";
import { Network } from "./panels/Network.tsx";
import { type Page, tabs } from "./page.ts";
import { StageView } from "./panels/StageView.tsx";
import { Acceptors, Proposers, Watch } from "./panels/State.tsx";
import { Setup, Texts } from "./panels/Texts.tsx";
import { PhoneBar, Timeline } from "./panels/Timeline.tsx";
import { labels } from "./labels.ts";
import "./code.css";
import "./panels.css";
import "./stage.css";

const loadLessonView = async () => (await import("./lesson/LessonView.tsx")).LessonView;

interface Props {
  readonly page: Page;
  readonly route: Route;
  /** The lesson that the route names, if it exists. */
  readonly requested?: Lesson | undefined;
}

/** One run, shown either as a lesson or in the two-column Code view. */
export function CodePage({ page, route, requested }: Props): JSX.Element {
  useEffect(() => {
    if (route.kind === "run") void page.openLink(route.text);
    if (route.kind === "code") void page.openCode();
    if (route.kind !== "lesson") return;
    if (requested !== undefined) return void page.openLesson(requested, route).then(() => page.restoreDraft());
    showToast(labels.noLesson(route.id));
    location.replace(hashOf({ kind: "code" }));
  }, [page, route]);
  useLayoutEffect(() => {
    const onPageKeyDown = (event: KeyboardEvent) => onKey(page, event);
    document.addEventListener("keydown", onPageKeyDown);
    return () => {
      document.removeEventListener("keydown", onPageKeyDown);
      page.player.stop();
    };
  }, [page]);
  // `useSignalEffect` waits for the next frame, so a reload before it would lose the change.
  useEffect(() => effect(() => page.scheduleUrlUpdate()), [page]);
  useEffect(() => effect(() => page.saveDraft()), [page]);
  const lesson = page.lessonProgress.lesson.value;
  if (lesson !== undefined) return <Lazy load={loadLessonView} props={{ page, lesson }} />;
  // The effect above is about to start the lesson: avoid a flash of the Code view.
  if (requested !== undefined) return <main />;
  return (
    <main class="code-page" data-shown={page.tab.value}>
      <h1 class="visually-hidden">{labels.title}</h1>
      <Texts page={page} />
      <div class="world-column">
        <Setup page={page} />
        <Cards page={page} />
        <VerdictPanel page={page} />
        <Tabs page={page} />
        <div class="pair">
          <StageView page={page} />
          <Network page={page} />
        </div>
        <div class="pair">
          <Acceptors page={page} />
          <Watch page={page} />
        </div>
        <div class="pair">
          <Operations page={page} />
          <Proposers page={page} />
        </div>
      </div>
      <div class="time-column">
        <SpaceTimePanel page={page} />
        <Feed page={page} />
      </div>
      <Timeline page={page} />
      <PhoneBar page={page} />
    </main>
  );
}

/** The tabs of the phone layout. */
function Tabs({ page }: { readonly page: Page }): JSX.Element {
  const showTab = (index: number) => (page.tab.value = tabs[(index + tabs.length) % tabs.length] ?? "code");
  const onKeyDown = (event: KeyboardEvent) => {
    const by = event.key === "ArrowRight" ? 1 : event.key === "ArrowLeft" ? -1 : 0;
    if (by === 0) return;
    event.preventDefault();
    showTab(tabs.indexOf(page.tab.peek()) + by);
  };
  return (
    <div class="tabs" role="tablist" aria-label={labels.tabList} onKeyDown={onKeyDown}>
      {tabs.map((tab, index) => (
        <button
          key={tab}
          type="button"
          role="tab"
          aria-selected={page.tab.value === tab ? "true" : "false"}
          tabIndex={page.tab.value === tab ? 0 : -1}
          onClick={() => showTab(index)}
        >
          {labels.tabs[tab]}
        </button>
      ))}
    </div>
  );
}
