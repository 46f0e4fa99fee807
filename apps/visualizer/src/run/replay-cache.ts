import { BoundedMap } from "@quorate/primitives";
import { type WorldEvent, type CompiledScenario, type World, apply, initialWorld } from "../world/index.ts";
import { ImpossibleMomentError } from "./errors.ts";
import { getTreeNode } from "./tree.ts";
import type { Moment, Run } from "./types.ts";

/** The number of actions between two checkpoints, which are states cached for the lifetime of the run. */
const checkpointInterval = 25;
/** The number of additional cached states: the most recently used ones and those replayed to reach them. */
const recentMax = 200;

/**
 * Computes the simulation state at any point of a run by replaying actions from the nearest cached state. The cache is
 * keyed by `Moment` object, so one cache serves all runs derived from the same run, as well as unrelated ones.
 */
export class ReplayCache {
  readonly #compiled: CompiledScenario;
  readonly #start: World;
  readonly #checkpoints = new WeakMap<Moment, World>();
  readonly #recent = new BoundedMap<Moment, World>(recentMax);
  readonly #events = new WeakMap<Moment, readonly WorldEvent[]>();

  /** Creates a cache for the runs of one compiled scenario. */
  constructor(compiled: CompiledScenario) {
    this.#compiled = compiled;
    this.#start = initialWorld(compiled);
  }

  /**
   * The state after the action with this id. Throws an ImpossibleMomentError if an action on the path cannot be
   * applied.
   */
  worldAt(run: Pick<Run, "moments">, id: number): World {
    const missing: Moment[] = [];
    let world = this.#start;
    for (let moment = getTreeNode(run, id); moment.parent !== undefined; moment = getTreeNode(run, moment.parent)) {
      const cached = this.#lookUp(moment);
      if (cached !== undefined) {
        world = cached;
        break;
      }
      missing.push(moment);
    }
    for (const moment of missing.toReversed()) world = this.#replayAction(moment, world);
    return world;
  }

  /**
   * The events caused by the action with this id; empty for the start. Throws an ImpossibleMomentError as `worldAt`
   * does.
   */
  eventsAt(run: Pick<Run, "moments">, id: number): readonly WorldEvent[] {
    const moment = getTreeNode(run, id);
    if (moment.parent === undefined) return [];
    const cached = this.#events.get(moment);
    if (cached !== undefined) return cached;
    this.worldAt(run, id);
    return this.#events.get(moment) ?? [];
  }

  #lookUp(moment: Moment): World | undefined {
    const checkpoint = this.#checkpoints.get(moment);
    if (checkpoint !== undefined) return checkpoint;
    const recent = this.#recent.get(moment);
    if (recent === undefined) return undefined;
    // Reinsert the entry, so that the least recently used one is evicted first.
    this.#recent.set(moment, recent);
    return recent;
  }

  #replayAction(moment: Moment, before: World): World {
    if (moment.action === undefined) throw new ImpossibleMomentError(moment.id, "it has no action");
    const applied = apply(this.#compiled, before, moment.action);
    if (applied.kind === "impossible") throw new ImpossibleMomentError(moment.id, applied.why);
    const { world, events } = applied;
    this.#events.set(moment, events);
    if (world.moment % checkpointInterval === 0) this.#checkpoints.set(moment, world);
    else this.#recent.set(moment, world);
    return world;
  }
}
