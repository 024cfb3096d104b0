import type { RunEnvironment } from './environment.js';

const NAMES = ['onEvent', 'onSend', 'onLogLine', 'onDiskStep', 'onDiskLoss', 'onCall'] as const;

/** The callbacks that observe a run in progress. */
export type Listeners = Pick<RunEnvironment, (typeof NAMES)[number]>;

/**
 * Combines sets of listeners. A callback that no set has stays absent, so that a backend need not prepare its
 * arguments.
 */
export function joinListeners(...all: readonly (Listeners | undefined)[]): Listeners {
  const joined = NAMES.flatMap((name) => {
    const each = all.flatMap((listeners) => listeners?.[name] ?? []) as ((...args: unknown[]) => void)[];
    const callAll = (...args: unknown[]): void => {
      for (const listener of each) listener(...args);
    };
    return each.length === 0 ? [] : [[name, callAll]];
  });
  return Object.fromEntries(joined);
}
