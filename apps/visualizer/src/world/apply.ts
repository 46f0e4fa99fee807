import { updateClient } from "./draft.ts";
import { crashGeneral, restartGeneral, startGeneral, stepGeneral } from "./generals.ts";
import { crashAcceptor, deliver, duplicateMessage, dropMessage, moveMessage, restartAcceptor } from "./network.ts";
import { timeOutRequest } from "./requests.ts";
import type { Action, ActionResult, CompiledScenario, World } from "./types.ts";

/** Applies an action and returns the new simulation state. The input state is not modified. */
export function apply(compiled: CompiledScenario, world: World, action: Action): ActionResult {
  switch (action.kind) {
    case "start":
      return updateClient(compiled, world, action.general, startGeneral);
    case "step":
      return updateClient(compiled, world, action.general, stepGeneral);
    case "give-up":
      return updateClient(compiled, world, action.general, timeOutRequest);
    case "crash-general":
      return updateClient(compiled, world, action.general, crashGeneral);
    case "restart-general":
      return updateClient(compiled, world, action.general, restartGeneral);
    case "deliver":
      return deliver(compiled, world, action.message);
    case "lose":
      return dropMessage(world, action.message);
    case "duplicate":
      return duplicateMessage(world, action.message);
    case "move":
      return moveMessage(world, action.message, action.before);
    case "crash-acceptor":
      return crashAcceptor(world, action.acceptor);
    case "restart-acceptor":
      return restartAcceptor(world, action.acceptor, action.disk);
  }
}

/** All currently possible actions, except reordering the message list. */
export function possibleActions({ generals, acceptors, network }: World): readonly Action[] {
  return [
    ...generals.flatMap(({ phase }, general): Action[] => {
      if (phase === "crashed") return [{ kind: "restart-general", general }];
      const crash: Action = { kind: "crash-general", general };
      if (phase === "ready") return [{ kind: "step", general }, crash];
      return [{ kind: phase === "waiting" ? "give-up" : "start", general }, crash];
    }),
    ...network.flatMap(({ id: message }): Action[] => [
      { kind: "deliver", message },
      { kind: "lose", message },
      { kind: "duplicate", message },
    ]),
    ...acceptors.flatMap(({ isUp }, acceptor): Action[] =>
      isUp
        ? [{ kind: "crash-acceptor", acceptor }]
        : [
            { kind: "restart-acceptor", acceptor, disk: "kept" },
            { kind: "restart-acceptor", acceptor, disk: "wiped" },
          ],
    ),
  ];
}
