import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { request as httpRequest } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { OperationError } from "@quorate/replica";
import { hangMs } from "@quorate/harness/wait";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ServiceError } from "@quorate/services/store/base/error";
import { notAppliedProblem, createRestFixture } from "../rest.test-support.ts";
import { createHttpServer } from "../server.ts";

let parent: string;
let folder: string;

beforeAll(() => {
  parent = mkdtempSync(join(tmpdir(), "quorate-page-"));
  // The root folder is also named `assets`, which must not make its own files immutable.
  folder = join(parent, "assets");
  mkdirSync(join(folder, "assets"), { recursive: true });
  writeFileSync(join(parent, "secret.txt"), "secret");
  writeFileSync(join(folder, "index.html"), "<!doctype html><title>quorate</title>");
  writeFileSync(join(folder, ".hidden"), "secret");
  for (const name of ["index-a1.js", "index-a1.css", "worker-b2.js"]) writeFileSync(join(folder, "assets", name), "x");
});
afterAll(() => rmSync(parent, { recursive: true }));

const setUp = (changes = {}) => createRestFixture(changes, false, folder);

describe("the web UI", () => {
  it.each([
    ["/ui/", "text/html; charset=utf-8", "no-cache"],
    ["/ui/?x=1", "text/html; charset=utf-8", "no-cache"],
    ["/ui/index.html", "text/html; charset=utf-8", "no-cache"],
    ["/ui/assets/index-a1.js", "application/javascript; charset=utf-8", "public, max-age=31536000, immutable"],
    ["/ui/assets/index-a1.css", "text/css; charset=utf-8", "public, max-age=31536000, immutable"],
  ])("is served at %s with the type %s and Cache-Control %s", async (path, type, lifetime) => {
    const { request } = setUp();
    for (const method of ["GET", "HEAD"] as const) {
      const { status, headers, text } = await request(method, path);
      expect({ status, type: headers["content-type"], lifetime: headers["cache-control"] }).toEqual({
        status: 200,
        type,
        lifetime,
      });
      expect(text === "").toBe(method === "HEAD");
    }
  });

  it("is served precompressed, with the original content type, to clients that accept gzip", async () => {
    writeFileSync(join(folder, "assets", "index-c3.js"), "long");
    writeFileSync(join(folder, "assets", "index-c3.js.gz"), "short");
    const { request } = setUp();
    const packed = await request("GET", "/ui/assets/index-c3.js", { headers: { "accept-encoding": "gzip" } });
    expect(packed).toMatchObject({
      text: "short",
      headers: {
        "content-encoding": "gzip",
        "content-type": "application/javascript; charset=utf-8",
        "cache-control": "public, max-age=31536000, immutable",
        vary: "accept-encoding",
      },
    });
    await expect(request("GET", "/ui/assets/index-c3.js")).resolves.toMatchObject({ text: "long" });
  });

  it("has a content security policy that allows only its own origin", async () => {
    for (const path of ["/ui/", "/ui/assets/worker-b2.js"]) {
      const { headers } = await setUp().request("GET", path);
      expect(headers["content-security-policy"]).toMatch(/^default-src 'self';/);
      expect(headers["content-security-policy"]).not.toMatch(/script-src|unsafe-eval|https?:/);
      expect(headers).toMatchObject({ "x-content-type-options": "nosniff", "referrer-policy": "no-referrer" });
    }
  });

  it("redirects /ui to a relative ui/, which also works behind a proxy's path prefix", async () => {
    await expect(setUp().request("GET", "/ui")).resolves.toMatchObject({ status: 308, headers: { location: "ui/" } });
  });

  it("is served while the node starts, has no quorum, or belongs to no cluster", async () => {
    const throwNotReady = () => {
      throw new ServiceError("NOT_READY", "n1 is starting");
    };
    expect((await setUp({ replica: throwNotReady }).request("GET", "/ui/")).status).toBe(200);
    const { request, replica } = setUp();
    replica.failure = new OperationError("NO_QUORUM", "not-applied", "no");
    replica.overrides.configuration = undefined;
    expect((await request("GET", "/ui/")).status).toBe(200);
  });

  it.each(["/ui/assets/index-zz.js", "/ui/assets/", "/ui/assets", "/ui/nothing", "/ui/.hidden", "/uix"])(
    "returns a 404 problem document for %s",
    async (path) => {
      await expect(setUp().request("GET", path)).resolves.toMatchObject(notAppliedProblem(404, "NOT_FOUND"));
    },
  );

  it.each(["POST", "PUT", "DELETE"] as const)("rejects %s with 405", async (method) => {
    for (const path of ["/ui", "/ui/", "/ui/index.html", "/ui/assets/index-a1.js"]) {
      const response = await setUp().request(method, path);
      expect(response).toMatchObject(notAppliedProblem(405, "METHOD_NOT_ALLOWED"));
      expect(response.headers["allow"]).toBe("GET, HEAD");
    }
  });

  it("returns a 404 problem document if it has not been built", async () => {
    const { request } = createRestFixture();
    const response = await request("GET", "/ui/");
    expect(response).toMatchObject(notAppliedProblem(404, "NOT_FOUND"));
    expect(response.problem?.["detail"]).toContain("not built");
    await expect(request("GET", "/livez")).resolves.toMatchObject({ status: 200 });
  });

  it("rejects path traversal outside its folder", async () => {
    const { node, options } = setUp();
    const server = createHttpServer(node, options);
    const port = await server.listenAt({ host: "127.0.0.1", port: 0 });
    try {
      for (const path of [
        "../secret.txt",
        "assets/../../secret.txt",
        "%2e%2e/secret.txt",
        "..%2fsecret.txt",
        "%2e%2e%2fsecret.txt",
        "..%5csecret.txt",
        "..%00/secret.txt",
        "%252e%252e%252fsecret.txt",
        `/${parent}/secret.txt`,
        "//etc/passwd",
      ]) {
        const { status, text } = await getRawPath(port, `/ui/${path}`);
        expect(status, path).toBeGreaterThanOrEqual(400);
        expect(status, path).toBeLessThan(500);
        expect(text, path).toContain('"outcome":"not-applied"');
        expect(text, path).not.toMatch(/^secret$|root:/);
      }
    } finally {
      await server.stop(1_000);
    }
  });
});

/** Requests a path without normalizing it. */
function getRawPath(port: number, path: string): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const outgoing = httpRequest({ host: "127.0.0.1", port, path, timeout: hangMs, agent: false }, (response) => {
      let text = "";
      response.setEncoding("utf8");
      response.on("data", (part: string) => {
        text += part;
      });
      response.on("end", () => resolve({ status: response.statusCode ?? 0, text }));
    });
    outgoing.on("timeout", () => outgoing.destroy(new Error(`no answer for ${path}`)));
    outgoing.on("error", reject);
    outgoing.end();
  });
}
