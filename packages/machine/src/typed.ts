import type { StandardSchema } from "./schema.ts";

/**
 * Returns a schema that accepts any object with a string `type`, such as a Redux action or an XState event. `what`
 * names the object in the validation error.
 */
export function typed<Message extends { readonly type: string }>(what: string): StandardSchema<Message, Message> {
  return {
    "~standard": {
      version: 1,
      vendor: "quorate",
      validate: (value) => {
        const isTyped = typeof value === "object" && value !== null && typeof (value as Message).type === "string";
        return isTyped
          ? { value: value as Message }
          : { issues: [{ message: `${what} must be an object with a string "type"` }] };
      },
    },
  };
}
