import { buildOpenApiDocument } from "../../apps/node/src/http/openapi.ts";
import { allRoutes } from "../../apps/node/src/http/routes/all.ts";
import { createIdleMetrics } from "../../apps/node/src/telemetry/metrics.test-support.ts";
import { code, escapeMarkdown, renderPage, renderTable } from "./markdown.ts";

interface Body {
  readonly content?: Readonly<Record<string, { readonly schema?: { readonly properties?: object } }>>;
}

/** The part of an OpenAPI operation that the table shows. */
interface Operation {
  readonly summary: string;
  readonly parameters: readonly { readonly name: string; readonly in: string }[];
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
}

/** The reference of HTTP routes, from the OpenAPI document that a node serves. */
export function renderRoutesPage(): string {
  const metrics = createIdleMetrics({ isScraped: false });
  const document = buildOpenApiDocument(allRoutes({ metrics, draining: () => false }), "");
  const { paths } = document as { paths: Record<string, Record<string, Operation>> };
  const rows = Object.entries(paths).flatMap(([path, operations]) =>
    Object.entries(operations).map(([method, operation]) => routeRow(`${method.toUpperCase()} ${path}`, operation)),
  );
  return renderPage([
    "# HTTP routes",
    "Bodies are listed by their top-level JSON fields or their media type. `GET /v1/openapi.json` has the complete schemas and each route's [errors](errors.md). See also [HTTP API](http.md).",
    renderTable(["Route", "Purpose", "Query parameters and headers", "Request body", "Status", "Response body"], rows),
  ]);
}

function routeRow(route: string, { summary, parameters, requestBody, responses }: Operation): readonly string[] {
  const successes = Object.entries(responses).filter(([status]) => Number(status) < 400);
  return [
    code(route),
    escapeMarkdown(summary),
    parameters.flatMap((parameter) => (parameter.in === "path" ? [] : [code(parameter.name)])).join(", "),
    describeBody(requestBody),
    successes.map(([status]) => status).join(", "),
    describeBody(successes[0]?.[1]),
  ];
}

function describeBody(body: Body | undefined): string {
  return Object.entries(body?.content ?? {})
    .flatMap(([type, { schema }]) => (schema?.properties ? Object.keys(schema.properties).map(code) : [type]))
    .join(", ");
}
