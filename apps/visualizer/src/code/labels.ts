import { pluralize } from "../ui/labels.ts";

/** The text of the Code view and the lesson view. Lesson instructions refer to buttons by these labels. */
export const labels = {
  title: "Step through Paxos",
  engine: "Engine",
  engineSubtitle: "the replication protocol",
  machine: "Machine",
  machineSubtitle: "the state machine and its clients",
  network: "Network",
  watch: "Watch",
  acceptors: "Acceptors",
  proposers: "Proposers",
  operations: "Operations",
  verdict: "Verdict",
  timeline: "Timeline",
  spaceTime: "Space-time",
  feed: "Events",
  stage: "Diagram",
  lesson: "Lesson",
  lessons: "Lessons",

  start: "Start",
  step: "Step",
  stepOver: "Step over",
  toNextMessage: "To next message",
  finishCall: "Finish call",
  finishCallTitle: "Run one whole operation and deliver all of its messages",
  run: "Run",
  stop: "Stop",
  giveUp: "Time out",
  crash: "Crash",
  restart: "Restart",
  restartKept: "Restart with its disk",
  restartWiped: "Restart with an empty disk",
  deliver: "Deliver",
  lose: "Drop",
  duplicate: "Duplicate",
  findViolation: "Find a violation",
  cancel: "Cancel",

  reset: "Reset code",
  undo: "Undo",
  undoEdit: "Undo: restore the previous run",
  preset: "Example",
  ownTexts: "custom code",
  changedLines: (count: number): string => pluralize(count, "line differs", "lines differ"),
  notRunning: "The run and shared links use the last valid code until these errors are fixed:",
  atLine: (line: number, message: string): string => `Line ${line}: ${message}`,
  restarted: "The code changed, so a new run started. Press Undo to restore the previous run.",
  restored: "Restored the previous run.",

  generalsCount: "Generals",
  acceptorsCount: "Acceptors",
  newRun: "New run",

  proposer: (id: number): string => `proposer ${id}`,
  lineOf: (source: string, line: number): string => `${source} line ${line}`,
  phases: {
    idle: "not started",
    ready: "running",
    waiting: "waiting for messages",
    waitingFor: {
      promise: (count: number): string => `waiting for ${pluralize(count, "more promise")}`,
      accept: (count: number): string => `waiting for ${count} more to accept`,
      other: (count: number, request: string): string =>
        `waiting for ${pluralize(count, "more response")} to ${request}`,
    },
    stuck: "No message in flight can complete the quorum: restart a crashed acceptor, or press Time out",
    ended: (result: string): string => `finished: ${result}`,
    failed: (message: string): string => `failed: ${message}`,
    crashed: "crashed, memory lost",
  },
  brief: {
    waiting: (count: number): string => `needs ${pluralize(count, "more response")}`,
    quorum: "has a quorum",
    refused: "was refused",
    "gave-up": "timed out",
  },
  /** Explanations of a request's outcome (quorum, rejection or timeout) from the proposer's point of view. */
  meanings: {
    promised: (names: string, name: string): string => `${names} promised: ${name} may propose`,
    accepted: (names: string, name: string): string => `${names} accepted: ${name} considers the value chosen`,
    refused: (names: string, name: string): string => `${names} refused: ${name} needs a higher ballot`,
    gaveUp: (name: string): string => `${name} timed out: the outcome is unknown`,
    other: (names: string, handler: string): string => `${names} answered ${handler}`,
  },
  /** Joins names into an English list. */
  list: (names: readonly string[]): string =>
    names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`,
  /** Explains the components of a ballot. */
  ballot: (counter: number, proposer: number, name: string | undefined, epoch: number): string =>
    `${epoch === 0 ? "" : `epoch ${epoch}, `}attempt ${counter} of proposer ${proposer}` +
    `${name === undefined ? "" : ` (${name})`}; the higher ballot wins`,
  ballotNote: (ballot: number, words: string): string => `Ballot ${ballot}: ${words}.`,
  chosen: "chosen",
  chosenNow: (key: string, value: string, ballot: number, names: string): string =>
    `Chosen value of the key “${key}”: ${value}, accepted by ${names} at ballot ${ballot}.`,
  nothingChosen: "No value is chosen yet.",
  launched: "Launched",
  /** Descriptions of the CASPaxos messages. */
  said: {
    accept: (value: string, next: number | undefined): string =>
      `${value}${next === undefined ? "" : `, and requests a promise for ${next}`}`,
    promise: (from: string, ballot: number, value: string | undefined, accepted: number): string =>
      value === undefined
        ? `${from} promises ${ballot}, has accepted nothing`
        : `${from} promises ${ballot}, has accepted ${value} at ${accepted}`,
    accepted: (from: string, ballot: number, promised: number | undefined): string =>
      `${from} has accepted ${ballot}${promised === undefined ? "" : `, and promises ${promised}`}`,
    refusal: (from: string, promised: number): string => `${from} refuses: it has promised ${promised}`,
    otherEpoch: (from: string, epoch: number): string => `${from} refuses: it serves epoch ${epoch}`,
  },
  reasons: {
    notStarted: "This general has not started yet",
    isRunning: "This general is already running",
    waits: "This general is waiting for responses: deliver messages, or press Time out",
    ended: "This general's program has finished",
    crashed: "This general has crashed: restart it first",
    waitsForNothing: "This general has no pending request",
    nothingToDo: "This general cannot make progress on its own",
    atStart: "This is the start of the run",
    atEnd: "This is the end of the branch",
    noMessage: "No message is in flight",
    isSearching: "The search is still running",
  },

  inFlight: (count: number): string => (count === 0 ? "" : String(count)),
  nothingInFlight: "No message is in flight.",
  networkHint: "Drag or press Alt + ↑ ↓ to reorder. Messages can be delivered in any order.",
  deliverAll: "Deliver all",
  loseAll: "Drop all",
  copyOf: (id: number): string => `copy of #${id}`,
  staleAnswer: "late: will be ignored",
  staleRequest: "late: the acceptor still processes it",

  key: "Key",
  promised: "Promised",
  accepted: "Accepted",
  state: "State",
  emptyDisk: "empty disk",
  isDown: "crashed",
  memoryGone: "memory lost",
  changed: "changed",

  stageLabel: (generals: number, acceptors: number, messages: number): string =>
    `${pluralize(generals, "general")}, ${acceptors} acceptors, ` +
    `${pluralize(messages, "message")} in flight. The Network and Acceptors panels list them as text.`,
  /** The letters that abbreviate the two Paxos phases, prepare and accept, in the diagram. */
  phasesOfPaper: [
    { handler: "promise", phase: "P" },
    { handler: "accept", phase: "A" },
  ],
  ok: "ok",
  no: "no",
  members: "members",
  sets: ["old set", "new set"] as readonly string[],
  ringSoFar: (name: string, agreed: string, names: string): string => `${name}: ${names} ${agreed}, no quorum yet`,
  ringQuorum: (name: string, agreed: string, names: string): string => `${name} has a quorum: ${names} ${agreed}`,
  dotHint: "Click to select, and click again to deliver.",

  noFrames: (name: string): string => `${name} is not running.`,
  noVariables: "no variables",

  operation: (name: string, action: string, message: string, key: string): string =>
    `${name}: ${action}(${message}) on ${key}`,
  noOperations: "No operations yet.",
  pending: "pending",
  contradicts: "conflicting result",
  verdicts: {
    linearizable: "linearizable so far",
    violation: "VIOLATION",
    undecided: "undecided",
    "too-few": "no completed operations yet",
  },

  back: "Back",
  forward: "Forward",
  toStart: "To the start",
  toEnd: "To the end",
  moment: "Event",
  momentOf: (index: number, last: number): string => `${index} of ${last}`,
  branch: "Branch",
  branchName: (number: number, length: number): string => `${number}: ${pluralize(length, "event")}`,
  play: "Play",
  pause: "Pause",
  runForMe: "Auto-run",
  autoStop: "Stop",
  toTheEnd: "Run to the end",
  seed: "Seed",
  speed: "Speed",
  perSecond: (count: number): string => `${count} / s`,
  faults: "Inject faults",
  started: "Start of the run",
  autoEnded: "The run has finished.",
  stoppedAfter: (moments: number): string =>
    `Stopped after ${moments.toLocaleString("en")} events. Press Run to the end again to continue.`,
  stoppedAtFailure: (failure: string): string =>
    `Stopped at a runtime error. Press Run to the end again to continue. ${failure}`,
  seedRange: (typed: string): string => `The seed must be an integer from 0 to 999,999, got ${typed}.`,
  runForMeTitle: "Pick each next event at random. The same seed gives the same run.",

  searching: (states: number, depth: number, perSecond: number, queue: number): string =>
    `${states.toLocaleString("en")} states, depth ${depth}, ${queue.toLocaleString("en")} queued, ` +
    `${perSecond.toLocaleString("en")} states/s`,
  searchStarts: "Starting the search…",
  rightEngine: (moment: number): string => `The run first diverges from a correct engine at event ${moment}.`,
  showMoment: "Go to event",
  differsHere: "a correct engine diverges here",
  found: (moments: number, states: number, isPlayed: boolean): string =>
    `A violation was found after ${states.toLocaleString("en")} states. ` +
    `The counterexample has ${pluralize(moments, "event")}. ${isPlayed ? "Playback started automatically." : "Press Play to watch it."}`,
  nothingFound: (ended: string, scope: string, states: number, depth: number): string =>
    `No violation in ${states.toLocaleString("en")} states, up to depth ${depth}` +
    `${ended === "fixpoint" ? ": the search was exhaustive" : `; the search stopped at its limit (${ended})`}. Scope: ${scope}`,
  notJudged: (why: string): string => ` Some histories could not be checked. ${why}`,
  foundFailure: (message: string): string => `The search hit a runtime error: ${message}. Press Play to watch the run.`,
  searchFailed: (message: string): string => `The search failed: ${message}`,
  cancelled: "The search was cancelled.",

  brokenLink: (message: string): string => `Cannot open this link: ${message}`,
  brokenMoment: (why: string): string =>
    `Cannot replay the whole run in this link: ${why}. The run is shown up to that point.`,

  course: "Paxos in ten minutes",
  courseIntroduction: "Start here. The course assumes no knowledge of distributed systems.",
  advancedLessons: "Advanced lessons",
  lessonsIntroduction:
    "Each lesson follows one scenario message by message. In most of them, Lee and Ross are generals who must both sign off on a launch. The last three run the production replica.",
  opening: {
    question: "Disks fail and messages get lost. How do three servers keep every write?",
    words:
      "Start with a shopping list on one disk. Watch it lose data in three ways, fix each one, and you have built Paxos.",
    begin: "Learn Paxos in ten minutes",
    code: "Open the Code view",
    lessons: "All lessons",
  },
  lessonOf: (lesson: number, lessons: number): string => `Lesson ${lesson} of ${lessons}`,
  actionsOfStep: "Actions in this step",
  moreActions: (count: number): string => `and ${count} more`,
  resumeLesson: "Resume the lesson",
  cancelSearch: "Cancel the search",
  showCode: "Show code",
  showControls: "All controls",
  diagramLabel: (generals: number, acceptors: number, messages: number): string =>
    `${pluralize(generals, "proposer")}, ${acceptors} acceptors, ` +
    `${pluralize(messages, "message")} in flight. Press All controls to list them as text.`,
  onDisk: "On disk",
  noValue: "no value",
  epoch: (epoch: number): string => `epoch ${epoch}`,
  refused: "refused",
  legend: { quorum: "quorum", late: "late message" },
  previousEvent: "Previous event",
  nextEvent: "Next event",
  chosenBriefly: (key: string | undefined, value: string): string =>
    `Chosen${key === undefined ? " value" : ` for ${key}`}: “${value}”`,
  goalReached: "Goal reached.",
  goalMissed: "All steps are done, but this run did not reach the goal.",
  lessonDone: "All steps are done.",
  playStep: "Play step",
  skipAnimation: "Skip the animation",
  nextAction: "Next action",
  stepLeft: "This run has diverged from the lesson, so the next action is not available.",
  editRestarted: "The code changed, so the run restarted. Resuming replays the lesson with your code.",
  editDiverges: "Your code has diverged from the lesson, so the next action is not available.",
  beforeYouGo: "Check your understanding",
  tryAgain: "Not quite.",
  isRight: "Correct.",
  lessonAgain: "Start over",
  leaveLesson: "Exit lesson",
  nextLesson: "Next lesson",
  stepOf: (step: number, steps: number): string => `Step ${step} of ${steps}`,
  stepDone: (step: number): string => `Step ${step}, done`,
  noLesson: (id: string): string => `Lesson “${id}” does not exist.`,

  tabs: { code: "Code", network: "Network", state: "State", time: "Time" },
  tabList: "Panels",
  phoneBar: "Selected general",
  general: "General",

  happened: {
    sent: (message: string): string => `${message} is sent`,
    delivered: (message: string): string => `${message} is delivered`,
    ignored: (message: string): string => `${message} arrives too late and is ignored`,
    lost: (message: string): string => `${message} is dropped`,
    lostAtDead: (message: string): string => `${message} is lost because its recipient has crashed`,
    duplicated: (message: string, id: number): string => `${message} is duplicated as #${id}`,
    called: (operation: string): string => `${operation} is called`,
    returned: (operation: string, result: string): string => `${operation} returns ${result}`,
    decided: {
      quorum: (name: string, agreed: string, names: string): string => `${name} has a quorum: ${names} ${agreed}`,
      refused: (name: string, request: string, names: string): string =>
        `${name} cannot reach a quorum for ${request}: ${names} refused`,
      "gave-up": (name: string, request: string, names: string): string =>
        `${name} times out waiting for ${request}${names === "" ? "" : `, after responses from ${names}`}`,
    },
    wrote: (name: string, key: string, slot: string): string => `${name} writes ${key}: ${slot}`,
    crashed: (name: string): string => `${name} crashes`,
    restarted: (name: string, disk: string | undefined): string =>
      `${name} restarts${disk === undefined ? "" : disk === "kept" ? " with its disk" : " with an empty disk"}`,
    started: (name: string): string => `${name} starts`,
    ended: (name: string, result: string): string => `${name} finishes: ${result}`,
    failed: (name: string, message: string): string => `${name} fails: ${message}`,
  },
} as const;
