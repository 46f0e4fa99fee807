import type { Field, ResultOf, SchemaInput, Values } from "./checks.ts";
import type { AnyHandlers, EffectHandler } from "./handlers.ts";
import type { AnyMachine } from "./machine.ts";

/**
 * The handlers for a machine's effects, by type, inferred from what its transitions return. A handler receives the
 * `input` of the effects of its type, and must return the input of their `onDone` transitions. If a type is not a
 * literal, any handler is accepted.
 */
export type EffectHandlers<Machine extends AnyMachine> = string extends keyof Machine["transitions"]
  ? AnyHandlers
  : HandlersOf<EffectsOf<Machine["transitions"]>, Machine["transitions"]>;

type EffectsOf<Transitions> = Extract<
  Values<Field<ResultOf<Transitions[keyof Transitions]>, "effects">>,
  { readonly type: string }
>;

type HandlersOf<Started extends { readonly type: string }, Transitions> = string extends Started["type"]
  ? AnyHandlers
  : {
      readonly [Type in Started["type"]]: EffectHandler<
        InputIn<OfType<Started, Type>>,
        OutputFor<Field<OfType<Started, Type>, "onDone">, Transitions>
      >;
    };

type OfType<Started, Type> = Started extends { readonly type: infer Types }
  ? Type extends Types
    ? Started
    : never
  : never;

type InputIn<Started> = Started extends unknown
  ? "input" extends keyof Started
    ? Started["input"]
    : undefined
  : never;

/** The intersection of the inputs of the transitions `Names`, because one handler serves all of them. */
type OutputFor<Names, Transitions> = (
  Names extends keyof Transitions
    ? (input: SchemaInput<Transitions[Names], unknown>) => void
    : never
) extends (input: infer Input) => void
  ? Input
  : never;
