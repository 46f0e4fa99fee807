import { setTimeout as sleep } from "node:timers/promises";
import type { ServerWritableStream, handleServerStreamingCall } from "@grpc/grpc-js";
import { type BackupPart, type BackupRequestReceived, isMalformed } from "@quorate/protos/contract";
import { type CutEntry, Settling } from "@quorate/replica";
import { everything } from "@quorate/services/auth/required-permissions";
import { allow } from "@quorate/services/auth/context";
import { withoutPeerKeys } from "@quorate/services/auth/peer-keys";
import { nodeFor } from "@quorate/services/api/view";
import { errorResponse, malformedError } from "./adapter.ts";
import { header } from "./header.ts";
import { deadlineOf } from "@quorate/services/base/deadline";
import type { RequestContext } from "@quorate/services/assembly/services";

type Stream = ServerWritableStream<BackupRequestReceived, BackupPart>;

/** How long a cut may take to begin. A member that is down is waited for, but not for ever. */
const cutMsMax = 60_000;

/** Parts that wait for the caller, each a page of a cut. */
const unsentMax = 8;
/** The longest rest between two pages: a million registers have four thousand. */
const restMsMax = 3;

/** The handler of `Maintenance.Backup`: one part after the other, as the caller takes them (R25). */
export function backupHandler(node: RequestContext): handleServerStreamingCall<BackupRequestReceived, BackupPart> {
  return (call) => {
    // Without a listener an error of the stream would end the process.
    call.on("error", (error) => node.log.debug({ err: error, method: call.getPath() }, "a stream broke"));
    sendAll(node, call).then(
      () => call.end(),
      (error: unknown) => {
        if (isOpen(call)) call.emit("error", errorResponse(node, call.getPath(), error));
      },
    );
  };
}

async function sendAll(node: RequestContext, call: Stream): Promise<void> {
  if (isMalformed(call.request)) throw malformedError(call.request.malformed);
  const { clock } = node;
  const own = nodeFor(node, call);
  const sender = new Sender(call);
  await sender.send({ header: header(node) });
  // Before the cut is asked for: whatever is acknowledged by now is in it.
  const takenAtMs = clock.wall?.() ?? Date.now();
  const deadline = deadlineOf(clock, cutMsMax, Number(call.getDeadline()) - Date.now());
  const cut = await node.replica().cut(deadline, () => isOpen(call));
  try {
    const { epoch, members, registers } = cut;
    await sender.send({ begin: { takenAtMs: Math.floor(takenAtMs), epoch, members: [...members], registers } });
    const settling = new Settling();
    const pace = new Pace(node);
    for await (const page of cut.pages()) {
      if (!isOpen(call)) return;
      allow(own, "backup", everything);
      const entries = entriesOf(page, settling);
      if (entries.length > 0) await sender.send({ entries });
      await pace.rest();
    }
    await sender.send({ last: true });
  } finally {
    await cut.close();
  }
}

function entriesOf(page: readonly CutEntry[], settling: Settling): NonNullable<BackupPart["entries"]> {
  return page.flatMap(({ key, content }) => {
    const kept = settling.settle(key, content);
    if (kept === undefined) return [];
    const { payload, version, tag } = withoutPeerKeys(kept);
    return [{ key, value: payload, version, ...(tag === undefined ? {} : { tag }) }];
  });
}

/** As long as clients ask this node, it leaves them as much time as the last page has taken, within limits. */
class Pace {
  readonly #node: RequestContext;
  #asked: number;
  #at: number;

  constructor(node: RequestContext) {
    this.#node = node;
    this.#asked = node.inFlight.total;
    this.#at = node.clock.now();
  }

  async rest(): Promise<void> {
    const { inFlight, clock } = this.#node;
    const tookMs = clock.now() - this.#at;
    if (inFlight.total !== this.#asked) await sleep(Math.min(restMsMax, tookMs));
    this.#asked = inFlight.total;
    this.#at = clock.now();
  }
}

/** Sends parts while the next ones are read, but no more than the caller takes. */
class Sender {
  readonly #call: Stream;
  #unsent = 0;
  #wake: () => void = () => {};

  constructor(call: Stream) {
    this.#call = call;
    call.once("close", () => this.#wake());
  }

  /** Resolves when there is room for more, or the caller is gone. */
  async send(part: BackupPart): Promise<void> {
    if (!isOpen(this.#call)) return;
    this.#unsent++;
    this.#call.write(part, () => {
      this.#unsent--;
      this.#wake();
    });
    while (this.#unsent >= unsentMax && isOpen(this.#call)) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}

function isOpen(call: Stream): boolean {
  return !call.cancelled && !call.destroyed && !call.writableEnded;
}
