import { msFromUs } from '../../core/kernel/units.js';
import { hasScriptedScenarios, type RunOptions } from '../../results/store/run-record.js';
import type { Simplification } from './shrinker.js';

/** Ends the load right after the violation, because later operations and faults cannot have influenced it. */
export const earlierEnd: Simplification<RunOptions> = {
  name: 'an earlier end',
  candidates({ options, atUs }) {
    const timeLimitMs = Math.ceil(msFromUs(atUs)) + 1;
    return timeLimitMs >= 100 && timeLimitMs < 0.9 * options.timeLimitMs ? [{ ...options, timeLimitMs }] : [];
  },
};

export const fewerNemeses: Simplification<RunOptions> = {
  name: 'fewer nemeses',
  candidates: ({ options }) =>
    options.nemeses.map((_, at) => ({ ...options, nemeses: options.nemeses.toSpliced(at, 1) })).reverse(),
};

export function halved<Options extends RunOptions>(
  option: 'timeLimitMs' | 'concurrency' | 'rate',
  least: number,
): Simplification<Options> {
  return {
    name: `half the ${option}`,
    candidates({ options }) {
      const half = Math.max(least, Math.round(options[option] / 2));
      return half < options[option] ? [{ ...options, [option]: half }] : [];
    },
  };
}

/** Removes two nodes if the number is odd and above 3, so that it stays odd. Otherwise removes one. */
export const fewerNodes: Simplification<RunOptions> = {
  name: 'fewer nodes',
  candidates({ options }, { leastNodes }) {
    const nodes = options.nodes - (options.nodes > 3 && options.nodes % 2 === 1 ? 2 : 1);
    return nodes >= leastNodes ? [{ ...options, nodes }] : [];
  },
};

/**
 * Resets options to their defaults, one per candidate. If the violation needs one option, the others can still be
 * reset.
 */
export function fewerOptions<Options extends RunOptions>(
  field: 'systemOptions' | 'workloadOptions',
): Simplification<Options> {
  return {
    name: 'fewer options',
    candidates: ({ options }, { keptOptions }) =>
      Object.keys(options[field])
        .filter((name) => field === 'workloadOptions' || !keptOptions.includes(name))
        .map((name) => {
          const { [name]: _, ...others } = options[field];
          return { ...options, [field]: others };
        }),
  };
}

/** Makes each nemesis inject its faults only once. */
export const oneRound: Simplification<RunOptions> = {
  name: 'one round',
  candidates({ options }) {
    if (hasScriptedScenarios(options) || options.nemeses.every((nemesis) => 'rounds' in nemesis.options)) return [];
    const nemeses = options.nemeses.map((nemesis) => ({ ...nemesis, options: { ...nemesis.options, rounds: '1' } }));
    return [{ ...options, nemeses }];
  },
};
