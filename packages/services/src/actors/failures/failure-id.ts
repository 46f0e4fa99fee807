import { instanceRegister, machinePrefix } from "../../store/base/instance-register.ts";
import { type WorkKind, workKinds } from "../transitions/work-counters.ts";

// A failure is stored in the register `failure/MACHINE/ID/KIND-SLOT`. Its id is `MACHINE/ID/KIND-SLOT.NONCE`, so that a
// request can be authorized without a read, and a repeated request cannot affect a later failure in the same register.
// All functions here are pure.

/** The prefix of the registers that hold failures. */
export const failurePrefix = "failure/";

/**
 * The size limit of a failure id. It fits the longest machine name and instance id, and is within the size limit of a
 * register's name.
 */
export const failureIdBytesMax = 1_700;

/** The parts of the name of a failure's register. */
export interface FailureLocation {
  readonly machine: string;
  readonly id: string;
  readonly kind: WorkKind;
  /** The register of the failure. */
  readonly register: string;
  /** The register of its instance. */
  readonly instance: string;
}

/** Returns the name of the register for a failure. `instance` is the register of the state machine instance. */
export function failureRegister(instance: string, kind: WorkKind, slot: string): string {
  return `${failurePrefix}${instance.slice(machinePrefix.length)}/${kind}-${slot}`;
}

/** Parses the name of a failure's register; undefined if it is malformed. */
export function parseFailureRegister(register: string): FailureLocation | undefined {
  const [, machine, id, name] = /^failure\/([^/]+)\/(.+)\/([a-z]+)-[0-9a-z]{1,32}$/s.exec(register) ?? [];
  const kind = workKinds.find((each) => each === name);
  if (machine === undefined || id === undefined || kind === undefined) return undefined;
  return { machine, id, kind, register, instance: instanceRegister(machine, id) };
}

/** The id by which clients name a failure. */
export function failureIdOf(register: string, nonce: string): string {
  return `${register.slice(failurePrefix.length)}.${nonce}`;
}

/** The inverse of {@link failureIdOf}; undefined if the id is malformed. */
export function parseFailureId(failureId: string): (FailureLocation & { readonly nonce: string }) | undefined {
  const dot = failureId.lastIndexOf(".");
  const [location, nonce] = [parseFailureRegister(failurePrefix + failureId.slice(0, dot)), failureId.slice(dot + 1)];
  return location === undefined || dot < 0 || !/^[0-9a-z]{1,16}$/.test(nonce) ? undefined : { ...location, nonce };
}
