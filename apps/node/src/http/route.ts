import {
  type AccessRule,
  type ErrorReason,
  type Operation,
  type RequestContext,
  nothing,
} from "@quorate/services/internal";
import type { FastifyReply, FastifyRequest } from "fastify";
import type { GenericSchema } from "valibot";
import type { Parameter } from "./query.ts";
import type { Body } from "./request-body.ts";

/** The parameters that a path can have, with their descriptions. `*` in a path stands for `key`. */
export const pathParameters = {
  key: "The key, percent-encoded. It may contain slashes.",
  machine: "The name of a state machine.",
  id: "The id of an instance of the machine.",
  failureId: "The `failureId` of a listed failure, percent-encoded.",
  name: "The id of the lease, or the name of the lock.",
} as const;

/** A request, decoded according to its route. */
export interface Decoded<Query = unknown, Content = unknown> {
  readonly params: Readonly<Record<keyof typeof pathParameters, string>>;
  readonly query: Query;
  readonly body: Content;
  readonly headers: FastifyRequest["headers"];
}

/** The part of a route that routing, validation and the OpenAPI document are derived from. */
interface Description<Query, Content, Result> {
  /** The `operationId` in the OpenAPI document. */
  readonly id: string;
  readonly summary: string;
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  readonly path: string;
  /** Any other query parameter is rejected. */
  readonly query?: { readonly [Name in keyof Query]: Parameter<Query[Name]> };
  readonly body?: Body<Content>;
  /** The maximum size of the request body. Default: `valueBytesMax`. */
  readonly bodyLimit?: number;
  /** The request headers that the route honours. A write without `If-Match` in this list rejects both conditional headers. */
  readonly headers?: readonly ("If-Match" | "If-None-Match" | "Last-Event-ID")[];
  /** The successful statuses with their meaning. The lowest is the default, and only 200 and 201 can have a body. */
  readonly statuses: Readonly<Record<number, string>>;
  /** The schema of a JSON response, or the media type of any other. */
  readonly result?: GenericSchema<Result> | string;
  /** Whether a response can have an ETag. */
  readonly hasEtag?: true;
  /** The error reasons besides those that every route has. */
  readonly errors?: readonly ErrorReason[];
}

/** A route that only decodes the request and encodes the response, and delegates the work to a service operation. */
interface OperationRoute<Query, Content, Input, Output, Result> extends Description<Query, Content, Result> {
  readonly operation: Operation<Input, Output>;
  /**
   * A write is authorized before its body is read, and again afterwards. The first check applies the operation's rule to the
   * path parameters; a route whose permission depends on the body gives another rule here.
   */
  readonly precheck?: AccessRule<unknown>;
  readonly input: (request: Decoded<Query, Content>) => NoInfer<Input>;
  /**
   * For a request that takes several operations, each with its own deadline. The later ones change the query, and fail
   * once the client has closed its side of the connection.
   */
  readonly repeat?: (invoke: (changes?: Readonly<Record<string, string>>) => Promise<Output>) => Promise<Output>;
  /** Returns the response body; may set the status and headers. */
  readonly output: (
    output: Output,
    reply: FastifyReply,
    request: Decoded<Query, Content>,
  ) => NoInfer<Result> | undefined;
}

/** A route that writes its response itself, without a deadline and without counting as a request in flight. */
interface RawRoute<Query> extends Description<Query, undefined, unknown> {
  readonly access: AccessRule<unknown>;
  readonly handle: (context: RequestContext, request: Decoded<Query>, reply: FastifyReply) => Promise<FastifyReply>;
}

export type Route = OperationRoute<AnyQuery, unknown, unknown, unknown, unknown> | RawRoute<AnyQuery>;

type AnyQuery = Readonly<Record<string, unknown>>;

/** Checks a route against the types of its operation and schemas. */
export function defineRoute<Input, Output, Query = object, Content = undefined, Result = unknown>(
  declared: OperationRoute<Query, Content, Input, Output, Result> | RawRoute<Query>,
): Route {
  return declared as unknown as Route;
}

/** The permission of a route that needs no credentials. */
export const publicAccess: AccessRule<unknown>["permission"] = () => nothing;

/** The methods that a route serves. An event stream has no HEAD, because it would never end. */
export function methodsOf({ method, result }: Route): readonly string[] {
  return method === "GET" && result !== "text/event-stream" ? ["GET", "HEAD"] : [method];
}

/** The rule that decides who may use a route. */
export function accessRuleOf(declared: Route): AccessRule<unknown> {
  return "access" in declared ? declared.access : (declared.precheck ?? declared.operation);
}
