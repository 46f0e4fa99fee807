import type { Effect, EffectError } from "./effects.ts";
import type { Message } from "./send.ts";
import type { StandardSchema } from "./schema.ts";

// Compile-time checks of what transitions return. Each `...Problem` type is never, or the text of an error.

/** The input type of a transition, or `Otherwise` if it has no schema. */
export type SchemaInput<Transition, Otherwise> = Transition extends {
  readonly input: StandardSchema<infer Input, infer _Output>;
}
  ? Input
  : Otherwise;

/** What a transition's `apply` returns. */
export type ResultOf<Transition> = Transition extends { readonly apply: (...args: never) => infer Result }
  ? Result
  : never;

/** The type of a field in those members of a union that have it, without null and undefined. */
export type Field<Value, Key extends string> = Value extends unknown
  ? Key extends keyof Value
    ? NonNullable<Value[Key]>
    : never
  : never;

/** The values of a record, without null and undefined. */
export type Values<Value> = Value extends readonly unknown[]
  ? never
  : Value extends object
    ? NonNullable<Value[keyof Value]>
    : never;

/**
 * Imposes no constraint if all transitions are valid. Otherwise it requires the type of `apply` to be the error text,
 * so that the compiler prints the error at that transition.
 *
 * Inside a generic function the problem types may be unresolved, which must not be an error. A record has no known keys
 * both if its key type is never and if it is unresolved. `Empty` is always {@link NoKeys}; as a type parameter of the
 * calling function, it defers evaluation of the condition until the call.
 */
export type Checked<Transitions, Empty> = {
  readonly keys: Record<Problems<Transitions>[keyof Transitions], true>;
} extends Empty
  ? unknown
  : { readonly transitions: { readonly [Name in keyof Transitions]: Report<Problems<Transitions>[Name]> } };

/** Matches a record that has no error text as a key. */
export interface NoKeys {
  readonly keys: { readonly [key: `${string} ${string}`]: never };
}

type Problems<Transitions> = { [Name in keyof Transitions]-?: ResultProblem<ResultOf<Transitions[Name]>, Transitions> };

type Report<Problem> = [Problem] extends [never] ? unknown : { readonly apply: Problem };

type ResultProblem<Result, Transitions> = 0 extends 1 & Result
  ? never
  :
      | AlarmProblem<Values<Field<Result, "alarms">>, Transitions>
      | EffectProblem<Values<Field<Result, "effects">>, Transitions>
      | SendProblem<Field<Result, "send">>
      | UnnamedEffectProblem<Field<Result, "effects">>
      | Misspelt<Values<Field<Result, "effect">> | Field<Result, "effect">, NamesResult, "effect", "effects">
      | Misspelt<Field<Result, "messages">, readonly Message[], "messages", "send">;

type NamesResult = { readonly onDone: string } | { readonly onError: string };

type UnnamedEffectProblem<Effects> = 0 extends 1 & Effects
  ? never
  : (Effects extends readonly (infer Item)[] ? Item : Effects) extends infer Given
    ? 0 extends 1 & Given
      ? never
      : Given extends NamesResult
        ? "effects must map names to effects: { NAME: { type, input } }"
        : never
    : never;

/**
 * The error text for a misspelled field. It covers only values that also fail at run time, because unknown fields
 * are otherwise ignored.
 */
type Misspelt<Value, Meant, Name extends string, Correct extends string> = 0 extends 1 & Value
  ? never
  : Value extends readonly never[]
    ? never
    : Value extends Meant
      ? `unknown field '${Name}'; did you mean '${Correct}'?`
      : never;

type AlarmProblem<Alarm, Transitions> = Alarm extends { readonly transition: infer Name extends string }
  ? CallProblem<"an alarm", Name, "input" extends keyof Alarm ? Alarm["input"] : undefined, Transitions>
  : never;

/**
 * The error text for invalid effects. Values that do not resemble effects are not errors, because they are
 * accepted at run time. See `resemblesEffects`.
 */
type EffectProblem<Given, Transitions> = 0 extends 1 & Given
  ? never
  : Given extends EffectLike
    ? Given extends Effect
      ?
          | UnknownField<Exclude<keyof Given, keyof Effect>, Given>
          | CallProblem<"onDone", Field<Given, "onDone">, unknown, Transitions>
          | ErrorCallProblem<Field<Given, "onError">, Transitions>
      : "an effect must have the form { type, input?, onDone?, onError?, timeoutMs?, retry?, queue?, meta? }"
    : never;

type EffectLike =
  | NamesResult
  | { readonly type: unknown; readonly input: unknown }
  | { readonly type: unknown; readonly timeoutMs: unknown }
  | { readonly type: unknown; readonly retry: unknown };

type UnknownField<Key, Given> = Key extends keyof Given & string
  ? Given[Key] extends undefined
    ? never
    : `an effect has the unknown field '${Key}'`
  : never;

type ErrorCallProblem<Name, Transitions> = Name extends keyof Transitions
  ? Transitions[Name] extends { readonly input: object }
    ? CallProblem<"onError", Name, EffectError, Transitions>
    : never
  : CallProblem<"onError", Name, unknown, Transitions>;

type SendProblem<Send> = 0 extends 1 & Send
  ? never
  : Send extends Message
    ? "send must be an array of messages"
    : Send extends readonly (infer Item)[]
      ? [Extract<Item, { readonly machine: unknown; readonly transition: unknown }>] extends [never]
        ? never
        : Send extends readonly Message[]
          ? never
          : "send must contain only messages"
      : never;

/** A name that is not a literal, such as `string`, is checked only at run time. It matches any key, such as "/". */
type CallProblem<Caller extends string, Name, Input, Transitions> = Name extends string
  ? { readonly "/": true } extends Record<Name, true>
    ? never
    : Name extends keyof Transitions
      ? true extends Accepts<SchemaInput<Transitions[Name], null | undefined>, Input>
        ? never
        : `${Caller} gives the transition '${Name}' an input of the wrong type`
      : Name extends `${Extract<keyof Transitions, number>}`
        ? never
        : `${Caller} names the unknown transition '${Name}'`
  : never;

/** Wrapping both types in objects lets the compiler decide this inside a generic function too. */
type Accepts<Expected, Given> = { readonly value: Given } extends { readonly value: Expected }
  ? true
  : Overlaps<Given, Expected, []>;

/**
 * Includes true if some value has both types. An alarm's input used to have the type `unknown`, so working programs
 * pass wider types than the schema's, such as a `string` for an enum.
 */
type Overlaps<Given, Expected, Depth extends readonly unknown[]> = unknown extends Given
  ? true
  : Depth["length"] extends 5
    ? true
    : Given extends Expected
      ? true
      : Expected extends unknown
        ? [Given, Expected] extends [object, object]
          ? ObjectsOverlap<Given, Expected, [...Depth, unknown]>
          : Expected extends Given
            ? true
            : false
        : never;

type ObjectsOverlap<Given, Expected, Depth extends readonly unknown[]> = Expected extends readonly (infer Item)[]
  ? Given extends readonly (infer GivenItem)[]
    ? [GivenItem] extends [never]
      ? true
      : Overlaps<GivenItem, Item, Depth>
    : Expected extends Given
      ? true
      : false
  : [keyof Given] extends [never]
    ? object extends Given
      ? true
      : false
    : false extends { [Key in keyof Expected]-?: FieldOverlaps<Given, Expected, Key, Depth> }[keyof Expected]
      ? false
      : true;

type FieldOverlaps<Given, Expected, Key extends keyof Expected, Depth extends readonly unknown[]> = true extends (
  Key extends keyof Given
    ? Overlaps<Given[Key], Expected[Key], Depth>
    : Partial<Pick<Expected, Key>> extends Pick<Expected, Key>
      ? true
      : false
)
  ? true
  : false;
