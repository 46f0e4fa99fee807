import type { FastifyReply } from "fastify";
import { type ErrorReason, type ServiceError, wireStatus } from "@quorate/services/internal";
import * as v from "valibot";
import { formatEntityTag } from "./etag.ts";
import { withDescription, integer, string } from "./schemas.ts";

/** The content type of every error (RFC 9457). */
export const problemType = "application/problem+json";

/** The body of every error response. */
export const problemSchema: v.GenericSchema = v.object({
  type: string("A URI that identifies the reason."),
  title: string("The HTTP status text."),
  status: integer("The HTTP status code.", 400, 599),
  detail: string("A message for people. Its wording may change."),
  reason: string("A stable code for programs, such as REVISION_MISMATCH."),
  outcome: withDescription(v.picklist(["not-applied", "applied", "unknown"]), "Whether the request took effect."),
  metadata: v.optional(
    withDescription(v.record(v.string(), v.string()), "Details such as limits and the current revision."),
  ),
  refusal: v.optional(
    withDescription(v.object({ code: string(), details: v.optional(v.unknown()) }), "The rejection of a transition."),
  ),
});

const bearerChallenge = 'Bearer realm="quorate"';
/** A browser prompts for the token as a password. Chromium reads one challenge per header line. */
const challenges = [bearerChallenge, 'Basic realm="quorate", charset="UTF-8"'];

/** An error of the HTTP layer, raised before any operation runs. */
export class HttpError extends Error {
  readonly status: number;
  readonly reason:
    | "NOT_FOUND"
    | "METHOD_NOT_ALLOWED"
    | "VALUE_TOO_LARGE"
    | "INVALID_ARGUMENT"
    | "HOST_NOT_ALLOWED"
    | "ORIGIN_NOT_ALLOWED";
  readonly headers: Readonly<Record<string, string>>;

  constructor(status: number, reason: HttpError["reason"], message: string, headers: HttpError["headers"] = {}) {
    super(message);
    this.name = "HttpError";
    this.status = status;
    this.reason = reason;
    this.headers = headers;
  }
}

/** Creates the error for a request that violates HTTP or uses an unsupported part of it. */
export function invalidRequestError(status: number, detail: string, headers?: HttpError["headers"]): HttpError {
  return new HttpError(status, "INVALID_ARGUMENT", detail, headers);
}

/** The error for a path with an invalid percent-encoding. */
export function malformedPathError(): HttpError {
  const detail = "the key or id in the path must be percent-encoded UTF-8; write a literal % as %25";
  return new HttpError(400, "INVALID_ARGUMENT", detail);
}

/** Sends the error of an operation. If it includes the current revision, that is also the ETag. */
export function sendServiceError(reply: FastifyReply, error: ServiceError): FastifyReply {
  const { http, retryAfterSeconds } = wireStatus[error.reason];
  const revision = error.metadata["currentRevision"];
  if (revision !== undefined) reply.header("etag", formatEntityTag(revision));
  if (error.reason === "UNAUTHENTICATED") {
    // By convention this header marks a script, such as the console, that would never see the error behind a prompt.
    reply.header("www-authenticate", "x-requested-with" in reply.request.headers ? bearerChallenge : challenges);
  }
  if (retryAfterSeconds !== undefined) reply.header("retry-after", String(retryAfterSeconds));
  return sendProblem(reply, http, error.reason, error.message, error.outcome, problemExtensionsOf(error));
}

/** The rejection of a transition carries JSON details; other errors carry string metadata. */
function problemExtensionsOf({ reason, metadata }: ServiceError): object {
  const { code, details } = metadata;
  if (reason === "REJECTED_BY_TRANSITION" && code !== undefined) {
    return { refusal: { code, ...(details === undefined ? {} : { details: JSON.parse(details) }) } };
  }
  return Object.keys(metadata).length > 0 ? { metadata } : {};
}

/** Sends an error of the HTTP layer, whose outcome is always not-applied. */
export function sendHttpError(reply: FastifyReply, error: HttpError): FastifyReply {
  return sendProblem(reply.headers(error.headers), error.status, error.reason, error.message, "not-applied");
}

function sendProblem(
  reply: FastifyReply,
  status: number,
  reason: ErrorReason | HttpError["reason"],
  detail: string,
  outcome: string,
  extensions: object = {},
): FastifyReply {
  const title = reasonPhraseOf(status);
  const type = `https://quorate.dev/problems/${reason.toLowerCase().replaceAll("_", "-")}`;
  // Sent as bytes, because Fastify adds a charset to text, and this media type has none.
  const body = Buffer.from(JSON.stringify({ type, title, status, detail, reason, outcome, ...extensions }));
  return reply.code(status).header("content-type", problemType).send(body);
}

/** The reason phrase of a status code. */
export function reasonPhraseOf(status: number): string {
  // An ESM import would also load the module's lazy exports, such as its WebSocket client, at every startup.
  return process.getBuiltinModule("node:http").STATUS_CODES[status] ?? "Error";
}
