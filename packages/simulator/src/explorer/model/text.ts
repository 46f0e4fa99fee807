import type { ConfigurationHistory, Configuration } from "@quorate/membership";
import { type Ballot, type Register, formatBallot, isZeroBallot } from "@quorate/synod";

// Names for the parts of a state. They serve as state keys and appear in counterexamples.

const names = new WeakMap<Uint8Array, string>();

/** Converts bytes to a string with one character per byte. */
export function keyOfBytes(bytes: Uint8Array | undefined): string {
  return bytes === undefined ? "-" : names.getOrInsertComputed(bytes, () => String.fromCharCode(...bytes));
}

/** Formats a ballot, using `-` for undefined and for the zero ballot. */
export function ballotLabel(ballot: Ballot | undefined): string {
  return ballot === undefined || isZeroBallot(ballot) ? "-" : formatBallot(ballot);
}

/** Returns a key that identifies a register's state. */
export function keyOfRegister(register: Register | undefined): string {
  if (register === undefined) return "none";
  return `${ballotLabel(register.promised)},${ballotLabel(register.accepted)},${keyOfBytes(register.value)}`;
}

const historyKeys = new WeakMap<ConfigurationHistory, string>();

/** Returns a key that identifies a configuration history. */
export function keyOfHistory(history: ConfigurationHistory): string {
  return historyKeys.getOrInsertComputed(history, () =>
    history.map(({ configuration, ballot }) => `${configuration.id}:${ballotLabel(ballot)}`).join(">"),
  );
}

/** Describes a configuration. A suspended voter is in brackets. */
export function describeConfiguration(configuration: Configuration): string {
  const { epoch } = configuration;
  const sets = configuration.kind === "stable" ? [configuration.members] : [configuration.old, configuration.new];
  return `${configuration.kind}(${sets.map((members) => members.map(({ store, role }) => (role === "suspended" ? `[${store}]` : store)).join("")).join("|")})@${epoch}`;
}
