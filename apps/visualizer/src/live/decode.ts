/** The response does not have the format expected from a node. */
export class StrangeAnswer extends Error {
  override readonly name = "StrangeAnswer";
}

/** Accessors that validate the fields of a JSON object. All throw {@link StrangeAnswer} for an invalid field. */
export interface Fields {
  text(name: string): string;
  textOrNull(name: string): string | null;
  /** The optional accessors return undefined for a field that is absent or null. */
  optionalText(name: string): string | undefined;
  number(name: string): number;
  optionalNumber(name: string): number | undefined;
  numberOrNull(name: string): number | null;
  flag(name: string): boolean;
  /** Any JSON value; undefined if the field is absent. */
  json(name: string): unknown;
  /** Whether the field is present and not null. */
  has(name: string): boolean;
  texts(name: string): readonly string[];
  fields(name: string): Fields;
  fieldsOrNull(name: string): Fields | null;
  optionalFields(name: string): Fields | undefined;
  list(name: string): readonly Fields[];
}

/** Wraps a parsed JSON value in validating accessors. */
export function fieldsOf(value: unknown, path = "the response"): Fields {
  if (typeof value !== "object" || value === null || Array.isArray(value))
    throw new StrangeAnswer(`${path} must be an object`);
  const record = value as Readonly<Record<string, unknown>>;
  function requireField<Type>(name: string, is: (field: unknown) => field is Type, kind: string): Type {
    const field = record[name];
    if (is(field)) return field;
    throw new StrangeAnswer(`${path}: "${name}" must be a ${kind}`);
  }
  const has = (name: string): boolean => record[name] !== undefined && record[name] !== null;
  return {
    text: (name) => requireField(name, isText, "string"),
    textOrNull: (name) => requireField(name, orNull(isText), "string"),
    optionalText: (name) => (has(name) ? requireField(name, isText, "string") : undefined),
    number: (name) => requireField(name, isNumber, "number"),
    optionalNumber: (name) => (has(name) ? requireField(name, isNumber, "number") : undefined),
    numberOrNull: (name) => requireField(name, orNull(isNumber), "number"),
    flag: (name) => requireField(name, (field) => typeof field === "boolean", "boolean"),
    json: (name) => record[name],
    has,
    texts: (name) => requireField(name, (field) => Array.isArray(field) && field.every(isText), "list of strings"),
    fields: (name) => fieldsOf(record[name], name),
    fieldsOrNull: (name) => (record[name] === null ? null : fieldsOf(record[name], name)),
    optionalFields: (name) => (has(name) ? fieldsOf(record[name], name) : undefined),
    list: (name) => requireField(name, Array.isArray, "list").map((each: unknown) => fieldsOf(each, name)),
  };
}

function isText(value: unknown): value is string {
  return typeof value === "string";
}

function isNumber(value: unknown): value is number {
  return typeof value === "number";
}

function orNull<Type>(is: (value: unknown) => value is Type): (value: unknown) => value is Type | null {
  return (value): value is Type | null => value === null || is(value);
}
