import { acceptAll, blockingTicket, compareBallots } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { type TicketCore, exploreTickets } from "./system.ts";

const bounds = { statesMax: 20_000, depthMax: 1_000 };
const passed = { ended: "fixpoint", violation: undefined };

describe("model checking of tickets (R39)", () => {
  const limited = { keys: ["xy", "y"], stores: 3, rounds: [1, 2] };
  const endless = { keys: ["xy", "y"], stores: 1 };

  it("finds no safety violation with arbitrary notices and expiry", () => {
    expect(exploreTickets(limited, bounds)).toMatchObject(passed);
  });

  it("finds a lost write if acceptors rely on reservations instead of promises", () => {
    const { violation } = exploreTickets({ ...limited, stores: 1 }, bounds, {
      acceptAll: (slots, proposal) =>
        acceptAll(
          slots.map((slot) => ({ ...slot, register: undefined })),
          proposal,
        ),
    });
    expect(violation?.reason).toMatch(/diverge/);
  });

  it("finds no starvation after a crash, a lost message, a late notice or an early expiry", () => {
    expect(exploreTickets({ ...endless, faults: 1 }, bounds)).toMatchObject(passed);
  });

  it.each<[string, TicketCore["blockingTicket"]]>([
    ["the rule is disabled", () => undefined],
    [
      "the youngest ticket goes first",
      (tickets, proposer) => blockingTicket([...tickets].toSorted(compareBallots).slice(-1), proposer),
    ],
    ["tickets wait for each other", (tickets, proposer) => [...tickets].find((ticket) => ticket.proposer !== proposer)],
  ])("finds starvation if %s", (_name, rule) => {
    expect(exploreTickets(endless, bounds, { blockingTicket: rule }).violation?.reason).toMatch(/^P starves/);
  });

  it("finds starvation if abandoned reservations never expire", () => {
    const { violation } = exploreTickets({ ...endless, faults: 1 }, bounds, { hasExpiry: false });
    expect(violation?.reason).toMatch(/^P starves/);
  });
});
