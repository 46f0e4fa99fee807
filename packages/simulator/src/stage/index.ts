export type { ChangeView } from "./changes.ts";
export type { OperationView } from "./clients.ts";
export {
  type Command,
  type NetworkMode,
  type PlacedCommand,
  type Run,
  type StageOperation,
  type StageOptions,
  readRun,
} from "./command.ts";
export type { Wall } from "./network.ts";
export { type Advance, type Branch, Playback } from "./playback.ts";
export { type Chronicle, type FramePath, Stage } from "./stage.ts";
export type {
  BallotView,
  ConfigurationView,
  FeedEntry,
  FrameView,
  MessageView,
  NodeStage,
  NodeView,
  RecordView,
  RegisterView,
  StageView,
} from "./view.ts";
