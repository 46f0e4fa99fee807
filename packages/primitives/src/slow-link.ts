/**
 * The time that this many bytes take at 1 Mbit/s. A timeout allows for it wherever the progress of a transfer cannot be
 * observed.
 */
export function slowLinkMs(bytes: number): number {
  return Math.floor(bytes / 125);
}
