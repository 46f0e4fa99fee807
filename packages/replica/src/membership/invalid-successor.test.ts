import type { ConfigurationId, ConfigurationEntry } from "@quorate/membership";
import { absurdJump } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ballotOf, buildChangeEntries, memberOf } from "../test-support/acceptor.test-support.ts";
import type { ResponseBody } from "../api/frame.ts";
import { configurationKey } from "../encoding/keys.ts";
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
const nextChange = () => buildChangeEntries(node.last, [node.self, node.b]);
const invalidSuccessor = (): ConfigurationEntry => {
  const { joint } = nextChange();
  return { ...joint, configuration: { ...joint.configuration, old: [node.self, node.b, memberOf("x")] } };
};

async function sendRequest(
  body: Parameters<ScriptedMember["request"]>[2],
  link: ConfigurationEntry = node.last,
): Promise<ResponseBody | undefined> {
  const responses = node.request(node.b, link, body);
  await node.clock.settle();
  return responses[0];
}

/** Returns this store's response to a read of the configuration register. */
async function readConfigurationRegister(link: ConfigurationEntry = node.last): Promise<ResponseBody | undefined> {
  return sendRequest({ kind: "read", key: configurationKey }, link);
}

describe("a configuration that is not a valid successor of the current one (R3)", () => {
  it("is not adopted, is reported, and does not stop the node", async () => {
    const response = await sendRequest({ kind: "adopt", links: [invalidSuccessor()] });
    expect(response).toMatchObject({ kind: "refused", why: "wrong-epoch" });
    expect(node.replica.status().configuration?.epoch).toBe(3);
    expect(eventsOf("unfit-link")).toMatchObject([{ epoch: 4, detail: expect.stringContaining("c3 of epoch 3") }]);
    expect(eventsOf("fatal")).toEqual([]);
    expect(await sendRequest({ kind: "read", key: "k" })).toMatchObject({ kind: "observed" });
  });

  it("is not adopted if it arrives in a stale-epoch rejection", async () => {
    void node.replica.read("k", node.clock.now() + 1_000).catch(() => undefined);
    const [sent] = await node.take("read");
    node.respond(sent, { kind: "refused", why: "stale", links: [invalidSuccessor()] });
    await node.clock.settle();
    expect(eventsOf("unfit-link")).toHaveLength(1);
    expect(eventsOf("fatal")).toEqual([]);
    expect(node.replica.status().configuration?.epoch).toBe(3);
  });

  it("is a fatal error if it conflicts with the known configuration of the same epoch", async () => {
    const forged = { ...node.last.configuration, id: "forged" as ConfigurationId };
    await sendRequest({ kind: "adopt", links: [{ ...node.last, configuration: forged }] });
    expect(eventsOf("fatal")).toMatchObject([
      { error: { message: expect.stringContaining("two different configurations") } },
    ]);
  });

  it("is not written to the configuration register, and is reported", async () => {
    const before = await readConfigurationRegister();
    const [skipping, other] = [nextChange().last, { ...node.last.configuration, id: "other" as ConfigurationId }];
    for (const link of [invalidSuccessor(), skipping, { ...node.last, configuration: other }]) {
      expect(await sendRequest({ kind: "install", link })).toMatchObject({ kind: "refused", why: "wrong-epoch" });
    }
    expect(eventsOf("unfit-link")).toHaveLength(3);
    expect(await readConfigurationRegister()).toEqual(before);
  });
});

describe("installing a chosen configuration in the register (R10)", () => {
  it("writes the successor of the current configuration, at the ballot at which it was chosen", async () => {
    const { joint, last } = nextChange();
    await sendRequest({ kind: "adopt", links: [joint] });
    expect(await sendRequest({ kind: "install", link: last }, joint)).toEqual({ kind: "installed" });
    expect(await readConfigurationRegister(joint)).toMatchObject({ kind: "observed", accepted: last.ballot });
  });

  it("succeeds for the current configuration, although its ballot is from the previous epoch", async () => {
    const ballot = { ...node.last.ballot, counter: node.last.ballot.counter + 1 };
    expect(await sendRequest({ kind: "install", link: { ...node.last, ballot } })).toEqual({ kind: "installed" });
    expect(await readConfigurationRegister()).toMatchObject({ accepted: ballot });
  });

  it("succeeds without writing if the store is already past that configuration", async () => {
    const before = await readConfigurationRegister();
    const early: ConfigurationEntry = { ...node.joint, ballot: ballotOf(90, 9) };
    expect(await sendRequest({ kind: "install", link: early })).toEqual({ kind: "installed" });
    expect(await readConfigurationRegister()).toEqual(before);
    expect(eventsOf("unfit-link")).toEqual([]);
  });

  it("rejects and reports an implausibly high ballot, and writes nothing (R20)", async () => {
    const before = await readConfigurationRegister();
    const link: ConfigurationEntry = { ...nextChange().joint, ballot: ballotOf(2 * absurdJump, 3) };
    expect(await sendRequest({ kind: "install", link })).toMatchObject({ kind: "refused", why: "absurd-counter" });
    expect(eventsOf("absurd-counter")).toHaveLength(1);
    expect(await readConfigurationRegister()).toEqual(before);
  });
});
