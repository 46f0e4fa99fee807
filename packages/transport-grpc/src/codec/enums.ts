/** The wire names of the membership stages. */
export const stages = { blank: "BLANK", member: "MEMBER", retired: "RETIRED" } as const;

/** The wire names of the rejection reasons that carry only a description. */
export const reasons = {
  "wrong-cluster": "WRONG_CLUSTER",
  "wrong-store": "WRONG_STORE",
  "not-voting": "NOT_VOTING",
  reserved: "RESERVED",
  "absurd-counter": "ABSURD_COUNTER",
  "wrong-epoch": "WRONG_EPOCH",
  "unknown-message": "UNKNOWN_MESSAGE",
} as const;

/** Returns the value that has this wire name, if any. */
export function fromWireName<Value extends string>(
  names: Readonly<Record<Value, string>>,
  name: string,
): Value | undefined {
  return (Object.keys(names) as Value[]).find((value) => names[value] === name);
}
