/** The view that the URL hash selects. */
export type Route =
  /** No specific view: the landing page. */
  | { readonly kind: "start" }
  | { readonly kind: "code" }
  | { readonly kind: "run"; readonly text: string }
  /** A step of the first course. An unknown step selects the start of its chapter, or of the course. */
  | { readonly kind: "course"; readonly step: string }
  | { readonly kind: "lessons" }
  | LessonRoute
  | { readonly kind: "cluster"; readonly state: string }
  | { readonly kind: "trace" }
  | ConsoleRoute;

/** An advanced lesson. */
export interface LessonRoute {
  readonly kind: "lesson";
  readonly id: string;
  /** The number of scripted actions that are done. Default: 0. */
  readonly position?: number;
  /** The encoded run, which also has what the user did beside the script. */
  readonly run?: string;
}

/** A page of the console. An empty parameter is not set. */
export interface ConsoleRoute {
  readonly kind: "console";
  readonly page: (typeof consolePages)[number];
  readonly machine: string;
  /** The ID of an instance, or a key. On the Machines and Keys pages, a prefix of it. */
  readonly id: string;
}

const consolePages = ["cluster", "keys", "key", "machines", "instance", "failures"] as const;

export const consoleHome: ConsoleRoute = { kind: "console", page: "cluster", machine: "", id: "" };

/** The hash of a page of the console, with `#`. */
export function consoleHash(page: ConsoleRoute["page"], machine = "", id = ""): string {
  const parameters = Object.entries({ machine, [idParameterOf(page)]: id });
  const query = String(new URLSearchParams(parameters.filter(([, value]) => value !== "")));
  return `#console/${page}${query === "" ? "" : "?"}${query}`;
}

function idParameterOf(page: ConsoleRoute["page"]): string {
  return page === "keys" ? "prefix" : page === "key" ? "name" : "id";
}

function parseConsoleRoute(name: string | undefined, query: URLSearchParams): ConsoleRoute {
  const page = consolePages.find((each) => each === name) ?? "cluster";
  const [machine, id] = [query.get("machine") ?? "", query.get(idParameterOf(page)) ?? ""];
  if (page === "key" && id === "") return { ...consoleHome, page: "keys" };
  const isIncomplete = page === "instance" && (machine === "" || id === "");
  return { kind: "console", page: isIncomplete ? "machines" : page, machine, id };
}

function parseLessonRoute(text: string): LessonRoute {
  const [id = "", position = "", run = ""] = text.split("/");
  return { kind: "lesson", id, ...(/^\d+$/.test(position) && { position: Number(position) }), ...(run && { run }) };
}

/** Parses a hash, with or without `#`. An unknown hash selects code mode, and an empty one the landing page. */
export function parseRoute(hash: string): Route {
  const match = /^#?console(?:\/([^?]*))?(\?.*)?$/.exec(hash);
  if (match !== null) return parseConsoleRoute(match[1], new URLSearchParams(match[2]));
  const [name = "", rest = ""] = splitOnce(hash.replace(/^#/, ""));
  switch (name) {
    case "":
      return { kind: "start" };
    case "r":
      return { kind: "run", text: rest };
    case "course":
      return { kind: "course", step: rest };
    case "lesson":
      return parseLessonRoute(rest);
    case "lessons":
    case "trace":
      return { kind: name };
    case "live":
      return consoleHome;
    case "cluster":
      return { kind: "cluster", state: rest };
    default:
      return { kind: "code" };
  }
}

/** The hash of a route, with `#`. */
export function hashOf(route: Route): string {
  switch (route.kind) {
    case "start":
      return "#";
    case "code":
      return "#code";
    case "run":
      return `#r=${route.text}`;
    case "course":
      return route.step === "" ? "#course" : `#course=${route.step}`;
    case "lesson": {
      const { id, position = 0, run } = route;
      if (run !== undefined) return `#lesson=${id}/${position}/${run}`;
      return position === 0 ? `#lesson=${id}` : `#lesson=${id}/${position}`;
    }
    case "cluster":
      return route.state === "" ? "#cluster" : `#cluster=${route.state}`;
    case "lessons":
    case "trace":
      return `#${route.kind}`;
    case "console":
      return consoleHash(route.page, route.machine, route.id);
  }
}

/** Whether a hash selects the same page as the URL does now, in whatever state. */
export function isCurrentPage(hash: string): boolean {
  const pageOf = (route: Route): string =>
    route.kind === "lesson" ? `lesson ${route.id}` : route.kind === "run" ? "code" : route.kind;
  return pageOf(parseRoute(hash)) === pageOf(parseRoute(location.hash));
}

/** Updates the URL hash without navigating. A late update from a page must not undo the link that left it. */
export function replaceHash(hash: string): void {
  if (!isCurrentPage(hash)) return;
  history.replaceState(history.state, "", hash === "#" ? location.pathname + location.search : hash);
}

function splitOnce(text: string): readonly string[] {
  const at = text.indexOf("=");
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)];
}
