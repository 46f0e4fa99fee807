// The jobs that the services give to a machine runner. The sandbox process loads only this entry point.

export * from "./actors/transitions/fingerprint.ts";
export * from "./actors/transitions/job.ts";

// The names under which earlier releases exported these symbols.
export {
  /** @deprecated Use `operationIdOf`. */
  operationIdOf as nameOf,
  /** @deprecated Use `serializeCheckResult`. */
  serializeCheckResult as checkedText,
  /** @deprecated Use `describeMachine`. */
  describeMachine as factsOf,
} from "./actors/transitions/job.ts";
