import { AUTHENTICATIONS, createReplica, quorumsOf } from '../../../../src/consensus/pbft/index.js';
import { type NodeId, nodeIds } from '../../../../src/core/kernel/ids.js';
import { Random } from '../../../../src/core/kernel/random.js';
import type { Behaviour, TraitorPlan } from '../../../../src/core/ports/traitors.js';
import { type ChaosOptions, type ChaosResult, runChaos } from './chaos.js';
import { QUICK_KEYS } from './keys.js';

export interface TraitorRunResult extends ChaosResult {
  readonly traitors: readonly NodeId[];
  readonly misdeeds: number;
}

export interface TraitorRunOptions extends Partial<ChaosOptions> {
  readonly seed: number;
  /** Behaviours for the traitors, one for each. If there is only one behaviour, all traitors have it. */
  readonly behaviours: readonly Behaviour[];
  /** Number of traitors in addition to those that the cluster tolerates. */
  readonly excess?: number;
}

/**
 * Runs a cluster with traitors under random faults. The seed determines the traitors, their victims, and the times at
 * which they turn. They remain traitors after all other faults have ended.
 */
export function runWithTraitors({ seed, behaviours, excess = 0, ...options }: TraitorRunOptions): TraitorRunResult {
  const random = new Random(seed).fork('traitors');
  const size = options.size ?? random.pick([4, 4, 4, 5, 6, 7]);
  const ids = nodeIds(size);
  // The first nodes lead the first views, so they can do the most harm.
  const [first, ...rest] = random.chance(0.5) ? ids : random.shuffle(ids);
  const traitors = [first as NodeId, ...random.shuffle(rest)].slice(0, quorumsOf(size).faulty + excess);
  const correct = ids.filter((id) => !traitors.includes(id));
  const against = random.shuffle(correct).slice(0, random.int(1, correct.length - 1));
  const result = runChaos({
    size,
    faultsMs: 400,
    keys: QUICK_KEYS,
    ...options,
    seed,
    traitors,
    options: {
      viewChangeTimeoutMs: 100,
      statusMs: 30,
      authentication: random.pick(AUTHENTICATIONS),
      ...options.options,
    },
    create: (id, nodes, keys, given) =>
      createReplica({ id, nodes, keys, options: given, random: random.fork(`traitor ${id}`) }),
    prepare: (world) => {
      for (const [index, id] of traitors.entries()) {
        const plan: TraitorPlan = { behaviour: behaviours[index % behaviours.length] as Behaviour, against };
        world.at(random.int(0, 200_000), () => world.turn(id, plan));
        // Some traitors are honest for a while. Their earlier messages still count.
        if (!random.chance(0.3)) continue;
        world.at(random.int(200_000, 300_000), () => world.turn(id, undefined));
        world.at(random.int(300_000, 400_000), () => world.turn(id, plan));
      }
    },
  });
  const misdeeds = traitors.reduce((sum, id) => sum + (result.world.core(id).status().misdeeds ?? 0), 0);
  return { ...result, traitors, misdeeds };
}
