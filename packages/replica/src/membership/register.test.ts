import { type Configuration, type ConfigurationId, enterJoint } from "@quorate/membership";
import { type ProposerId, zeroBallot } from "@quorate/synod";
import { describe, expect, it, vi } from "vitest";
import { buildGrowthHistory, memberOf } from "../test-support/acceptor.test-support.ts";
import { Ballots } from "../acceptor/ballots.ts";
import { decodeConfiguration, encodeConfiguration } from "../encoding/configuration-codec.ts";
import type { Ticket } from "../operations/ticket.ts";
import { ConfigurationRegister } from "./register.ts";

const { first, last } = buildGrowthHistory([memberOf("a"), memberOf("b")]);
const stable = first.configuration;

function jointConfigWith(node: string, id: string): Configuration {
  return enterJoint(stable, [memberOf("a"), memberOf(node)], id as ConfigurationId);
}

const idleTicket = { isBlocked: false, reserve() {}, release() {} } as unknown as Ticket;

/**
 * Creates a register whose quorum promises and returns this configuration. `written` collects the values sent in
 * accepts.
 */
function createRegisterWith(
  found: Configuration,
  { isAccepted = true, conflicts = 0, ticket = idleTicket } = {},
): {
  readonly register: ConfigurationRegister;
  readonly written: Configuration[];
} {
  const written: Configuration[] = [];
  const context = { cluster: "cluster", epoch: stable.epoch, configuration: stable.id };
  const register = new ConfigurationRegister({
    tickets: { take: () => ticket, isBlocked: () => false },
    clock: { now: () => 0 },
    currentConfiguration: {
      entryAt: () => undefined,
      registerQuorumContext: () => ({ context, members: [memberOf("a")], quorum: { groups: [] }, since: stable.epoch }),
    },
    phases: {
      prepare: () =>
        conflicts-- > 0
          ? Promise.resolve({ kind: "lost", highest: { ...first.ballot, counter: 9 } })
          : Promise.resolve({
              kind: "won",
              found: { accepted: first.ballot, value: encodeConfiguration(found), floor: zeroBallot },
            }),
      accept: (_electorate, _key, { value }) => {
        written.push(decodeConfiguration(value));
        return Promise.resolve(isAccepted ? { kind: "won", nextPromised: false } : { kind: "late" });
      },
      read: () => Promise.resolve({ kind: "late" }),
    },
    ballots: new Ballots("p" as ProposerId, 1, () => {}),
  });
  return { register, written };
}

describe("configuration register (R9)", () => {
  it("replaces the configuration if it is the expected one", async () => {
    const { register, written } = createRegisterWith(stable);
    const mine = jointConfigWith("b", "mine");
    expect(await register.decide(stable.id, mine)).toMatchObject({ kind: "chosen", link: { configuration: mine } });
    expect(written).toEqual([mine]);
  });

  it("does not report a configuration as chosen unless a quorum accepted it (R3)", async () => {
    const { register, written } = createRegisterWith(stable, { isAccepted: false });
    const mine = jointConfigWith("b", "mine");
    expect(await register.decide(stable.id, mine)).toMatchObject({ kind: "undecided" });
    expect(written).toEqual([mine]);
  });

  it.each([
    [2, "chosen"],
    [3, "undecided"],
  ])("repeats a lost round once before it releases its ticket (R39): %i conflicts", async (conflicts, kind) => {
    const release = vi.fn<() => void>();
    const ticket = { isBlocked: false, reserve: () => {}, release } as unknown as Ticket;
    const { register } = createRegisterWith(stable, { conflicts, ticket });
    expect(await register.consult(stable.epoch)).toMatchObject({ kind: "undecided" });
    expect(await register.consult(stable.epoch)).toMatchObject({ kind });
    expect(release).toHaveBeenCalledOnce();
  });

  it("completes another coordinator's possibly chosen proposal instead of overwriting it", async () => {
    const theirs = jointConfigWith("c", "theirs");
    const { register, written } = createRegisterWith(theirs);
    const result = await register.decide(stable.id, jointConfigWith("b", "mine"));
    expect(result).toMatchObject({ kind: "chosen", link: { configuration: theirs } });
    expect(written).toEqual([theirs]);
  });

  it("returns the current configuration without a round if the successor is no longer in the history (T4)", async () => {
    const context = { cluster: "cluster", epoch: last.configuration.epoch, configuration: last.configuration.id };
    const rejectRound = () => Promise.reject(new Error("no round is expected"));
    const register = new ConfigurationRegister({
      tickets: { take: () => idleTicket, isBlocked: () => false },
      clock: { now: () => 0 },
      currentConfiguration: {
        entryAt: (epoch) => (epoch === context.epoch ? last : undefined),
        registerQuorumContext: () => ({ context, members: [], quorum: { groups: [] }, since: context.epoch }),
      },
      phases: { prepare: rejectRound, accept: rejectRound, read: rejectRound },
      ballots: new Ballots("p" as ProposerId, 1, () => {}),
    });
    expect(await register.decide(stable.id, jointConfigWith("b", "mine"))).toEqual({ kind: "chosen", link: last });
  });

  it("writes back the value that it finds, unchanged, when asked for the chosen configuration", async () => {
    const theirs = jointConfigWith("c", "theirs");
    const { register, written } = createRegisterWith(theirs);
    expect(await register.consult(stable.epoch)).toMatchObject({ kind: "chosen", link: { configuration: theirs } });
    expect(written).toEqual([theirs]);
  });
});
