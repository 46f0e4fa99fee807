import { defineMachine } from "@quorate/machine";

/** A machine whose file also loads in release 0.2.0. Only `ship` and `close` need a later release. */
export default defineMachine({
  name: "parcel",
  initial: { scans: 0, reminders: 0 },
  transitions: {
    scan: { apply: (state) => ({ state: { ...state, scans: state.scans + 1 } }) },
    plan: { apply: (state) => ({ state, alarms: { remind: { afterMs: 300, transition: "remind" } } }) },
    remind: { apply: (state) => ({ state: { ...state, reminders: state.reminders + 1 } }) },
    ship: { apply: (state) => ({ state, send: [{ machine: "parcel", id: "depot", transition: "scan" }] }) },
    close: { apply: (state) => ({ state, delete: true }) },
  },
});
