import { randomUUID } from "node:crypto";
import { expect, it } from "vitest";
import type { CallKind, Runner } from "../operations/runner.ts";
import { createLeasesApi } from "./leases.ts";

/** The leases of a cluster in which a stalled node holds a copy of every call that the client may repeat. */
function createCluster() {
  const [live, copies] = [new Set<string>(), [] as (() => unknown)[]];
  async function runUnary(name: string, kind: CallKind, _method: unknown, request: { readonly id: string }) {
    const apply = () => {
      if (name === "revocation") return { revoked: live.delete(request.id) };
      const id = request.id || randomUUID();
      live.add(id);
      return { id, ttlMs: "1000" };
    };
    if (kind !== "write") copies.push(apply);
    return apply();
  }
  return { live, copies, leases: createLeasesApi({ runUnary } as unknown as Runner) };
}

it("R81: a late copy of a grant does not bring a revoked lease back", async () => {
  const { live, copies, leases } = createCluster();
  const { id } = await leases.grant(1_000);
  await leases.revoke(id);
  for (const copy of copies.toReversed()) copy();
  expect([copies.length, live.has(id)]).toEqual([2, false]);
});

it("R81: no copy of a revocation ends a later lease with the same chosen ID", async () => {
  const { live, copies, leases } = createCluster();
  await leases.revoke("worker-1");
  live.add("worker-1");
  for (const copy of copies) copy();
  expect([...live]).toEqual(["worker-1"]);
});
