// The instance `ID` of the state machine `NAME` is stored in the register `machine/NAME/ID`. Pure.

/** The prefix of the registers of all instances. */
export const machinePrefix = "machine/";

/** The prefix of the registers of one machine's instances. */
export function instancePrefix(machine: string): string {
  return `${machinePrefix}${machine}/`;
}

/** Identifies an instance. */
export interface InstanceName {
  readonly machine: string;
  readonly id: string;
}

/** The register of an instance. */
export function instanceRegister(machine: string, id: string): string {
  return instancePrefix(machine) + id;
}

/** The inverse of {@link instanceRegister}. An id may contain slashes, but a machine name may not. */
export function instanceOf(register: string): InstanceName {
  const end = register.indexOf("/", machinePrefix.length);
  return { machine: register.slice(machinePrefix.length, end), id: register.slice(end + 1) };
}
