import type { Commands } from "@quorate/replica";
import { actorCommands } from "../actors/create-actors.ts";
import type { Machines, TransitionHost } from "../actors/transitions/hosted-machine.ts";
import { dispatchCommands } from "../store/base/commands.ts";
import { storeCommands } from "../store/create-store.ts";

/** Returns the handler for forwarded commands of a node that runs these machines. */
export function createCommandHandler(machines: Machines, host?: TransitionHost): Commands {
  return dispatchCommands({ ...storeCommands, ...actorCommands(machines, host) });
}
