/** Numbers of up to 15 digits without an exponent are always exact, so most documents need no further check. */
const possiblyInexact = /[\d.]{16}|\d[eE]/;
/** Matches the strings and numbers in valid JSON. */
const token = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/** Longer literals are treated as inexact. */
const lengthMax = 400;
const precisionMax = 100;

/**
 * Returns the first number in a JSON string that would change when parsed as a 64-bit float, or undefined if there is
 * none. A fraction may have more digits than necessary, as some languages print them.
 */
export function inexactNumber(json: string): string | undefined {
  if (!possiblyInexact.test(json)) return undefined;
  for (const [found] of json.matchAll(token)) {
    if (!found.startsWith('"') && !parsesExactly(found)) return found;
  }
  return undefined;
}

function parsesExactly(literal: string): boolean {
  const value = Number(literal);
  if (literal.length > lengthMax || !Number.isFinite(value)) return false;
  const digits = normalizeLiteral(literal);
  if (normalizeLiteral(String(value)) === digits) return true;
  const precision = digits.indexOf("e");
  if (Number.isInteger(value) || precision > precisionMax) return false;
  return normalizeLiteral(value.toPrecision(precision)) === digits;
}

/** Normalizes a number literal to its significant digits and exponent. */
function normalizeLiteral(literal: string): string {
  const [, whole = "", fraction = "", exponent = "0"] = /^-?(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(literal) ?? [];
  const digits = `${whole}${fraction}`.replace(/^0+/, "");
  const significant = digits.replace(/0+$/, "");
  if (significant === "") return "0e0";
  return `${significant}e${Number(exponent) - fraction.length + digits.length - significant.length}`;
}
