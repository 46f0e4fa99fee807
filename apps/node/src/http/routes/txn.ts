import { type Txn, TxnError, type TxnStep, readTxnDocument, txnOutcomes } from "@quorate/protos/contract";
import { anyUser, invalidArgument, kvOperations } from "@quorate/services/internal";
import * as v from "valibot";
import { txnResultToJson } from "../../base/json-value.ts";
import { parseJsonBody } from "../request-body.ts";
import { type Route, defineRoute } from "../route.ts";
import { arrayOf, boolean, withDescription, integer, revision, string, ttl, valueFields, version } from "../schemas.ts";

const key = { key: string() };
const instance = { machine: string(), id: string() };
const subject = v.union([v.strictObject(key), v.strictObject(instance)]);
const comparison = withDescription(
  v.partial(
    v.strictObject({
      ...key,
      ...instance,
      result: v.picklist(["EQUAL", "NOT_EQUAL", "GREATER", "LESS"]),
      revision,
      version,
      ...valueFields,
      absent: v.literal(true),
    }),
  ),
  "Compares one of `revision`, `version`, the value or `absent`, of either `key` or `machine` and `id`.",
);
const expiry = {
  ttlMs: v.optional(
    v.union([
      ttl("Delete the key after this many milliseconds. Cannot be combined with `lease`."),
      withDescription(v.literal("none"), "Remove the TTL or lease, which a put of a compared key otherwise keeps."),
    ]),
  ),
  lease: v.optional(string()),
};
const step = v.union([
  v.strictObject({ get: subject }),
  v.strictObject({ put: v.strictObject({ ...key, ...valueFields, ...expiry }) }),
  v.strictObject({ delete: subject }),
  v.strictObject({ execute: v.strictObject({ ...instance, transition: string(), input: v.optional(v.unknown()) }) }),
]);
const document = v.partial(v.strictObject({ compare: arrayOf(comparison), then: arrayOf(step), else: arrayOf(step) }));
const stepResult = v.partial(
  v.object({
    ...key,
    ...valueFields,
    value: v.nullable(string("Null if the key does not exist.")),
    state: v.unknown(),
    output: v.unknown(),
    created: boolean(),
    deleted: integer(),
    revision: v.nullable(revision),
    version,
  }),
);

/** Unlike other bodies, this one may exceed `--max-value-bytes`. As empty objects, it would take 130 MiB of the heap. */
const bodyElementsMax = 500_000;

/** The route for transactions. The client's parser validates the body; the schema only documents it. */
export const txnRoute: Route = defineRoute({
  id: "transact",
  summary: "Evaluate comparisons and run one of two branches atomically",
  method: "POST",
  path: "/v1/txn",
  body: {
    json: {
      schema: document,
      example: {
        compare: [{ key: "a", absent: true }],
        then: [{ put: { key: "a", value: "1" } }],
        else: [{ get: { key: "a" } }],
      },
    },
    read: (bytes) => parseTxn(parseJsonBody(bytes, bodyElementsMax)),
  },
  // Fits the largest gRPC message, 4 MiB, in base64. The service limits the values.
  bodyLimit: 6 * 1024 * 1024,
  statuses: { 200: "Whether all comparisons held, and one result for each operation of the branch that ran." },
  result: v.object({ succeeded: boolean(), results: arrayOf(stepResult) }),
  errors: [
    "LEASE_NOT_FOUND",
    "LOCKED",
    "UNKNOWN_MACHINE",
    "UNKNOWN_TRANSITION",
    "REJECTED_BY_TRANSITION",
    "TRANSITION_FAILED",
  ],
  operation: kvOperations.txn,
  precheck: { permission: () => anyUser },
  input: ({ body }) => body,
  output: (response, _, { body }) => ({
    succeeded: response.succeeded,
    results: txnOutcomes(body, response).map(({ stateJson, outputJson, ...outcome }) => {
      const state = stateJson === undefined ? {} : { state: JSON.parse(stateJson) };
      const output = outputJson === undefined ? {} : { output: JSON.parse(outputJson) };
      return txnResultToJson({ ...state, ...output, ...outcome });
    }),
  }),
});

function parseTxn(given: unknown): Txn<TxnStep> {
  try {
    return readTxnDocument(given, (input) => (input === undefined ? "" : JSON.stringify(input)));
  } catch (error) {
    throw error instanceof TxnError ? invalidArgument("body", error.message) : error;
  }
}
