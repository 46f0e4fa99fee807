import type { FastifyReply } from "fastify";
import { type ServiceError, type ErrorReason, wireStatus } from "@quorate/services/base/error";
import * as v from "valibot";
import { entityTag } from "./etag.ts";
import { described, integer, string } from "./schemas.ts";

/** The content type of every error (RFC 9457). */
export const problemType = "application/problem+json";

/** The body of every error response. */
export const problemSchema: v.GenericSchema = v.object({
  type: string("A URI that identifies the reason."),
  title: string("The HTTP status text."),
  status: integer("The HTTP status code.", 400, 599),
  detail: string("A message for people. Its wording may change."),
  reason: string("A stable code for programs, such as REVISION_MISMATCH."),
  outcome: described(v.picklist(["not-applied", "applied", "unknown"]), "Whether the request took effect."),
  metadata: v.optional(described(v.record(v.string(), v.string()), "Details such as limits and the current revision.")),
  refusal: v.optional(
    described(v.object({ code: string(), details: v.optional(v.unknown()) }), "The rejection of a transition."),
  ),
});

/** Programs send a bearer token; a browser prompts for it as a password. Chromium reads one challenge per header line. */
const challenges = ['Bearer realm="quorate"', 'Basic realm="quorate", charset="UTF-8"'];

/** An error of the HTTP edge itself, which no operation has. */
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

  constructor(
    status: number,
    reason: HttpError["reason"],
    message: string,
    headers: Readonly<Record<string, string>> = {},
  ) {
    super(message);
    this.name = "HttpError";
    this.status = status;
    this.reason = reason;
    this.headers = headers;
  }
}

/** The refusal of a path whose escapes are none, or are no text. */
export function malformedPath(): HttpError {
  const detail = "the key or id in the path is not valid percent-encoded UTF-8; write a % itself as %25";
  return new HttpError(400, "INVALID_ARGUMENT", detail);
}

/** Answers with an operation's error; where it tells the key's revision, that is the entity tag. */
export function sendServiceError(reply: FastifyReply, error: ServiceError): FastifyReply {
  const { http, retryAfterSeconds } = wireStatus[error.reason];
  const revision = error.metadata["currentRevision"];
  if (revision !== undefined) reply.header("etag", entityTag(revision));
  if (error.reason === "UNAUTHENTICATED") reply.header("www-authenticate", challenges);
  if (retryAfterSeconds !== undefined) reply.header("retry-after", String(retryAfterSeconds));
  return sendProblem(reply, http, error.reason, error.message, error.outcome, factsOf(error));
}

/** The refusal of a machine is JSON of its own; everything else is small texts. */
function factsOf({ reason, metadata }: ServiceError): object {
  const { code, details } = metadata;
  if (reason === "REJECTED_BY_TRANSITION" && code !== undefined) {
    return { refusal: { code, ...(details === undefined ? {} : { details: JSON.parse(details) }) } };
  }
  return Object.keys(metadata).length > 0 ? { metadata } : {};
}

/** Answers with an error of the edge itself; nothing was applied. */
export function sendHttpError(reply: FastifyReply, error: HttpError): FastifyReply {
  return sendProblem(reply.headers(error.headers), error.status, error.reason, error.message, "not-applied");
}

function sendProblem(
  reply: FastifyReply,
  status: number,
  reason: ErrorReason | HttpError["reason"],
  detail: string,
  outcome: string,
  facts: object = {},
): FastifyReply {
  const title = titleOf(status);
  const type = `https://quorate.dev/problems/${reason.toLowerCase().replaceAll("_", "-")}`;
  // As bytes: to text the framework adds a charset, which this media type does not have.
  const body = Buffer.from(JSON.stringify({ type, title, status, detail, reason, outcome, ...facts }));
  return reply.code(status).header("content-type", problemType).send(body);
}

/** What HTTP calls a status. */
export function titleOf(status: number): string {
  // An import would load all that the module can do, its client of WebSockets too, at every start.
  return process.getBuiltinModule("node:http").STATUS_CODES[status] ?? "Error";
}
