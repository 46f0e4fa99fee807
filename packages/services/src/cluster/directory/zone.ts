/**
 * Validates the name of a zone. Returns a message with the requirement and the received value, or undefined if the name
 * is valid.
 */
export function validateZone(zone: string): string | undefined {
  if (/^[A-Za-z0-9][\w.-]{0,62}$/.test(zone)) return undefined;
  const requirement = "1 to 63 letters, digits, dots, dashes or underscores that start with a letter or digit";
  return `must be ${requirement}, got ${JSON.stringify(zone.slice(0, 80))}`;
}
