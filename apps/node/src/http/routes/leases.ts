import { leaseOperations, lockOperations } from "@quorate/services/internal";
import * as v from "valibot";
import { stringParameter } from "../query.ts";
import { defineJsonBody } from "../request-body.ts";
import { type Route, defineRoute } from "../route.ts";
import { arrayOf, boolean, integer, next, string, ttl } from "../schemas.ts";

const bodyLimit = 64 * 1024;
const ttlMs = ttl("The TTL of the lease in milliseconds, between 1 second and 24 hours.");
const lease = string("The id of the lease.");
const fence = integer("The fencing token, which increases with every acquisition.", 1);
const value = string("A description of the holder.");

/** The routes for leases and locks. */
export const leaseRoutes: readonly Route[] = [
  defineRoute({
    id: "listLeases",
    summary: "List the ids of all leases",
    method: "GET",
    path: "/v1/leases",
    query: { after: stringParameter("The `next` of the previous page.") },
    statuses: { 200: "One page of lease ids." },
    result: v.object({ leases: arrayOf(lease), next }),
    operation: leaseOperations.list,
    input: ({ query: { after = "" } }) => ({ after, limit: 0 }),
    output: (page) => ({ leases: page.ids, next: page.next || null }),
  }),
  defineRoute({
    id: "grantLease",
    summary: "Grant a lease",
    method: "POST",
    path: "/v1/leases",
    body: defineJsonBody({ ttlMs }, { ttlMs: 10_000 }),
    bodyLimit,
    statuses: { 201: "The new lease." },
    result: v.object({ lease, ttlMs }),
    operation: leaseOperations.grant,
    input: ({ body }) => ({ id: "", ...body }),
    output: (granted) => ({ lease: granted.id, ttlMs: granted.ttlMs }),
  }),
  defineRoute({
    id: "getLease",
    summary: "Show the remaining time and the keys of a lease",
    method: "GET",
    path: "/v1/leases/:name",
    statuses: { 200: "The lease." },
    result: v.object({ ttlMs, remainingMs: integer(), keys: arrayOf(string(), "The attached keys.") }),
    errors: ["LEASE_NOT_FOUND"],
    operation: leaseOperations.timeToLive,
    input: ({ params }) => ({ id: params.name }),
    output: (shown) => shown,
  }),
  defineRoute({
    id: "revokeLease",
    summary: "Revoke a lease, which deletes its keys and releases its locks",
    method: "DELETE",
    path: "/v1/leases/:name",
    bodyLimit,
    statuses: { 204: "The lease no longer exists." },
    operation: leaseOperations.revoke,
    input: ({ params }) => ({ id: params.name }),
    output: () => undefined,
  }),
  defineRoute({
    id: "keepLeaseAlive",
    summary: "Restart the TTL of a lease",
    method: "POST",
    path: "/v1/leases/:name/keep-alive",
    bodyLimit,
    statuses: { 200: "The lease was renewed." },
    result: v.object({ ttlMs }),
    errors: ["LEASE_NOT_FOUND"],
    operation: leaseOperations.keepAlive,
    input: ({ params }) => ({ id: params.name }),
    output: (renewed) => renewed,
  }),
  defineRoute({
    id: "getLock",
    summary: "Show the holder of a lock",
    method: "GET",
    path: "/v1/locks/:name",
    statuses: { 200: "The state of the lock. `fence` and `value` are null while it is free." },
    result: v.object({ held: boolean(), fence: v.nullable(fence), value: v.nullable(value), waiting: integer() }),
    operation: lockOperations.holder,
    input: ({ params: { name } }) => ({ name, waitMs: 0 }),
    output: (lock) => {
      const held = lock.fence > 0;
      return { held, fence: held ? lock.fence : null, value: held ? lock.value : null, waiting: lock.waiting };
    },
  }),
  defineRoute({
    id: "acquireLock",
    summary: "Acquire a lock with the given lease or a new one; the node keeps the lease alive while the request waits",
    method: "POST",
    path: "/v1/locks/:name/acquire",
    body: defineJsonBody(
      {
        ttlMs: v.optional(
          ttl("The TTL of a new lease in milliseconds, between 1 second and 24 hours. Not with `lease`."),
        ),
        waitMs: v.optional(integer("How long to wait for the lock, in milliseconds.", 0, lockOperations.waitMsMax), 0),
        lease: v.optional(lease),
        value: v.optional(value, ""),
      },
      { ttlMs: 10_000, waitMs: 5_000 },
    ),
    bodyLimit,
    statuses: { 200: "The lock was acquired. Keep the lease alive to hold it." },
    result: v.object({ fence, lease }),
    errors: ["LOCKED", "LEASE_NOT_FOUND"],
    operation: lockOperations.acquireWithKeepAlive,
    input: ({ params: { name }, body }) => ({ name, ...body }),
    output: (acquired) => acquired,
  }),
  defineRoute({
    id: "releaseLock",
    summary: "Release a lock, or leave its wait queue",
    method: "POST",
    path: "/v1/locks/:name/release",
    body: defineJsonBody({ lease, fence: v.optional(fence) }, { lease: "ID", fence: 17 }),
    bodyLimit,
    statuses: { 200: "Whether the lease held the lock or waited for it." },
    result: v.object({ released: boolean() }),
    operation: lockOperations.release,
    input: ({ params: { name }, body }) => ({ name, by: "", ...body }),
    output: (released) => released,
  }),
];
