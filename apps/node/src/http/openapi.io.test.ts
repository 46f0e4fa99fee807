import { Validator } from "@seriousme/openapi-schema-validator";
import { encodeFailure } from "@quorate/services/actors/failures/content";
import * as v from "valibot";
import { describe, expect, it } from "vitest";
import { problemSchema } from "./problem.ts";
import { createRestFixture } from "./rest.test-support.ts";
import { allRoutes } from "./routes/all.ts";
import { createRoutes } from "./server.ts";

interface Documented {
  readonly operationId: string;
  readonly parameters: readonly { readonly name: string; readonly in: string }[];
  readonly requestBody?: { readonly content: Record<string, { readonly example?: object }> };
  readonly responses: Record<
    string,
    { readonly description: string; readonly content?: object; readonly headers?: object }
  >;
}

async function setUp() {
  const server = createRestFixture();
  const document = JSON.parse((await server.request("GET", "/v1/openapi.json")).text) as {
    paths: Record<string, Record<string, Documented>>;
  };
  const operations = Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      path,
      method: method.toUpperCase() as "GET" | "DELETE",
      ...operation,
    })),
  );
  return { ...server, document, operations };
}

describe("the OpenAPI document", () => {
  it("is valid OpenAPI 3.1, with unique operation ids and all path parameters declared", async () => {
    const { document, operations } = await setUp();
    const validator = new Validator();
    expect(await validator.validate(document)).toEqual({ valid: true });
    expect(validator.version).toBe("3.1");
    expect(new Set(operations.map(({ operationId }) => operationId)).size).toBe(operations.length);
    for (const { path, parameters } of operations) {
      const declared = parameters.filter((parameter) => parameter.in === "path").map(({ name }) => `{${name}}`);
      expect(declared, path).toEqual(path.match(/\{\w+\}/g) ?? []);
    }
  });

  it("lists exactly the routes that the server registers, except the UI", async () => {
    const { node, options, operations } = await setUp();
    const server = createRoutes(node, options);
    await server.ready();
    const registered = [...server.printRoutes({ commonPrefix: false }).matchAll(/\(([A-Z, ]+)\)/g)]
      .flatMap(([, methods = ""]) => methods.split(", "))
      .filter((method) => method !== "HEAD");
    expect(registered).toHaveLength(operations.length + ["/ui", "/ui/*"].length);
    for (const { method, path } of operations) {
      expect(server.hasRoute({ method, url: path.replace("{key}", "*").replaceAll(/\{(\w+)\}/g, ":$1") }), path).toBe(
        true,
      );
    }
  });

  it("documents every option of a put", async () => {
    const { document } = await setUp();
    const { parameters, responses } = document.paths["/v1/kv/{key}"]?.["put"] ?? {};
    expect(parameters?.map(({ name }) => name)).toEqual([
      "key",
      "ttl",
      "lease",
      "If-Match",
      "If-None-Match",
      "Idempotency-Key",
      "Quorate-Cluster-Id",
      "Quorate-Allow-Etcd-Keys",
    ]);
    expect(responses?.["412"]?.description).toContain("KEY_EXISTS");
    expect(responses?.["201"]?.headers).toHaveProperty("ETag");
  });

  it("matches the actual response of every route, for its example request and for a failing one", async () => {
    const { request, options, operations, replica } = await setUp();
    const routes = new Map(allRoutes(options).map((route) => [route.id, route]));
    await request("PUT", "/v1/kv/a", { payload: "1" });
    await request("POST", "/v1/machines/icbm/a/execute", { payload: '{"transition":"sign"}' });
    const { lease } = JSON.parse((await request("POST", "/v1/leases", { payload: '{"ttlMs":60000}' })).text) as {
      lease: string;
    };
    const message = { machine: "icbm", id: "b", transition: "sign", key: "k", at: 0, code: "" };
    const cause = { reason: "UNKNOWN_TRANSITION", message: "" };
    const failure = encodeFailure({ work: { kind: "message", message }, cause, at: 0, count: 1, nonce: "0" });
    for (const slot of ["post", "delete"]) await replica.write(`failure/icbm/a/message-${slot}`, failure);
    // The watch route is skipped because it never ends. Deletes come last, so that the other routes find their
    // resources.
    const finite = operations.filter(({ operationId }) => operationId !== "watch");
    const ordered = finite.toSorted(
      (one, other) => Number(one.method === "DELETE") - Number(other.method === "DELETE"),
    );
    for (const names of [
      { machine: "icbm", name: lease },
      { machine: "missing", name: "missing" },
    ]) {
      for (const { method, path, operationId, requestBody, responses } of ordered) {
        const url = path
          .replace("{machine}", names.machine)
          .replace("{failureId}", `${names.machine}%2Fa%2Fmessage-${method.toLowerCase()}.0`)
          .replace(/\/wait$/, "/wait?match=%7B%7D")
          .replace(/\/instances$/, "/instances?condition=failed")
          .replace(/\/kv$/, method === "DELETE" ? "/kv?prefix=b" : "/kv")
          .replace("{name}", names.name)
          .replaceAll(/\{\w+\}/g, "a");
        const example = requestBody?.content["application/json"]?.example;
        const payload =
          example === undefined
            ? ""
            : JSON.stringify(example)
                .replace('"ID"', `"${lease}"`)
                .replace(/"waitMs":\d+/, '"waitMs":0');
        const { status, text, type, problem } = await request(method, url, { payload });
        const documented = responses[status];
        expect(documented, `${method} ${url}: ${status} ${text}`).toBeDefined();
        // The examples of these repairs name an effect and a revision that the instance does not have.
        // The node does not allow deployments.
        const isRefused = ["deploy", "rollBackDeployment", "retryEffect", "cancelEffect", "replaceState"].includes(
          operationId,
        );
        if (names.machine === "icbm" && !isRefused) expect(status, `${method} ${url}: ${text}`).toBeLessThan(300);
        expect(Object.keys(documented?.content ?? {}), url).toEqual(type === "" ? [] : [type.split(";")[0]]);
        if (problem !== undefined) expect(documented?.description).toContain(problem["reason"]);
        const schema = problem === undefined ? routes.get(operationId)?.result : problemSchema;
        // Parsing drops the fields that a schema lacks, so equality also finds undocumented ones.
        if (typeof schema === "object") expect(v.parse(schema, JSON.parse(text)), url).toEqual(JSON.parse(text));
      }
    }
  });
});
