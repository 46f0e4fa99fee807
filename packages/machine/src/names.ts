const nameLengthMax = 128;

/** Returns `name` if it is a valid name for a machine, transition or effect type, and throws a TypeError otherwise. */
export function checkName(what: string, name: unknown): string {
  if (typeof name !== "string" || name === "") throw new TypeError(`${what} must be a non-empty string`);
  const shown = JSON.stringify(name.slice(0, nameLengthMax));
  if (name.length > nameLengthMax)
    throw new TypeError(`${what} must be at most ${nameLengthMax} characters long, got ${shown}…`);
  if (/[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u.test(name) || name.trim() !== name) {
    throw new TypeError(`${what} must be printable and must not start or end with a space, got ${shown}`);
  }
  if (name.includes("/")) throw new TypeError(`${what} must not contain "/", got ${shown}`);
  return name;
}
