import { relative } from "node:path";
import { fastifyStatic } from "@fastify/static";
import type { FastifyInstance } from "fastify";

/** The path of the UI. */
const prefix = "/ui/";

/** The UI may load its own files and call this node, and nothing else. */
const policy = [
  "default-src 'self'",
  // Editors and plots set styles at run time; small images and fonts are inlined in the style sheets.
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self' data:",
  "font-src 'self' data:",
  "worker-src 'self' blob:",
  "object-src 'none'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join("; ");

const headers: Readonly<Record<string, string>> = {
  "content-security-policy": policy,
  "x-content-type-options": "nosniff",
  "referrer-policy": "no-referrer",
};

/** Serves the static files of the UI. They need no replica, quorum or membership. */
export function addUiRoutes(server: FastifyInstance, folder: string): void {
  // The redirect is relative, so that a proxy can add a path prefix.
  server.get("/ui", (_, reply) => reply.redirect("ui/", 308));
  server.register(fastifyStatic, {
    root: folder,
    prefix,
    dotfiles: "ignore",
    // The build writes a compressed copy beside each compressible file.
    preCompressed: true,
    decorateReply: false,
    // A missing build is reported in the response instead.
    suppressWarning: true,
    setHeaders: (reply, path) =>
      void reply.headers({ ...headers, "cache-control": cacheControlFor(relative(folder, path)) }),
  });
}

/** The 404 message for a path under `/ui/`. */
export function missingFileMessage(path: string): string {
  if (path !== prefix && path !== `${prefix}index.html`) return `the UI has no file ${path}`;
  return "the UI is not built; run `npm start`, or `npm run build` in apps/visualizer, then reload";
}

/** Files in `assets` can be cached indefinitely, because their names contain a content hash. */
function cacheControlFor(path: string): string {
  return /^assets[\\/]/.test(path) ? "public, max-age=31536000, immutable" : "no-cache";
}
