import type { JSX } from "preact";
import { findLesson } from "../lessons/index.ts";
import type { LessonRoute } from "../ui/routes.ts";
import { CodePage } from "./CodePage.tsx";
import type { Page } from "./page.ts";

interface Props {
  readonly page: Page;
  readonly route: LessonRoute;
}

/** Opens the lesson that a route names. It is loaded on demand, which keeps the lessons out of the first download. */
export function LessonPage({ page, route }: Props): JSX.Element {
  return <CodePage page={page} route={route} requested={findLesson(route.id)} />;
}
