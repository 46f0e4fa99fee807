import { type Value, describeValue, fieldsOf } from "../../language/index.ts";

const lengthMax = 120;

/** A value without syntax and without empty or false fields, for the diagram: `signed: Lee, Ross · launched`. */
export function summaryOf(value: Value): string {
  const fields = Array.isArray(value) ? [] : Object.entries(fieldsOf(value));
  const parts = fields.flatMap(([name, field]) => {
    if (field === true) return [name];
    const text = field === false || field === undefined ? "" : formatPlain(field);
    return text === "" ? [] : [`${name}: ${text}`];
  });
  return parts.join(" · ") || formatPlain(value) || describeValue(value, lengthMax);
}

function formatPlain(value: Value): string {
  const items: readonly Value[] = Array.isArray(value) ? value : [value];
  return items.map((item) => (typeof item === "string" ? item : describeValue(item, lengthMax))).join(", ");
}
