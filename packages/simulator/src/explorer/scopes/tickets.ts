import type { TicketScope } from "../tickets/system.ts";
import { type NamedScope, withDefaultLimit } from "./scope.ts";

/** Scopes that check the ordering of contending operations by ticket (R39), each explored to a fixpoint. */
export const ticketScopes: readonly (TicketScope & NamedScope)[] = withDefaultLimit(100_000, [
  {
    name: "T safety",
    about: "writes to one key, with arbitrary notices and expiry",
    keys: ["x", "x"],
    stores: 3,
    rounds: [2, 1],
  },
  {
    name: "T safety overlap",
    about: "overlapping multi-key writes, with arbitrary notices and expiry",
    keys: ["xy", "yz"],
    stores: 3,
    rounds: [2, 1],
  },
  {
    name: "T endless",
    about: "two processes that write one key forever",
    keys: ["x", "x"],
    stores: 3,
  },
  {
    name: "T one fault",
    about: "two processes that write one key forever, after a crash, lost message, late notice or early expiry",
    keys: ["x", "x"],
    stores: 2,
    faults: 1,
  },
  {
    name: "T two faults",
    about: "endless multi-key and single-key writes, after two faults",
    keys: ["xy", "y"],
    stores: 1,
    faults: 2,
  },
  {
    name: "T two rivals",
    about: "endless multi-key writes, with a competitor on each key",
    keys: ["xy", "x", "y"],
    stores: 1,
  },
  {
    name: "T ring",
    about: "endless multi-key writes of three processes, each of which shares a key with the next",
    keys: ["xy", "yz", "zx"],
    stores: 1,
  },
]);
