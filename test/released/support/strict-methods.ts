const opening = "(<{[";
const closing = ")>}]";

/**
 * Rewrites method declarations as function-valued properties, because the compiler checks method parameters bivariantly
 * and would miss a narrowed one. Overloaded methods are left unchanged.
 */
export function withStrictMethods(text: string): string {
  const methods = [...text.matchAll(/^ {4}(\w+)\??(?=[(<])/gm)];
  let [strict, copied] = ["", 0];
  for (const [position, { index, 0: start, 1: name }] of methods.entries()) {
    const isOverloaded = [methods[position - 1], methods[position + 1]].some((next) => next?.[1] === name);
    const end = endOfParameters(text, index + start.length);
    if (isOverloaded || !text.startsWith("):", end)) continue;
    strict += `${text.slice(copied, index + start.length)}: ${text.slice(index + start.length, end)}) =>`;
    copied = end + "):".length;
  }
  return strict + text.slice(copied);
}

/**
 * Returns the index of the parenthesis that closes the parameter list starting at `from`, after any type parameters.
 */
function endOfParameters(text: string, from: number): number {
  let depth = 0;
  for (let at = from; at < text.length; at++) {
    const sign = text.charAt(at);
    if (opening.includes(sign)) depth++;
    else if (closing.includes(sign) && text[at - 1] !== "=" && --depth === 0 && sign === ")") return at;
  }
  return text.length;
}
