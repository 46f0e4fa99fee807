import { type AccessRule, effectOperations } from "@quorate/services/internal";
import * as v from "valibot";
import { type Body, defineJsonBody } from "../request-body.ts";
import { type Route, defineRoute } from "../route.ts";
import { arrayOf, boolean, withDescription, integer, string, ttl } from "../schemas.ts";
import { tryOrUndefined } from "../../base/try.ts";

const { countMax, waitMsMax } = effectOperations;
const id = string("The id of the instance.");
const effectId = string("Globally unique, and the same in every attempt. Use it as an idempotency key.");
const claim = string("Identifies one attempt.");
const version = v.optional(integer("The version of the machine that the worker is written for; 0 if unknown."), 0);
const accepted = v.object({
  accepted: boolean("False if nothing changed, because the effect or the attempt had already ended."),
});
/** The body names the instance, so it is read only if the caller has write permission for at least one instance. */
const precheck = effectOperations.workerRule as AccessRule<unknown>;

/**
 * Tolerates an output that JSON would change, such as a 64-bit integer. The request must not fail, because the effect's
 * handler has succeeded.
 */
function tolerateUnstorableOutput<Content>(body: Body<Content>): Body<Content> {
  const read = (bytes: Uint8Array): Content => {
    try {
      return body.read(bytes);
    } catch (error) {
      const fields = tryOrUndefined((): unknown => JSON.parse(Buffer.from(bytes).toString()));
      if (typeof fields !== "object" || fields === null || !("output" in fields)) throw error;
      // If the error was in a field other than `output`, the second parse throws it again.
      const output = effectOperations.unstorableOutput(error as Error);
      return body.read(Buffer.from(JSON.stringify({ ...fields, output })));
    }
  };
  return { ...body, read };
}

/** The routes for effect workers. */
export const effectRoutes: readonly Route[] = [
  defineRoute({
    id: "pollEffects",
    summary: "Claim effects that are ready to run, and wait if there are none",
    method: "POST",
    path: "/v1/effects/:machine/poll",
    body: defineJsonBody(
      {
        types: arrayOf(string(), "The effect types that the worker can run."),
        limit: v.optional(integer("The maximum number of effects to claim.", 0, countMax), 1),
        waitMs: v.optional(integer("How long to wait, in milliseconds.", 0, waitMsMax), waitMsMax),
        worker: v.optional(string("A unique id. The worker's claims then end when it stops polling."), ""),
        version,
        ttlMs: v.optional(ttl("How long the claims of `worker` outlast its last poll. Default: 10000.")),
        sequence: v.optional(integer("A number that increases with each poll of `worker`."), 0),
        running: v.optional(
          arrayOf(v.strictObject({ id, claim }), "Every claim that the worker holds. Its other claims are released."),
        ),
      },
      { types: ["email"], limit: 1, waitMs: 30_000 },
    ),
    statuses: { 200: "The claimed effects; none if the wait has ended." },
    result: v.object({
      effects: arrayOf(
        v.object({
          id,
          effectId,
          claim,
          name: string(),
          type: string(),
          input: v.optional(withDescription(v.unknown(), "The input of the effect, any JSON value.")),
          attempt: integer("The number of this attempt, starting at 1."),
          timeoutMs: integer(),
          version: integer("The version of the machine that started the effect."),
          traceparent: v.optional(string("The W3C trace context of the transition that started the effect.")),
          usesOutput: boolean("False if no transition receives the output."),
        }),
      ),
      cancelled: arrayOf(claim, "The claims in `running` that have ended."),
    }),
    errors: ["UNKNOWN_MACHINE"],
    operation: effectOperations.poll,
    input: ({ params: { machine }, body }) => ({
      ...body,
      machine,
      ttlMs: body.ttlMs ?? 0,
      running: body.running ?? [],
    }),
    output: ({ effects, cancelled }) => ({
      effects: effects.map(({ inputJson, ...effect }) => ({
        ...effect,
        traceparent: effect.traceparent || undefined,
        input: inputJson === "" ? undefined : (JSON.parse(inputJson) as unknown),
      })),
      cancelled,
    }),
  }),
  defineRoute({
    id: "completeEffect",
    summary: "Report the output of an effect, and run its onDone transition",
    method: "POST",
    path: "/v1/effects/:machine/complete",
    body: tolerateUnstorableOutput(
      defineJsonBody(
        {
          id,
          effectId,
          claim: v.optional(claim, ""),
          version,
          output: v.optional(withDescription(v.unknown(), "The output, any JSON value.")),
        },
        { id: "1", effectId: "ID", output: "sent" },
      ),
    ),
    statuses: { 200: "The effect is no longer pending." },
    result: accepted,
    errors: ["UNKNOWN_MACHINE", "MACHINE_OUTDATED"],
    operation: effectOperations.complete,
    precheck,
    input: ({ params: { machine }, body: { output, ...body } }) => ({
      ...body,
      machine,
      outputJson: JSON.stringify(output) ?? "",
    }),
    output: (result) => ({ accepted: result.accepted }),
  }),
  defineRoute({
    id: "failEffect",
    summary: "Report that an attempt of an effect has failed",
    method: "POST",
    path: "/v1/effects/:machine/fail",
    body: defineJsonBody(
      {
        id,
        claim,
        version,
        message: string("What went wrong."),
        code: v.optional(string("An error code."), ""),
        data: v.optional(withDescription(v.unknown(), "Details, any JSON value.")),
        stack: v.optional(string("A stack trace, which is kept if the effect is listed as a failure."), ""),
        retryAfterMs: v.optional(
          integer("The delay before the next attempt, up to 24 hours; 0 for the usual backoff."),
          0,
        ),
        permanent: v.optional(boolean("Do not retry the effect."), false),
      },
      { id: "1", claim: "CLAIM", message: "connection refused" },
    ),
    statuses: { 200: "The attempt has ended." },
    result: accepted,
    errors: ["UNKNOWN_MACHINE", "MACHINE_OUTDATED"],
    operation: effectOperations.fail,
    precheck,
    input: ({ params: { machine }, body: { data, ...body } }) => ({
      ...body,
      machine,
      dataJson: JSON.stringify(data) ?? "",
    }),
    output: (result) => result,
  }),
];
