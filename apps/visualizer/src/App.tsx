import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Sharing } from "./cluster/index.tsx";
import { CodePage } from "./code/CodePage.tsx";
import { LandingPage } from "./code/panels/LandingPage.tsx";
import { Page } from "./code/page.ts";
import { type ClusterLessonEntry, clusterLessons } from "./lessons/cluster-lessons.ts";
import { Account } from "./live/sign-in/Account.tsx";
import { Lazy } from "./ui/Lazy.tsx";
import { type HelpKeys, HelpSheet, Shell } from "./ui/Shell.tsx";
import { showToast } from "./ui/announce.ts";
import { applyPendingUrl } from "./ui/pending-url.ts";
import { type Route, consoleHome, hashOf, parseRoute, replaceHash } from "./ui/routes.ts";
import { copyShareLink } from "./ui/share.ts";
import { labels } from "./ui/labels.ts";

const loadCourse = async () => (await import("./course/CoursePage.tsx")).CoursePage;
const loadLessonList = async () => (await import("./code/lesson/LessonList.tsx")).LessonList;
const loadLesson = async () => (await import("./code/LessonPage.tsx")).LessonPage;
const loadCluster = async () => (await import("./cluster/index.tsx")).ClusterPage;
const loadClusterLesson = async () => (await import("./cluster/index.tsx")).ClusterLesson;
const loadTrace = async () => (await import("./cluster/index.tsx")).TracePage;
const loadConsole = async () => (await import("./live/index.tsx")).Console;

/** The root component. The URL hash selects the page to show. */
export function App(): JSX.Element {
  const [requested, setRequested] = useState<Route>(() => parseRoute(location.hash));
  const [isHelpOpen, setHelpOpen] = useState(false);
  const live = useLiveStatus();
  // When a node serves the page, the visitor is probably an operator.
  const route = requested.kind === "start" && live === "there" ? consoleHome : requested;
  const page = useMemo(() => new Page(() => setHelpOpen(true)), []);
  const sharing = useRef<Sharing["current"]>(undefined);
  // An ordinary effect runs after the first paint, and would miss a link that is followed before it.
  useLayoutEffect(() => {
    const onHashChange = () => void applyPendingUrl().then(() => setRequested(parseRoute(location.hash)));
    addEventListener("hashchange", onHashChange);
    return () => removeEventListener("hashchange", onHashChange);
  }, []);
  const onShare = () => void shareRoute(page, route, sharing);
  return (
    <Shell
      route={route}
      hasLive={live === "there"}
      account={<Account />}
      onShare={onShare}
      onHelp={() => setHelpOpen(true)}
    >
      <Section live={live} page={page} route={route} sharing={sharing} />
      <HelpSheet keys={keysOf(route)} isOpen={isHelpOpen} onClose={() => setHelpOpen(false)} />
    </Shell>
  );
}

interface SectionProps {
  readonly live: LiveStatus;
  readonly page: Page;
  readonly route: Route;
  readonly sharing: Sharing;
}

function Section({ live, page, route, sharing }: SectionProps): JSX.Element {
  const lesson = clusterLessonOf(route);
  if (lesson !== undefined && route.kind === "lesson")
    return <Lazy key={lesson.id} load={loadClusterLesson} props={{ lesson, route, onHelp: page.showHelp }} />;
  switch (route.kind) {
    case "start":
      return live === "asking" ? <p class="notice">{labels.loading}</p> : <LandingPage />;
    case "code":
    case "run":
      return <CodePage page={page} route={route} />;
    case "lesson":
      return <Lazy key="lesson" load={loadLesson} props={{ page, route }} />;
    case "course":
      return <Lazy key="course" load={loadCourse} props={{ route, onHelp: page.showHelp }} />;
    case "lessons":
      return <Lazy key="lessons" load={loadLessonList} props={{}} />;
    case "console":
      return <Lazy key="console" load={loadConsole} props={{ base: "../", route }} />;
    case "cluster":
      return <Lazy load={loadCluster} props={{ hash: route.state, onHash: showCluster, sharing }} />;
    case "trace":
      return <Lazy load={loadTrace} props={{}} />;
  }
}

function clusterLessonOf(route: Route): ClusterLessonEntry | undefined {
  return route.kind === "lesson" ? clusterLessons.find(({ id }) => id === route.id) : undefined;
}

function keysOf(route: Route): HelpKeys {
  if (route.kind === "course" || clusterLessonOf(route) !== undefined) return "steps";
  return route.kind === "lesson" ? "both" : "code";
}

function showCluster(state: string): void {
  replaceHash(hashOf({ kind: "cluster", state }));
}

async function shareRoute(page: Page, route: Route, sharing: Sharing): Promise<void> {
  if (clusterLessonOf(route) !== undefined) return copyShareLink(location.hash, "step");
  switch (route.kind) {
    case "code":
    case "run":
    case "lesson":
      return copyShareLink(
        await page.createLink(),
        "run",
        page.session.problems.peek().length > 0 ? labels.sharedWithoutDraft : "",
      );
    case "cluster":
      return copyShareLink(
        sharing.current === undefined ? location.hash : hashOf({ ...route, state: await sharing.current() }),
        "run",
      );
    case "course":
      return copyShareLink(location.hash, "step");
    case "start":
    case "lessons":
      return copyShareLink(location.hash, "page");
    case "trace":
    case "console":
      return showToast(labels.shareNothing);
  }
}

/** How long the page waits for the probe before it assumes that a slow node serves it. */
const probeWaitMs = 2000;

/** Whether a node serves this page. */
type LiveStatus = "asking" | "there" | "absent";

/**
 * Detects whether a node serves this page under `/ui/`, with a request that needs no credentials. A file server
 * rejects it at once. Silence and other errors are signs of a node in trouble, which the console reports.
 */
function useLiveStatus(): LiveStatus {
  const [live, setLive] = useState<LiveStatus>(() =>
    new URL(".", location.href).pathname.endsWith("/ui/") ? "asking" : "absent",
  );
  useEffect(() => {
    if (live !== "asking") return;
    const timer = setTimeout(() => setLive("there"), probeWaitMs);
    const finishProbe = (found: LiveStatus): void => {
      clearTimeout(timer);
      setLive(found);
    };
    fetch("../livez").then(
      ({ status }) => finishProbe(status === 403 || status === 404 ? "absent" : "there"),
      () => finishProbe("there"),
    );
  }, []);
  return live;
}
