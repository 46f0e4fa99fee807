import type { ConfigurationId, Link } from "@quorate/membership";
import { absurdJump } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ballotOf, changeTo, memberOf } from "../test-support/acceptor.test-support.ts";
import type { ResponseBody } from "../api/frame.ts";
import { configurationKey } from "../content/keys.ts";
import { type ScriptedMember, startScriptedMember } from "../test-support/scripted.test-support.ts";

let node: ScriptedMember;
beforeEach(async () => {
  node = await startScriptedMember();
});
afterEach(() => node.replica.close());

const eventsOf = (kind: string) => node.events.filter((event) => event.kind === kind);
/**
 * Returns a valid next change. `invalidSuccessor` returns a variant whose old members match no chosen configuration.
 */
const next = () => changeTo(node.last, [node.self, node.b]);
const astray = (): Link => {
  const { joint } = next();
  return { ...joint, configuration: { ...joint.configuration, old: [node.self, node.b, memberOf("x")] } };
};

async function asked(
  body: Parameters<ScriptedMember["request"]>[2],
  link: Link = node.last,
): Promise<ResponseBody | undefined> {
  const answers = node.request(node.b, link, body);
  await node.clock.settle();
  return answers[0];
}

/** Returns this store's response to a read of the configuration register. */
async function registered(link: Link = node.last): Promise<ResponseBody | undefined> {
  return asked({ kind: "read", key: configurationKey }, link);
}

describe("a configuration that is not a valid successor of the current one (R3)", () => {
  it("is not adopted, is reported, and does not stop the node", async () => {
    const answer = await asked({ kind: "adopt", links: [astray()] });
    expect(answer).toMatchObject({ kind: "refused", why: "wrong-epoch" });
    expect(node.replica.status().configuration?.epoch).toBe(3);
    expect(eventsOf("unfit-link")).toMatchObject([{ epoch: 4, detail: expect.stringContaining("c3 of epoch 3") }]);
    expect(eventsOf("fatal")).toEqual([]);
    expect(await asked({ kind: "read", key: "k" })).toMatchObject({ kind: "observed" });
  });

  it("is not adopted if it arrives in a stale-epoch rejection", async () => {
    void node.replica.read("k", node.clock.now() + 1_000).catch(() => undefined);
    const [sent] = await node.take("read");
    node.respond(sent, { kind: "refused", why: "stale", links: [astray()] });
    await node.clock.settle();
    expect(eventsOf("unfit-link")).toHaveLength(1);
    expect(eventsOf("fatal")).toEqual([]);
    expect(node.replica.status().configuration?.epoch).toBe(3);
  });

  it("is a fatal error if it conflicts with the known configuration of the same epoch", async () => {
    const forged = { ...node.last.configuration, id: "forged" as ConfigurationId };
    await asked({ kind: "adopt", links: [{ ...node.last, configuration: forged }] });
    expect(eventsOf("fatal")).toMatchObject([
      { error: { message: expect.stringContaining("two different configurations") } },
    ]);
  });

  it("is not installed, and is reported", async () => {
    const before = await registered();
    const [skipping, other] = [next().last, { ...node.last.configuration, id: "other" as ConfigurationId }];
    for (const link of [astray(), skipping, { ...node.last, configuration: other }]) {
      expect(await asked({ kind: "install", link })).toMatchObject({ kind: "refused", why: "wrong-epoch" });
    }
    expect(eventsOf("unfit-link")).toHaveLength(3);
    expect(await registered()).toEqual(before);
  });
});

describe("installing a chosen configuration in the register (R10)", () => {
  it("writes the successor of the current configuration, at the ballot at which it was chosen", async () => {
    const { joint, last } = next();
    await asked({ kind: "adopt", links: [joint] });
    expect(await asked({ kind: "install", link: last }, joint)).toEqual({ kind: "installed" });
    expect(await registered(joint)).toMatchObject({ kind: "observed", accepted: last.ballot });
  });

  it("succeeds for the current configuration, although its ballot is from the previous epoch", async () => {
    const ballot = { ...node.last.ballot, counter: node.last.ballot.counter + 1 };
    expect(await asked({ kind: "install", link: { ...node.last, ballot } })).toEqual({ kind: "installed" });
    expect(await registered()).toMatchObject({ accepted: ballot });
  });

  it("succeeds without writing if the store is already past that configuration", async () => {
    const before = await registered();
    const early: Link = { ...node.joint, ballot: ballotOf(90, 9) };
    expect(await asked({ kind: "install", link: early })).toEqual({ kind: "installed" });
    expect(await registered()).toEqual(before);
    expect(eventsOf("unfit-link")).toEqual([]);
  });

  it("rejects and reports an implausibly high ballot, and writes nothing (R20)", async () => {
    const before = await registered();
    const link: Link = { ...next().joint, ballot: ballotOf(2 * absurdJump, 3) };
    expect(await asked({ kind: "install", link })).toMatchObject({ kind: "refused", why: "absurd-counter" });
    expect(eventsOf("absurd-counter")).toHaveLength(1);
    expect(await registered()).toEqual(before);
  });
});
