import type { Message } from "@quorate/machine";
import {
  type ActionArgs,
  type ActionFunction,
  type EventObject,
  type MachineContext,
  type ParameterizedObject,
  enqueueActions,
} from "xstate";
import { isPreview } from "./ambient.ts";
import { copyOf } from "./values.ts";

/** The action to which {@link sendMessage} resolves. It has no implementation, and its `params` are one message. */
export const messageAction = "quorate.message";

/**
 * Creates an action that sends messages to other instances. They are committed with the transition and applied exactly
 * once, without a worker. `create` must be pure, and builds them with `message`. Under `createActor` nothing is sent;
 * `inspect` reports each message as the `params` of an action with the type "quorate.message".
 */
export function sendMessage<
  Context extends MachineContext,
  CurrentEvent extends EventObject,
  Params extends ParameterizedObject["params"] | undefined,
  Event extends EventObject,
>(
  create: (args: ActionArgs<Context, CurrentEvent, Event>, params: Params) => Message | readonly Message[],
): ActionFunction<Context, CurrentEvent, Event, Params, never, never, never, never, never> {
  if (typeof create !== "function") {
    throw new TypeError(`sendMessage requires a function, such as () => message(...), got ${typeof create}`);
  }
  const action = enqueueActions<Context, CurrentEvent, Params, Event>(({ enqueue, ...args }, params) => {
    // The module is still loading, so the receiver's definition may not exist yet.
    if (isPreview()) return;
    // XState calls `params` if it is a function, which would hide that `create` returned one.
    for (const each of [create(args, params)].flat()) enqueue({ type: messageAction, params: () => each });
  });
  // `fingerprintTransitions` tells built-in actions apart by their `event`.
  return Object.assign(action, { event: create }) as never;
}

/** Copies what the function of {@link sendMessage} returned. Its fields are validated with the transition's result. */
export function copyMessage(given: unknown): Message {
  if (typeof given !== "object" || given === null || !("machine" in given && "transition" in given)) {
    throw new TypeError("the function of sendMessage must synchronously return message(...) or an array of messages");
  }
  // `version` is not enumerable.
  const { version } = given as Message;
  return { ...(copyOf(given) as Message), ...(version === undefined ? {} : { version }) };
}
