import { status } from "@grpc/grpc-js";
import type { MachineDefinition, StandardSchema } from "@quorate/machine";
import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, describe, expect, expectTypeOf, it } from "vitest";
import { z } from "zod";
import { NodeRejection } from "./fake-node.test-support.ts";
import { connectTo, rejectionOf, startFakeNodes } from "./harness.test-support.ts";
import type { Client } from "./client.ts";

beforeEach(useEventLoopClock);

interface Door {
  open: boolean;
  by: string;
}

const opening = z.object({ by: z.string(), wide: z.boolean().default(false) });

type DoorMachine = MachineDefinition<
  Door,
  {
    readonly open: {
      readonly input: typeof opening;
      readonly apply: (state: Door, input: z.output<typeof opening>) => { state: Door; output: { squeaks: number } };
    };
    readonly close: { readonly apply: (state: Door) => { state: Door } };
    readonly knock: {
      readonly input: StandardSchema<number | undefined>;
      readonly apply: (state: Door, input: number | undefined) => { state: Door; output: "who is there?" };
    };
  }
>;

// The client uses only the name and the types of a definition.
const door = { kind: "quorate-machine", name: "door", initial: { open: false, by: "" } } as DoorMachine;

describe("a typed machine", () => {
  it("infers input, output and state types from the definition", () => {
    const checkCallTypes = async (client: Client): Promise<void> => {
      const machine = client.machine(door, "front");
      expectTypeOf(await machine.execute("open", { by: "Lee" })).toEqualTypeOf<{
        readonly output: { squeaks: number };
        readonly revision: string;
        readonly version: number;
      }>();
      expectTypeOf((await machine.execute("close")).output).toEqualTypeOf<null>();
      expectTypeOf((await machine.execute("close", undefined, { timeoutMs: 1 })).output).toEqualTypeOf<null>();
      expectTypeOf((await machine.execute("knock")).output).toEqualTypeOf<"who is there?">();
      expectTypeOf((await machine.execute("knock", 3)).output).toEqualTypeOf<"who is there?">();
      expectTypeOf((await machine.get()).state).toEqualTypeOf<{ open: boolean; by: string }>();
      // @ts-expect-error there is no such transition
      await machine.execute("slam");
      // @ts-expect-error the input is missing
      await machine.execute("open");
      // @ts-expect-error the input has another type
      await machine.execute("open", { by: 3 });
      // @ts-expect-error the transition takes no input
      await machine.execute("close", { by: "Lee" });
    };
    expectTypeOf(checkCallTypes).toBeFunction();
  });

  it("encodes inputs and decodes outputs and states as JSON", async () => {
    const [node] = await startFakeNodes(1);
    const requests: object[] = [];
    node.on["Execute"] = (request: never) => {
      requests.push(request);
      return { outputJson: '{"squeaks":1}', revision: "r1", version: "7" };
    };
    node.on["Machine.Get"] = () => ({ stateJson: '{"open":true,"by":"Lee"}', revision: "r1", version: 7 });
    const machine = connectTo([node]).machine(door, "front");
    expect(await machine.execute("open", { by: "Lee" })).toEqual({
      output: { squeaks: 1 },
      revision: "r1",
      version: 7,
    });
    await machine.execute("close");
    expect(await machine.get()).toEqual({ state: { open: true, by: "Lee" }, revision: "r1", version: 7 });
    expect(requests).toEqual([
      { machine: "door", id: "front", transition: "open", inputJson: '{"by":"Lee"}' },
      { machine: "door", id: "front", transition: "close", inputJson: "" },
    ]);
  });

  it("returns an undefined revision if the instance has no stored state", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Machine.Get"] = () => ({ stateJson: '{"open":false,"by":""}', revision: "", version: 0 });
    expect(await connectTo([node]).machine(door, "front").get()).toEqual({
      state: door.initial,
      revision: undefined,
      version: 0,
    });
  });
});

describe("an untyped machine", () => {
  it("deletes an instance unconditionally or at a given revision", async () => {
    const [node] = await startFakeNodes(1);
    const requests: object[] = [];
    node.on["Machine.Delete"] = (request: never) => {
      requests.push(request);
      return { deleted: requests.length % 2 };
    };
    const machine = connectTo([node]).machine("door", "front");
    expect(await machine.delete()).toEqual({ deleted: 1 });
    expect(await machine.delete({ ifRevision: "r1" })).toEqual({ deleted: 0 });
    expect(requests).toMatchObject([
      { machine: "door", id: "front" },
      { machine: "door", id: "front", ifRevision: "r1" },
    ]);
  });

  it("accepts any JSON value as input", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Execute"] = ({ inputJson }: { inputJson: string }) => ({
      outputJson: inputJson,
      revision: "r",
      version: 1,
    });
    const machine = connectTo([node]).machine("door", "front");
    for (const input of [null, 0, "", [1, { a: null }], "ö\u2028"]) {
      expect((await machine.execute("open", input)).output).toEqual(input);
    }
  });

  class Hidden {
    readonly #by = "Lee";

    get by() {
      return this.#by;
    }
  }

  it.each([
    ["NaN", Number.NaN],
    ["bigint", 1n],
    ["function", () => 1],
    ["symbol", Symbol("s")],
    ["undefined", { a: [undefined] }],
    ["Map", { deep: [new Map()] }],
    ["Set", new Set([1])],
    ["await", Promise.resolve({ by: "Lee" })],
    ["await", { by: Promise.resolve("Lee") }],
    ["TypeError", new TypeError("lost")],
    ["Error", Object.assign(new Error("lost"), { code: "E" })],
    ["RegExp", /a/],
    ["ArrayBuffer", new ArrayBuffer(3)],
    ["Uint8Array", { bytes: new Uint8Array(3) }],
    ["Buffer", [Buffer.from("abc")]],
    ["invalid Date", { at: new Date("never") }],
    ["Hidden", new Hidden()],
  ])("rejects an input that JSON cannot represent, with an error that mentions %s", async (name, input) => {
    const [node] = await startFakeNodes(1);
    const error = await rejectionOf(connectTo([node]).machine("door", "front").execute("open", input));
    expect(error).toMatchObject({ reason: "INVALID_ARGUMENT", outcome: "not-applied" });
    expect(error.message).toContain(name);
    expect(node.calls).toEqual([]);
  });

  it("accepts inputs with a toJSON method and class instances with public fields", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Execute"] = ({ inputJson }: { inputJson: string }) => ({
      outputJson: inputJson,
      revision: "r",
      version: 1,
    });
    class Point {
      readonly x = 1;
    }
    const input = [new Date(0), new URL("http://a/"), new Point(), Object(3), Object.create(null), {}, []];
    const { output } = await connectTo([node]).machine("door", "front").execute("open", input);
    expect(output).toEqual(["1970-01-01T00:00:00.000Z", "http://a/", { x: 1 }, 3, {}, {}, []]);
  });

  it("rejects an input with a circular reference", async () => {
    const [node] = await startFakeNodes(1);
    const cycle: Record<string, unknown> = {};
    cycle["self"] = cycle;
    const error = await rejectionOf(connectTo([node]).machine("door", "front").execute("open", cycle));
    expect(error).toMatchObject({ reason: "INVALID_ARGUMENT", outcome: "not-applied" });
  });

  it("reports outcome applied if a transition's output is malformed JSON", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Execute"] = () => ({ outputJson: "{", revision: "r", version: 1 });
    const error = await rejectionOf(connectTo([node]).machine("door", "front").execute("open"));
    expect(error).toMatchObject({ reason: "INTERNAL", outcome: "applied", retryable: false });
  });

  it("reports the machine's message, code and details when it rejects a transition", async () => {
    const [node] = await startFakeNodes(1);
    const rejectWith = (reason: string, facts: Readonly<Record<string, string>>) => {
      node.on["Execute"] = () => {
        throw new NodeRejection(status.FAILED_PRECONDITION, reason, "not-applied", facts);
      };
      return rejectionOf(connectTo([node]).machine("door", "front").execute("open"));
    };
    const expired = await rejectWith("REJECTED_BY_TRANSITION", { code: "EXPIRED", details: '{"at":7}' });
    expect(expired.refusal).toEqual({ code: "EXPIRED", details: { at: 7 } });
    expect(expired.message).toBe("refused with REJECTED_BY_TRANSITION");
    expect((await rejectWith("REJECTED_BY_TRANSITION", { code: "FULL" })).refusal).toEqual({ code: "FULL" });
    expect((await rejectWith("REJECTED_BY_TRANSITION", {})).refusal).toBeUndefined();
    expect((await rejectWith("TRANSITION_FAILED", { code: "13" })).refusal).toBeUndefined();
  });
});
