import { type ExpectedContent, type WriteRequestReceived, txnOf, txnResponseOf } from "@quorate/protos/codecs";
import type { Current } from "@quorate/replica";
import { costOfPageWrite, leastCost } from "../../store/admission/cost.ts";
import { anyUser, keyPermission, machinePermission, rangePermission } from "../../store/auth/context.ts";
import type { RequiredPermission } from "../../store/auth/rights.ts";
import { type WriteResult, getKey } from "../../store/kv/kv.ts";
import { keyPrefix, listKeys } from "../../store/kv/list.ts";
import { listKeysWithTtl } from "../../store/leases/lease.ts";
import { readKeys } from "../../store/txn/txn.ts";
import {
  type DeletedPage,
  type PrefixDeletion,
  deletePrefix as deleteKeysWithPrefix,
  deletedKeysMax,
} from "../../store/writes/delete-prefix.ts";
import * as writes from "../../store/writes/write.ts";
import type { Operation, Service } from "../operation.ts";
import { afterIntents } from "./after-intents.ts";
import { type OutputOf, type DeleteOptions, type InputOf, expiryOf, withCondition } from "./fields.ts";
import { importKeys } from "./import.ts";
import { deleteState, execute, readState } from "./machines.ts";
import { keyReadCost, keyWriteRule, pageCost, txnCost, txnLane } from "./rules.ts";
import { invalidArgument } from "../../store/base/error.ts";

export const get: Operation<InputOf<"get">, OutputOf<"get">> = {
  permission: ({ key }) => keyPermission("read", key),
  cost: keyReadCost,
  run: (context, { key }, { deadline }) => getKey(context, key, deadline).then(toGetResponse),
};

function toGetResponse(current: Current | undefined): OutputOf<"get"> {
  if (current === undefined) return { kind: "get", value: undefined, revision: "", version: 0 };
  return { kind: "get", value: current.payload, revision: current.revision, version: current.version };
}

export const put: Operation<writes.Put, OutputOf<"put">> = {
  ...keyWriteRule,
  acceptsIdempotencyKey: true,
  // This is not an `async` function, because that would cost several more allocations per put.
  run: afterIntents((context, input, { deadline }) => writes.put(context, input, deadline).then(toPutResponse)),
};

/** A put whose condition comes from a `WriteRequest`. */
export const write: Operation<writes.Put & { readonly condition?: ExpectedContent | undefined }, OutputOf<"put">> = {
  ...put,
  run(context, input, call) {
    const { condition } = input;
    if (condition?.kind === "revision" && condition.revision === "") {
      throw invalidArgument("revision", "revision must not be empty");
    }
    return put.run(context, input, call);
  },
};

function toPutResponse({ revision, version, created }: WriteResult): OutputOf<"put"> {
  return { kind: "put", revision, version, created };
}

export const remove: Operation<DeleteOptions & { key: string }, OutputOf<"delete">> = {
  ...keyWriteRule,
  acceptsIdempotencyKey: true,
  run: afterIntents(async (context, input, { deadline }) => {
    return { kind: "delete", deleted: await writes.remove(context, withCondition(input), deadline) };
  }),
};

export const deletePrefix: Operation<PrefixDeletion, DeletedPage> = {
  // The response names a key, so the caller must be able to read it.
  permission: ({ prefix }) => ({
    kind: "each",
    wanted: (["write", "read"] as const).map((right) => ({ right, on: keyPrefix + prefix, isWhole: true })),
  }),
  cost: () => costOfPageWrite(deletedKeysMax),
  run: (context, input, { deadline }) => deleteKeysWithPrefix(context, input, deadline),
};

export const compareAndSet: Operation<InputOf<"compareAndSet">, OutputOf<"compareAndSet">> = {
  ...keyWriteRule,
  run: afterIntents(async (context, { key, expected, value }, call) => {
    if (expected === undefined || (expected.kind === "revision" && expected.revision === "")) {
      throw invalidArgument("expected", "compare-and-set requires either a non-empty `revision` or `absent`");
    }
    const { revision, version } = await writes.put(context, { key, value, condition: expected }, call.deadline);
    return { kind: "compareAndSet", revision, version };
  }),
};

export const list: Operation<InputOf<"list">, OutputOf<"list">> = {
  permission: ({ keys, prefix }) =>
    keys.length === 0
      ? rangePermission(undefined, prefix)
      : combinePermissions(keys.map((key) => get.permission({ key }))),
  cost: pageCost,
  async run(context, query, { deadline }) {
    const read = query.withTtl === true ? listKeysWithTtl : query.keys.length > 0 ? readKeys : listKeys;
    const { entries, next = "", compared } = await read(context, query, deadline);
    return { kind: "list", entries, next, mark: "", ...(compared && { compared }) };
  },
};

const stepOperations = { get, put, expiringPut: put, delete: remove, execute, readState, deleteState };

export const txn: Operation<InputOf<"txn">, OutputOf<"txn">> = {
  // The permissions of both branches are required. A comparison counts as a read because its result is observable.
  permission: ({ compare, success, failure }) =>
    combinePermissions([
      ...compare.map(({ key, machine, id }) =>
        key === "" ? machinePermission("read", machine, id) : get.permission({ key }),
      ),
      ...[...success, ...failure].map((step) =>
        step === undefined ? anyUser : stepOperations[step.kind].permission(step as never),
      ),
    ]),
  acceptsIdempotencyKey: true,
  lane: txnLane,
  cost: txnCost,
  run: (context, { idempotencyKey, ...input }, { deadline }) =>
    writes.runTxn(context, { txn: { ...input, kind: "txn" }, idempotencyKey }, deadline),
};

export const KV: Service<"KV"> = {
  Get: get,
  Put: put,
  Delete: remove,
  DeletePrefix: deletePrefix,
  Import: importKeys,
  List: list,
  CompareAndSet: {
    ...keyWriteRule,
    run: (context, { key, value, ...request }, call) =>
      compareAndSet.run(context, { key, value, expected: conditionOf(request) }, call),
  },
  Write: {
    ...keyWriteRule,
    acceptsIdempotencyKey: true,
    run(context, { key, value, idempotencyKey, ...request }, call) {
      const [condition, expiry] = [conditionOf(request), expiryOf(request)];
      return write.run(context, { key, value, condition, expiry, idempotencyKey }, call);
    },
  },
  Txn: {
    permission: (request) => txn.permission(txnOf(request)),
    lane: txnLane,
    cost: (request) => txnCost(txnOf(request)),
    run: async (context, request, call) => txnResponseOf(await txn.run(context, txnOf(request), call)),
  },
  TxnOnce: {
    permission: (request) => (request.txn === null ? anyUser : txn.permission(txnOf(request.txn))),
    lane: txnLane,
    cost: (request) => (request.txn === null ? leastCost : txnCost(txnOf(request.txn))),
    async run(context, { idempotencyKey, txn: request }, call) {
      if (request === null) throw invalidArgument("txn", "txn is required");
      return txnResponseOf(await txn.run(context, { ...txnOf(request), idempotencyKey }, call));
    },
  },
};

function conditionOf(request: Pick<WriteRequestReceived, "expected" | "revision">): ExpectedContent | undefined {
  if (request.expected === "absent") return { kind: "absent" };
  return request.revision === undefined ? undefined : { kind: "revision", revision: request.revision };
}

function combinePermissions(permissions: readonly RequiredPermission[]): RequiredPermission {
  return { kind: "each", wanted: permissions.flatMap((one) => (one.kind === "each" ? one.wanted : [])) };
}
