import { OperationError, type StoredRegister } from "@quorate/replica";
import type { Ballot, ProposerId } from "@quorate/synod";
import { zeroBallot } from "@quorate/synod";
import { describe, expect, it, vi } from "vitest";
import { notAppliedProblem, createRestFixture } from "../rest.test-support.ts";

const createBallot = (counter: number): Ballot => ({ epoch: 3, counter, proposer: "p1" as ProposerId });

const stored: readonly StoredRegister[] = [
  {
    key: "kv/a",
    promised: createBallot(8),
    accepted: createBallot(7),
    bytes: 120,
    content: { kind: "value", revision: "3.7.p1.0", version: 2 },
  },
  {
    key: "kv/b",
    promised: createBallot(5),
    accepted: createBallot(5),
    bytes: 60,
    content: { kind: "deleted", collection: "waiting" },
  },
  { key: "kv/c", promised: createBallot(9), accepted: zeroBallot, bytes: 0, content: { kind: "promise" } },
];

const nullFields = { revision: null, version: null, collection: null };

describe("GET /v1/registers", () => {
  it("returns the ballots, revision, version and garbage collection state of each local register", async () => {
    const { request, replica } = createRestFixture();
    vi.spyOn(replica, "inspect").mockResolvedValue({ registers: stored, last: true });
    const { status, type, text } = await request("GET", "/v1/registers");
    expect({ status, type }).toEqual({ status: 200, type: "application/json; charset=utf-8" });
    const a = { key: "kv/a", kind: "value", promised: "3.8.p1", accepted: "3.7.p1", bytes: 120 };
    const b = { key: "kv/b", kind: "deleted", promised: "3.5.p1", accepted: "3.5.p1", bytes: 60 };
    const c = { key: "kv/c", kind: "promise", promised: "3.9.p1", accepted: null, bytes: 0 };
    expect(JSON.parse(text)).toEqual({
      storeId: replica.status().store,
      registers: [
        { ...a, ...nullFields, revision: "3.7.p1.0", version: 2 },
        { ...b, ...nullFields, collection: "waiting" },
        { ...c, ...nullFields },
      ],
      next: null,
    });
  });

  it("passes prefix, after and limit to the replica, and returns the cursor of the next page", async () => {
    const { request, replica } = createRestFixture();
    vi.spyOn(replica, "inspect").mockResolvedValue({ registers: stored, last: false });
    const { text } = await request("GET", "/v1/registers?prefix=kv%2Fa%20b%2Bc&after=kv%2F%E2%82%AC&limit=3");
    expect(replica.inspect).toHaveBeenCalledExactlyOnceWith({ prefix: "kv/a b+c", after: "kv/€", entriesMax: 3 });
    expect(JSON.parse(text)).toMatchObject({ next: "kv/c" });
    await request("GET", "/v1/registers?prefix=&after=");
    expect(replica.inspect).toHaveBeenLastCalledWith({ prefix: "", after: undefined, entriesMax: 100 });
  });

  it.each([
    "limit=0",
    "limit=1001",
    "limit=x",
    "limit=1.5",
    "limit=1e2",
    "limit=0x10",
    "limit=1&limit=2",
    "prefix=a&prefix=b",
    "prefix=%",
    "prefix=%FF",
    "after=%ED%A0%80",
  ])("rejects the query %s", async (query) => {
    const { request, replica } = createRestFixture();
    const inspect = vi.spyOn(replica, "inspect");
    await expect(request("GET", `/v1/registers?${query}`)).resolves.toMatchObject(
      notAppliedProblem(400, "INVALID_ARGUMENT"),
    );
    expect(inspect).not.toHaveBeenCalled();
  });

  it("responds while the node has no quorum and belongs to no cluster", async () => {
    const { request, replica } = createRestFixture();
    replica.failure = new OperationError("NO_QUORUM", "not-applied", "no");
    replica.overrides.configuration = undefined;
    replica.overrides.stage = { kind: "blank" };
    expect((await request("GET", "/v1/registers")).status).toBe(200);
  });

  it("reports the replica's errors, and allows only GET and HEAD", async () => {
    const { request, replica } = createRestFixture();
    replica.inspect = () => Promise.reject(new OperationError("INVALID_ARGUMENT", "not-applied", "no Unicode text"));
    await expect(request("GET", "/v1/registers?prefix=%ED%A0%80")).resolves.toMatchObject(
      notAppliedProblem(400, "INVALID_ARGUMENT"),
    );
    const response = await request("POST", "/v1/registers");
    expect(response).toMatchObject(notAppliedProblem(405, "METHOD_NOT_ALLOWED"));
    expect(response.headers["allow"]).toBe("GET, HEAD");
  });
});
