export { compile } from "./compile/compile.ts";
export { getConstant, getFunction, globalOf, hasFunction } from "./program.ts";
export { callFunction, reject, resume, start, step } from "./threads.ts";
export { cloneThread } from "./clone.ts";
export { depthOf, framesOf, positionOf } from "./inspect.ts";
export { graphKey, threadKey, isStructurallyEqual, valueKey } from "./keys.ts";
export { ValueError, copyValue, describeValue, fieldsOf, isFunctionValue } from "./values.ts";
export type {
  CallResult,
  FrameView,
  FunctionValue,
  Position,
  Problem,
  Program,
  SourceLine,
  Thread,
  Value,
  Watch,
} from "./types.ts";
