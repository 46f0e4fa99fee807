import type { ChangeEvent, ChangeLimits, Configuration, ConfigurationId, Effect, Target } from "@quorate/membership";
import { beginChange, compareByCodePoint, initialConfiguration, newestLevel, stepChange } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import { type Acceptor, configurationKey } from "./acceptor.ts";
import type { Proposer } from "./proposer.ts";

const cluster = "example";
/** The version of this program's messages and storage. A node that reports another one cannot join. */
const version = 1;

const limits: ChangeLimits = {
  probeMs: 5_000,
  reachMs: 10_000,
  graceMs: 2_000,
  retryMs: 100,
  // The simplest way to copy a key is a round that rewrites its value. The two rates apply only to "copy".
  catchUp: "identity",
  copyKeysPerSecond: 1_000,
  copyBytesPerSecond: 1_000_000,
};

const newId = (): ConfigurationId => crypto.randomUUID() as ConfigurationId;

/** Creates a cluster whose only member is this node. Call it once, on one node, and add the others with a change. */
export function formCluster(node: Proposer): void {
  // Nobody votes on the first configuration. A ballot of epoch 0 is below every later one, but above `zeroBallot`, at
  // which nothing would be stored.
  node.local.adopt([{ configuration: initialConfiguration(node.local.member, newId()), ballot: node.drawBallot(0) }]);
}

/**
 * Changes the members to `target`, with `node` as the coordinator. It yields each effect after performing it, so that the
 * caller can write in between. The last effect, `finish`, has the result.
 */
export function* changeMembers(node: Proposer, target: readonly Target[]): Generator<Effect> {
  const current = node.local.history.at(-1);
  if (current === undefined) throw new Error(`${node.local.member.node} is not a member of a cluster`);
  let now = 0;
  let { state, effects } = beginChange({
    current,
    request: { target, replace: [], dryRun: false, expectedEpoch: undefined },
    self: node.local.member.store,
    ids: { joint: newId(), stable: newId(), aborted: newId() },
    cluster,
    version,
    limits,
    now,
  });
  const events: ChangeEvent[] = [];
  for (;;) {
    for (const effect of effects) {
      events.push(...perform(node, effect));
      yield effect;
      if (effect.kind === "finish") return;
    }
    // Time passes while no reply is waiting. The tick makes the coordinator repeat its unanswered requests.
    if (events.length === 0) now += limits.retryMs;
    ({ state, effects } = stepChange(state, events.shift() ?? { kind: "tick" }, now));
  }
}

/** Performs an effect, and returns the events that answer it. There are none if a message was lost. */
function perform(node: Proposer, effect: Effect): readonly ChangeEvent[] {
  switch (effect.kind) {
    case "probe":
      // In this example, the address of a node is also the id of its store.
      return send(node, effect.target.address as StoreId, describeNode);
    case "announce":
      return send(node, effect.member.store, ({ member, configuration }) =>
        configuration?.epoch === node.local.configuration?.epoch
          ? { kind: "reached", store: member.store, phase: effect.progress.phase }
          : undefined,
      );
    case "decide":
      return [decide(node, effect.to.epoch - 1, (found) => (found.id === effect.from ? effect.to : found))];
    case "consult":
      return [decide(node, effect.epoch, (found) => found)];
    case "install":
      return send(node, effect.member.store, (acceptor) => {
        acceptor.install(effect.link);
        return { kind: "installed", store: effect.member.store };
      });
    case "adopt": {
      const earlier = node.local.history.filter(
        ({ configuration }) => configuration.epoch < effect.link.configuration.epoch,
      );
      const { store } = effect.member;
      return send(node, store, (acceptor) => ({
        kind: "adopted",
        store,
        epoch: acceptor.adopt([...earlier, effect.link]),
      }));
    }
    case "list":
      return send(node, effect.member.store, (acceptor) => {
        // All keys fit into one page, so `after` is always undefined.
        const keys = acceptor.listKeys(effect.epoch)?.toSorted(compareByCodePoint);
        const { member, after } = effect;
        return keys && { kind: "paged", store: member.store, after, page: { keys, last: true, total: keys.length } };
      });
    case "copy":
      return effect.keys.filter((key) => copyKey(node, key, effect)).map((key) => ({ kind: "copied", key }));
    default:
      // `progress` and `finish` are for the caller. The others occur only in a bulk copy or an upgrade.
      return [];
  }
}

function send(node: Proposer, to: StoreId, handle: (acceptor: Acceptor) => ChangeEvent | undefined): ChangeEvent[] {
  const event = node.request(to, handle);
  return event === undefined ? [] : [event];
}

function describeNode({ member: { node, store, address }, configuration }: Acceptor): ChangeEvent {
  const state =
    configuration === undefined
      ? ({ stage: "blank", cluster: undefined } as const)
      : ({ stage: "member", cluster } as const);
  return { kind: "probed", address, answer: { node, store, ...state, version, level: newestLevel } };
}

/** Runs a round of `epoch` on the configuration register, and reports the configuration that was chosen. */
function decide(node: Proposer, epoch: number, choose: (found: Configuration) => Configuration): ChangeEvent {
  const successor = node.local.history.find(({ configuration }) => configuration.epoch === epoch + 1);
  if (successor !== undefined) return { kind: "decided", link: successor };
  const chosen = node.runRound<Configuration>(configurationKey, (found) => {
    if (found === undefined) throw new Error("a majority of the members has no configuration");
    return choose(found);
  });
  if (chosen === undefined) return { kind: "undecided", detail: "no quorum" };
  return { kind: "decided", link: { configuration: chosen.value, ballot: chosen.ballot } };
}

/** Rewrites a key's value in the joint configuration. Returns whether both majorities and all added members have it. */
function copyKey(node: Proposer, key: string, { epoch, holders }: Effect & { readonly kind: "copy" }): boolean {
  if (node.local.configuration?.epoch !== epoch) return false;
  // A listed key can turn out to have no value, if its only write failed.
  const chosen = node.runRound<unknown>(key, (value) => value ?? null);
  return chosen !== undefined && holders.every(({ store }) => chosen.holders.includes(store));
}
