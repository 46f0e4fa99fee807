import type { JSX } from "preact";
import { findLesson } from "../lessons/index.ts";
import type { Route } from "../ui/routes.ts";
import { CodePage } from "./CodePage.tsx";
import type { Page } from "./page.ts";

interface Props {
  readonly page: Page;
  readonly route: Extract<Route, { kind: "lesson" }>;
}

/** Opens the lesson that a route names. It is loaded on demand, which keeps the lessons out of the first download. */
export function LessonPage({ page, route }: Props): JSX.Element {
  return <CodePage page={page} route={route} requested={findLesson(route.id)} />;
}
