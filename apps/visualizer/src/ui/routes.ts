/** The view that the URL hash selects. */
export type Route =
  /** No specific view: the landing page. */
  | { readonly kind: "start" }
  | { readonly kind: "code" }
  | { readonly kind: "run"; readonly text: string }
  | { readonly kind: "lessons" }
  | { readonly kind: "lesson"; readonly id: string }
  | { readonly kind: "cluster"; readonly state: string }
  | { readonly kind: "trace" }
  | { readonly kind: "live" };

/** Parses a hash, with or without `#`. An unknown hash selects code mode, and an empty one the landing page. */
export function parseRoute(hash: string): Route {
  const [name = "", rest = ""] = splitOnce(hash.replace(/^#/, ""));
  switch (name) {
    case "":
      return { kind: "start" };
    case "r":
      return { kind: "run", text: rest };
    case "lesson":
      return { kind: "lesson", id: rest };
    case "lessons":
    case "trace":
    case "live":
      return { kind: name };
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
    case "lesson":
      return `#lesson=${route.id}`;
    case "cluster":
      return route.state === "" ? "#cluster" : `#cluster=${route.state}`;
    case "lessons":
    case "trace":
    case "live":
      return `#${route.kind}`;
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
