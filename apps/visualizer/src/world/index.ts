export { apply, possibleActions } from "./apply.ts";
export { type Chosen, findChosenValues, holdsChosenValue } from "./chosen.ts";
export { tryCopyData } from "./data.ts";
export { slotsOf } from "./network.ts";
export { type CompileResult, bounds, engineSource, machineSource, compileScenario, initialWorld } from "./stage.ts";
export type {
  Acceptor,
  Action,
  ActionResult,
  Failure,
  General,
  WorldEvent,
  Message,
  Operation,
  Phase,
  PendingRequest,
  Scenario,
  CompiledScenario,
  Texts,
  World,
} from "./types.ts";
export { isRejectionBody } from "./requests.ts";
export { agreementVerb, responseNameOf, requestNameOf, describeSlot } from "./message-names.ts";
export { framesOfGeneral, summarizeMessage, positionOfGeneral, messageTitle } from "./views.ts";
