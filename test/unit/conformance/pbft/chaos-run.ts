import { createReplica } from '../../../../src/consensus/pbft/index.js';
import type { TraceEvent } from '../../../../src/core/history/trace.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { BEHAVIOURS, type Behaviour } from '../../../../src/core/ports/traitors.js';
import { type ChaosOptions, type ChaosResult, runChaos } from '../../consensus/pbft/chaos.js';

/** Runs PBFT under faults and passes each trace event to `observe` when it happens. */
export function traceChaos(options: ChaosOptions, observe: (event: TraceEvent) => void): ChaosResult {
  return runChaos({
    ...options,
    prepare(world) {
      const { onTrace } = world;
      world.onTrace = (node, step) => {
        onTrace(node, step);
        observe({ ...step, kind: 'trace', timeUs: world.nowUs, node });
      };
      for (const id of world.ids) {
        world.crash(id);
        world.boot(id);
      }
      options.prepare?.(world);
    },
  });
}

/**
 * Like {@link traceChaos}, with `count` traitors. They become traitors one after another, each with a different
 * behaviour.
 */
export function traceTraitors(
  options: ChaosOptions & { readonly size: number },
  observe: (event: TraceEvent) => void,
  count = Math.floor((options.size - 1) / 3),
  behaviours: readonly Behaviour[] = BEHAVIOURS.slice(0, BEHAVIOURS.indexOf('fuzz')),
): ChaosResult {
  const random = new Random(options.seed).fork('traitors');
  const ids = Array.from({ length: options.size }, (_, index) => `n${index + 1}`);
  const traitors = random.shuffle(ids).slice(0, count);
  return traceChaos(
    {
      ...options,
      traitors,
      create: (id, nodes, keys, given) =>
        createReplica({ id, nodes, keys, options: given, random: new Random(options.seed).fork(id) }),
      prepare(world) {
        const against = random.shuffle(ids).slice(0, random.int(1, options.size - 1));
        for (const traitor of traitors) {
          const behaviour = random.pick(behaviours);
          world.at(random.int(0, 1_000_000), () => world.turn(traitor, { behaviour, against }));
        }
      },
    },
    observe,
  );
}
