export { attemptOutcomeOf } from "./attempts.ts";
export { decideAutopilot, autopilotRequestOf, voterCountOf } from "./decide.ts";
export {
  type NodeHealth,
  type Observation,
  type SurveyReport,
  nodeHealthOf,
  hasReached,
  recordSurvey,
  surveyIntervalMs,
} from "./observations.ts";
export { type Obstacle, findPromotionObstacle } from "./placement.ts";
export type {
  AutopilotAction,
  AutopilotAttempt,
  AutopilotDecision,
  AutopilotReason,
  AutopilotSettings,
  AutopilotView,
  Candidate,
} from "./types.ts";
