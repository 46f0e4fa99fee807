import { type Mutant, byTest } from "../mutant.ts";

/** Mutants of the admission gate. */
export const admission: readonly Mutant[] = [
  {
    name: "running-requests-unlimited",
    rule: "R89",
    breaks: "any number of small requests may run at once",
    rewrites: [
      {
        file: "packages/services/src/store/admission/lane.ts",
        from: "(this.#bytes === 0 || needed <= freeBytes)",
        to: "true",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "as many requests as its memory holds"),
  },
  {
    name: "page-ignores-memory",
    rule: "R89",
    breaks: "any number of requests may join the permit of a page",
    rewrites: [
      {
        file: "packages/services/src/store/admission/lane.ts",
        from: " || !this.#fits({ bytes, shared: undefined })",
        to: "",
      },
    ],
    killer: byTest("packages/services/src/api/call-page.test.ts", "ends where the lane's memory does"),
  },
  {
    name: "page-takes-large-request",
    rule: "R89",
    breaks: "a large request joins a page of small ones",
    rewrites: [
      {
        file: "packages/services/src/store/admission/gate.ts",
        from: "entries > 0 || !startsAtOnce(cost, storedBytes, this.#large.keys)",
        to: "false",
      },
    ],
    killer: byTest("packages/services/src/api/call-page.test.ts", "takes no call with"),
  },
  {
    name: "slow-call-keeps-page",
    rule: "R89",
    breaks: "the slowest call of a page keeps the memory of all",
    rewrites: [
      {
        file: "packages/services/src/api/call-page.ts",
        from: 'this.permit?.releasePart(finished.requests, finished.bytes, "finished");',
        to: "",
      },
    ],
    killer: byTest("packages/services/src/api/call-page.test.ts", "returns the memory of each call"),
  },
  {
    name: "page-never-queues",
    rule: "R89",
    breaks: "the time that the calls of a page wait for each other counts as their normal duration",
    rewrites: [{ file: "packages/primitives/src/window.ts", from: "size / parts", to: "size" }],
    killer: byTest("packages/services/src/api/call-page.test.ts", "stays short behind a narrow link"),
  },
  {
    name: "queue-unlimited",
    rule: "R89",
    breaks: "any number of requests may wait",
    rewrites: [
      { file: "packages/services/src/store/admission/lane.ts", from: "bytes >= this.#waitingBytesMax ||", to: "" },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "if its queue is full"),
  },
  {
    name: "refused-request-runs",
    rule: "R89",
    breaks: "a request runs although it is reported as not applied",
    rewrites: [
      {
        file: "packages/services/src/api/pipeline.ts",
        from: "else this.#refuse(running, refusal);",
        to: "else (void operation.run(context, input, call), this.#refuse(running, refusal));",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "if its queue is full"),
  },
  {
    name: "stale-requests-admitted",
    rule: "R89",
    breaks: "a node that is behind runs requests whose clients have given up, and so stays behind",
    rewrites: [
      {
        file: "packages/services/src/store/admission/lane.ts",
        from: "this.#turns.durationMs() > retryAfterMs",
        to: "false",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "the event loop is behind"),
  },
  {
    name: "hopeless-request-waits",
    rule: "R89",
    breaks: "a request that cannot start in time is refused late",
    rewrites: [
      {
        file: "packages/services/src/store/admission/lane.ts",
        from: "this.#expectedWaitMs < availableMs ?",
        to: "true ?",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "and one that would, at once"),
  },
  {
    name: "window-ignored",
    rule: "R89",
    breaks: "the excess load queues where it cannot be refused",
    rewrites: [{ file: "packages/services/src/store/admission/lane.ts", from: "return isInWindow &&", to: "return" }],
    killer: byTest("packages/services/src/api/admission.test.ts", "keeps its throughput at 5"),
  },
  {
    name: "queue-never-shortened",
    rule: "R89",
    breaks: "a standing queue delays all requests after the load has fallen",
    rewrites: [
      {
        file: "packages/services/src/store/admission/lane.ts",
        from: "this.#shedsUntilMs = this.#node.clock.now() + quietMs;",
        to: "",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "keeps its throughput at 5"),
  },
  {
    name: "timed-out-request-frees-memory",
    rule: "R89",
    breaks: "new requests replace those that have timed out, whose rounds are still in memory",
    rewrites: [
      {
        file: "packages/services/src/store/admission/lane.ts",
        from: "this.#finishedAtMs + lingerMs, this.#free, freedBytes);",
        to: "this.#finishedAtMs, this.#free, 0); this.#free(freedBytes);",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "keeps the memory of a request"),
  },
  {
    name: "late-poll-rejected",
    rule: "R89",
    breaks: "a busy session rejects a worker's heartbeat, so its running effects are claimed again",
    rewrites: [
      { file: "packages/services/src/store/admission/gate.ts", from: 'name !== "control" && this', to: "this" },
    ],
    killer: byTest("packages/services/src/api/rpc/session.test.ts", "starts a late poll"),
  },
  {
    name: "late-backlog-started",
    rule: "R89",
    breaks: "a session starts requests that have no time left, and their outcomes become unknown",
    rewrites: [
      {
        file: "packages/services/src/store/admission/gate.ts",
        from: "this.#node.clock.now() > permit.startBy",
        to: "false",
      },
    ],
    killer: byTest("packages/services/src/api/rpc/session.test.ts", "half of its time"),
  },
  {
    name: "renewal-waits-for-requests",
    rule: "R89",
    breaks: "a renewal waits for other requests",
    rewrites: [
      {
        file: "packages/services/src/store/admission/gate.ts",
        from: "const lane = this.#lanes[name];",
        to: 'const lane = this.#lanes[name === "control" ? "keys" : name];',
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "does not delay a renewal"),
  },
  {
    name: "transitions-fill-request-memory",
    rule: "R89",
    breaks: "slow transitions use up the memory for requests on keys",
    rewrites: [
      {
        file: "packages/services/src/store/admission/gate.ts",
        from: "const lane = this.#lanes[name];",
        to: 'const lane = this.#lanes[name === "machines" ? "keys" : name];',
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "does not delay a request for a key"),
  },
  {
    name: "overwrites-unmeasured",
    rule: "R89",
    breaks: "any number of puts may load the large values that they replace",
    rewrites: [
      {
        file: "packages/services/src/store/admission/gate.ts",
        from: "if (registers.length * largest <= smallBytes)",
        to: "if (true)",
      },
    ],
    killer: byTest("packages/services/src/actors/instances/large-registers.test.ts", "small values replace them"),
  },
  {
    name: "small-write-overtakes",
    rule: "R89",
    breaks: "a small write overtakes an earlier large one of its key",
    rewrites: [
      { file: "packages/services/src/store/admission/gate.ts", from: "!large.hasWaiterOn(written)", to: "true" },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "in order, whatever their sizes"),
  },
  {
    name: "lost-quorum-looks-like-overload",
    rule: "R89",
    breaks: "a node without a quorum tells its clients to send fewer requests",
    rewrites: [
      {
        file: "packages/services/src/store/admission/gate.ts",
        from: "attached()?.internal.hasLostQuorum() === true",
        to: "false",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "for lack of a quorum"),
  },
  {
    name: "transaction-loads-any-size",
    rule: "R89",
    breaks: "a transaction may load more than the memory of the node",
    rewrites: [
      {
        file: "packages/services/src/store/admission/gate.ts",
        from: "storedBytes > requestValuesBytes",
        to: "false",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "before it reads them"),
  },
  {
    name: "transaction-writes-any-size",
    rule: "R89",
    breaks: "a transaction may write more than the memory of the node holds",
    rewrites: [
      {
        file: "packages/services/src/store/admission/gate.ts",
        from: "cost.valueBytes > this.txnValuesBytes",
        to: "false",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "but not a single large value"),
  },
  {
    name: "elements-cost-nothing",
    rule: "R89",
    breaks: "the decoded elements of a request are not counted",
    rewrites: [
      {
        file: "packages/services/src/store/admission/cost.ts",
        from: "Array.isArray(field) ? field.length : 0",
        to: "0",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "the elements of a request count"),
  },
  {
    name: "unsent-responses-unlimited",
    rule: "R89",
    breaks: "large requests run while their responses pile up",
    rewrites: [
      {
        file: "packages/services/src/store/admission/gate.ts",
        from: "isBlocked: () => this.responses.isFull",
        to: "isBlocked: () => false",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "delay large requests"),
  },
  {
    name: "stalled-reader-kept",
    rule: "R89",
    breaks: "a client that does not read blocks large requests for good",
    rewrites: [
      {
        file: "packages/services/src/store/admission/responses.ts",
        from: "if (!this.#isContended) return watch();",
        to: "return watch();",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "has stopped reading"),
  },
  {
    name: "watch-events-unreserved",
    rule: "R85",
    breaks: "every watcher builds a large batch at the same time",
    rewrites: [
      {
        file: "packages/services/src/store/admission/responses.ts",
        from: "reserved > 0 ||",
        to: "reserved >= 0 ||",
      },
    ],
    killer: byTest("packages/services/src/api/rpc/watch-memory.test.ts", "exceed their memory by at most one message"),
  },
  {
    name: "small-events-wait",
    rule: "R85",
    breaks: "watchers that do not read large values delay all events",
    rewrites: [
      {
        file: "packages/services/src/store/admission/responses.ts",
        from: "bytes <= smallBytes",
        to: "bytes <= 0 * smallBytes",
      },
    ],
    killer: byTest("packages/services/src/api/rpc/watch-memory.test.ts", "neither small events nor large requests"),
  },
  {
    name: "reader-behind-stalled-watchers",
    rule: "R85",
    breaks: "a watcher waits for the timeout of every earlier one that does not read",
    rewrites: [
      { file: "packages/services/src/store/admission/responses.ts", from: "this.#abortedAtMs = clock.now();", to: "" },
    ],
    killer: byTest("packages/services/src/api/rpc/watch-memory.test.ts", "by one timeout"),
  },
  {
    name: "slow-link-means-stalled",
    rule: "R85",
    breaks: "a call is reset between two steps of a slow link",
    rewrites: [
      {
        file: "packages/services/src/store/admission/responses.ts",
        from: "Math.max(carriedAtMs, now) + slowLinkMs(bytes)",
        to: "now + 0 * bytes",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "at 2 Mbit/s"),
  },
  {
    name: "large-change-withheld",
    rule: "R85",
    breaks: "each waiting watcher keeps a value that nothing counts",
    rewrites: [
      {
        file: "packages/replica/src/watch/watcher.ts",
        from: "return this.#sendLargeWithheld(events);",
        to: "return events;",
      },
    ],
    killer: byTest("packages/replica/src/watch/watcher.test.ts", "keeps no large change"),
  },
  {
    name: "group-after-large-change-never-ends",
    rule: "R85, R32",
    breaks: "a group stays open if its last key is deleted before it is sent",
    rewrites: [
      { file: "packages/replica/src/watch/watcher.ts", from: "mayBeKnown || this.#owesChange", to: "mayBeKnown" },
    ],
    killer: byTest("packages/replica/src/watch/watcher.test.ts", "keeps no large change"),
  },
  {
    name: "relayed-response-unreserved",
    rule: "R86",
    breaks: "a standby receives any number of large responses at once",
    rewrites: [
      {
        file: "packages/services/src/cluster/standby/gated-connection.ts",
        from: "bytes <= smallBytes ||",
        to: "bytes >= 0 * smallBytes ||",
      },
    ],
    killer: byTest("packages/services/src/cluster/standby/gated-connection.test.ts", "only when there is memory"),
  },
  {
    name: "paused-calls-unlimited",
    rule: "R86",
    breaks: "any number of paused calls fill their flow control windows",
    rewrites: [
      { file: "packages/services/src/store/admission/gate.ts", from: "!this.#relaying.hasRoom(bytes)", to: "false" },
    ],
    killer: byTest("packages/services/src/cluster/standby/gated-connection.test.ts", "another paused one"),
  },
  {
    name: "too-large-read-measured-fully",
    rule: "R89",
    breaks: "a slow disk turns VALUE_TOO_LARGE into OVERLOADED",
    rewrites: [
      {
        file: "packages/services/src/store/admission/sizes.ts",
        from: "measured.knownBytes <= bytesMax",
        to: "bytesMax > 0",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "although a slow disk"),
  },
  {
    name: "waiting-request-runs",
    rule: "R89",
    breaks: "a message reaches its handler while it may still be refused",
    rewrites: [
      {
        file: "apps/node/src/grpc/admission.ts",
        from: "gate.receive(permit, this.#lane, bytes);",
        to: "gate.receive(permit, this.#lane, bytes); proceed();",
      },
    ],
    killer: byTest("apps/node/src/grpc/admission.io.test.ts", "is not applied if it is refused"),
  },
  {
    name: "request-copied-per-peer",
    rule: "R89",
    breaks: "a large request takes memory once for each voter",
    rewrites: [
      {
        file: "packages/transport-grpc/src/codec/encode.ts",
        from: "request && sharedRequests.get(request)",
        to: "sharedRequests.get({ ...request } as Message)",
      },
    ],
    killer: byTest("packages/transport-grpc/src/send-queue.test.ts", "is held once"),
  },
  {
    name: "peer-queues-unlimited",
    rule: "R89",
    breaks: "the queues of all peers may be full at once",
    rewrites: [
      {
        file: "packages/transport-grpc/src/send-queue.ts",
        from: "while (group.bytes > group.bytesMax)",
        to: "while (group.bytes < 0)",
      },
    ],
    killer: byTest("packages/transport-grpc/src/send-queue.test.ts", "exceed their common limit"),
  },
  {
    name: "arriving-frames-unlimited",
    rule: "R89",
    breaks: "every peer may send a large frame at the same time",
    rewrites: [
      {
        file: "packages/transport-grpc/src/fragments.ts",
        from: "usedBytes < bytesMax ? Buffer",
        to: "usedBytes >= 0 ? Buffer",
      },
    ],
    killer: byTest("packages/transport-grpc/src/send-queue.test.ts", "unless they have stalled"),
  },
  {
    name: "store-requests-unlimited",
    rule: "R89",
    breaks: "every member may make the node read several pages at once",
    rewrites: [
      {
        file: "packages/replica/src/acceptor/acceptor-host.ts",
        from: "(options.waitingBytesMax ?? Infinity) / storeRequestBytes",
        to: "Infinity / storeRequestBytes",
      },
    ],
    killer: byTest("packages/replica/src/acceptor/load-registers.test.ts", "take turns"),
  },
  {
    name: "slow-read-means-too-large",
    rule: "R89",
    breaks: "a request is rejected as too large because its keys were not read in time",
    rewrites: [
      {
        file: "packages/services/src/store/admission/gate.ts",
        from: "return permit.decide(this.#unmeasured.refuse());",
        to: "return this.#place(permit, large, knownBytes + assumedBytes);",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "not read in time"),
  },
  {
    name: "hopeless-request-runs",
    rule: "R89",
    breaks: "an overloaded node starts a request that cannot finish in time",
    rewrites: [
      { file: "packages/services/src/store/admission/lane.ts", from: "availableMs < runMs", to: "availableMs < 0" },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "could not finish in time"),
  },
  {
    name: "announced-calls-unlimited",
    rule: "R89",
    breaks: "an overloaded node reads the messages of calls that it will refuse",
    rewrites: [
      {
        file: "packages/services/src/store/admission/lane.ts",
        from: "this.#turns.announced * requestBytes",
        to: "0",
      },
    ],
    killer: byTest("packages/services/src/api/admission.test.ts", "refuses the headers"),
  },
  {
    name: "new-streams-unlimited",
    rule: "R89",
    breaks: "every connection may open all its streams in one turn of the event loop",
    rewrites: [{ file: "apps/node/src/net/stream-limits.ts", from: "opened <= streamsMax ||", to: "opened > 0 ||" }],
    killer: byTest("apps/node/src/net/stream-limits.io.test.ts", "on all connections together"),
  },
];
