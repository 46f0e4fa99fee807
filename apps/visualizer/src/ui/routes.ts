/** The view that the URL hash selects. */
export type Route =
  /** No specific view: the landing page. */
  | { readonly kind: "start" }
  | { readonly kind: "code" }
  | { readonly kind: "run"; readonly text: string }
  /** A step of the first course. An unknown step selects the start of its chapter, or of the course. */
  | { readonly kind: "course"; readonly step: string }
  | { readonly kind: "lessons" }
  | { readonly kind: "lesson"; readonly id: string }
  | { readonly kind: "cluster"; readonly state: string }
  | { readonly kind: "trace" }
  | ConsoleRoute;

/** A page of the console. An empty parameter is not set. */
export interface ConsoleRoute {
  readonly kind: "console";
  readonly page: (typeof consolePages)[number];
  readonly machine: string;
  /** The ID of an instance. On the Machines page, a prefix of it. */
  readonly id: string;
}

const consolePages = ["cluster", "machines", "instance", "failures"] as const;

export const consoleHome: ConsoleRoute = { kind: "console", page: "cluster", machine: "", id: "" };

/** The hash of a page of the console, with `#`. */
export function consoleHash(page: ConsoleRoute["page"], machine = "", id = ""): string {
  const query = String(new URLSearchParams(Object.entries({ machine, id }).filter(([, value]) => value !== "")));
  return `#console/${page}${query === "" ? "" : "?"}${query}`;
}

function parseConsoleRoute(name: string | undefined, query: URLSearchParams): ConsoleRoute {
  const [machine, id] = [query.get("machine") ?? "", query.get("id") ?? ""];
  const page = consolePages.find((each) => each === name) ?? "cluster";
  const isIncomplete = page === "instance" && (machine === "" || id === "");
  return { kind: "console", page: isIncomplete ? "machines" : page, machine, id };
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
      return { kind: "lesson", id: rest };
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
    case "lesson":
      return `#lesson=${route.id}`;
    case "cluster":
      return route.state === "" ? "#cluster" : `#cluster=${route.state}`;
    case "lessons":
    case "trace":
      return `#${route.kind}`;
    case "console":
      return consoleHash(route.page, route.machine, route.id);
  }
}

/** Updates the URL hash without navigating. */
export function replaceHash(hash: string): void {
  history.replaceState(null, "", hash === "#" ? location.pathname + location.search : hash);
}

function splitOnce(text: string): readonly string[] {
  const at = text.indexOf("=");
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)];
}
